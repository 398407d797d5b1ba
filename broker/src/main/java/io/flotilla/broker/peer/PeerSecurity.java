package io.flotilla.broker.peer;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.PeerProperties;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.TlsContext;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How this broker connects to other brokers, and what it accepts as proof that they are brokers. Either proof is enough. Immutable.
 *
 * @param required false if a broker that offers no proof is accepted too
 * @param secrets all that are accepted; this broker proves the first
 * @param subjects of the brokers' certificates
 * @param refused takes the address of a caller that failed to authenticate, and the reason; on its connection's loop
 */
@NullMarked
public record PeerSecurity(
        boolean required,
        List<Secret> secrets,
        List<X500Principal> subjects,
        TlsByNode tls,
        BiConsumer<String, String> refused) {

    /** Plaintext, and every caller is accepted. */
    public static final PeerSecurity NONE =
            new PeerSecurity(false, List.of(), List.of(), nodeId -> null, (address, reason) -> {});

    /** Chooses the TLS for a connection to another broker. */
    public interface TlsByNode {
        /** Returns null for plaintext. */
        @Nullable
        TlsContext to(int nodeId);
    }

    /** Returns what the properties say. */
    public static PeerSecurity of(BrokerConfig config, TlsByNode tls, BiConsumer<String, String> refused) {
        return new PeerSecurity(
                config.listeners().brokersAuthenticate(),
                Stream.of(PeerProperties.SECRET, PeerProperties.ALTERNATE_SECRET)
                        .map(config::get)
                        .filter(Objects::nonNull)
                        .toList(),
                Objects.requireNonNullElse(config.get(PeerProperties.SUBJECTS), List.of()),
                tls,
                refused);
    }

    /** Whether the other end counts as a broker although it has proved no secret. */
    boolean acceptsWithoutSecret(Connection connection) {
        X509Certificate certificate = connection.peerCertificate();
        return !required || (certificate != null && subjects.contains(certificate.getSubjectX500Principal()));
    }
}
