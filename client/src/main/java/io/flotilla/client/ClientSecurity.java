package io.flotilla.client;

import javax.net.ssl.SSLContext;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How a client secures each of its connections. Immutable.
 *
 * @param tls null for no encryption
 * @param login null for no SASL
 */
@NullMarked
public record ClientSecurity(@Nullable Tls tls, @Nullable Login login) {
    public static final ClientSecurity PLAINTEXT = new ClientSecurity(null, null);

    /**
     * The settings of TLS.
     *
     * @param context the trusted authorities, and the client's certificate if it has one
     * @param verifiesHostName whether a broker's certificate must name the host that the client dialed
     */
    public record Tls(SSLContext context, boolean verifiesHostName) {}

    /**
     * The credentials for SASL.
     *
     * @param mechanism PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512
     */
    public record Login(String mechanism, String user, String password) {
        @Override
        public String toString() {
            return user + " by " + mechanism;
        }
    }

    /** Returns the value of {@code security.protocol}. */
    public String protocol() {
        return (login == null ? "" : "SASL_") + (tls == null ? "PLAINTEXT" : "SSL");
    }
}
