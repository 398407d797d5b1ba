package io.flotilla.broker.net.tls;

import static io.flotilla.broker.config.listeners.TlsProperties.KEYSTORE_CHAIN;
import static io.flotilla.broker.config.listeners.TlsProperties.KEYSTORE_KEY;
import static io.flotilla.broker.config.listeners.TlsProperties.KEYSTORE_LOCATION;
import static io.flotilla.broker.config.listeners.TlsProperties.KEYSTORE_PASSWORD;
import static io.flotilla.broker.config.listeners.TlsProperties.KEY_LOCATION;
import static io.flotilla.broker.config.listeners.TlsProperties.KEY_MANAGER;
import static io.flotilla.broker.config.listeners.TlsProperties.KEY_PASSWORD;
import static io.flotilla.broker.config.listeners.TlsProperties.TRUSTSTORE_CERTIFICATES;
import static io.flotilla.broker.config.listeners.TlsProperties.TRUSTSTORE_LOCATION;
import static io.flotilla.broker.config.listeners.TlsProperties.TRUSTSTORE_PASSWORD;

import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.TlsProperties.ClientAuth;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.log.fs.FileSystem;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A listener's keys and the authorities that it trusts.
 *
 * @param trusted null for the JDK's public authorities; empty if the listener trusts nobody
 * @param warnings a sentence for everything that loaded and will not work
 */
record KeyMaterial(OwnKeys keys, @Nullable List<X509Certificate> trusted, List<String> warnings) {
    private static final Comparator<X509Certificate> BY_EXPIRY =
            Comparator.comparing(certificate -> certificate.getNotAfter().toInstant());

    /** What a listener's properties name, unparsed; equal as long as no file changes. */
    record Sources(
            KeySource store,
            @Nullable KeySource key,
            @Nullable KeySource trust) {
        /** Reads the files. Blocks. */
        static Sources read(ListenerSettings settings, FileSystem files) throws IOException {
            return new Sources(
                    Objects.requireNonNull(KeySource.read(settings, KEYSTORE_LOCATION, KEYSTORE_CHAIN, files)),
                    KeySource.read(settings, KEY_LOCATION, KEYSTORE_KEY, files),
                    KeySource.read(settings, TRUSTSTORE_LOCATION, TRUSTSTORE_CERTIFICATES, files));
        }
    }

    /**
     * Parses the sources.
     *
     * @throws IOException naming the file or property and what is wrong with it
     */
    static KeyMaterial parse(Sources sources, ListenerSettings settings) throws IOException {
        OwnKeys keys = OwnKeys.load(
                sources.store(),
                sources.key(),
                password(settings, KEYSTORE_PASSWORD),
                password(settings, KEY_PASSWORD),
                settings.get(KEY_MANAGER));
        List<String> warnings = new ArrayList<>();
        keys.skipped().forEach(why -> warnings.add("skipping a key: " + why));
        KeySource trust = sources.trust();
        if (trust == null) {
            return new KeyMaterial(keys, null, warnings);
        }
        StorePassword password = password(settings, TRUSTSTORE_PASSWORD);
        List<X509Certificate> trusted = KeyStores.authorities(trust, password);
        if (trusted.isEmpty()) {
            if (settings.clientAuth() == ClientAuth.REQUIRED) {
                throw new IOException(KeyStores.whyEmpty(trust, password));
            }
            warnings.add("it trusts no client certificate and no other broker: " + KeyStores.whyEmpty(trust, password));
        }
        return new KeyMaterial(keys, trusted, warnings);
    }

    /** Returns the first to expire among the chains and the trusted authorities above them. Unrelated authorities do not count. */
    X509Certificate firstToExpire() {
        List<X509Certificate> needed = new ArrayList<>(keys.certificates());
        for (int i = 0; i < needed.size(); i++) {
            trustedIssuerOf(needed.get(i))
                    .filter(issuer -> !needed.contains(issuer))
                    .ifPresent(needed::add);
        }
        return Collections.min(needed, BY_EXPIRY);
    }

    /** A trust store may hold a renewed authority next to its old certificate. */
    private Optional<X509Certificate> trustedIssuerOf(X509Certificate certificate) {
        return trusted == null
                ? Optional.empty()
                : trusted.stream()
                        .filter(authority -> hasSigned(authority, certificate))
                        .max(BY_EXPIRY);
    }

    private static boolean hasSigned(X509Certificate authority, X509Certificate certificate) {
        if (!authority.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    static StorePassword password(ListenerSettings settings, Property<Secret> property) {
        Secret secret = settings.get(property);
        return new StorePassword(settings.key(property), secret == null ? null : secret.reveal());
    }
}
