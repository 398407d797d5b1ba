package io.flotilla.client.connection;

import io.flotilla.wire.handshake.ClientTls;
import io.flotilla.wire.handshake.SaslLogin;
import io.flotilla.wire.sasl.KerberosLogin;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How a client secures each of its connections. Immutable.
 *
 * @param tls null for no encryption
 * @param login null for no SASL
 */
@NullMarked
public record ClientSecurity(
        @Nullable ClientTls tls, @Nullable Login login) {
    public static final ClientSecurity PLAINTEXT = new ClientSecurity(null, null);

    /**
     * The credentials for SASL.
     *
     * @param mechanism PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, GSSAPI, or OAUTHBEARER with a token as the password
     * @param kerberos null unless the mechanism is GSSAPI, which has no password
     * @param tokens if not null, replaces the password with a current token for each login; may block
     */
    public record Login(
            String mechanism,
            String user,
            String password,
            @Nullable KerberosLogin kerberos,
            @Nullable Supplier<String> tokens) {
        public static final String BEARER = SaslLogin.BEARER;

        public Login(String mechanism, String user, String password) {
            this(mechanism, user, password, null, null);
        }

        public Login(KerberosLogin kerberos) {
            this(KerberosLogin.MECHANISM, kerberos.user(), "", kerberos, null);
        }

        /** Only the brokers know which user the tokens name. */
        public static Login withTokens(Supplier<String> tokens) {
            return new Login(BEARER, "", "", null, tokens);
        }

        /** Returns the password, or the current token. */
        public String secret() {
            return tokens == null ? password : tokens.get();
        }

        SaslLogin start(String host) {
            return kerberos != null
                    ? SaslLogin.withKerberos(kerberos, host)
                    : SaslLogin.withSecret(
                            mechanism, user, secret(), () -> UUID.randomUUID().toString());
        }

        @Override
        public String toString() {
            return (tokens == null ? user : "the token's user") + " by " + mechanism;
        }
    }

    /** Returns the value of {@code security.protocol}. */
    public String protocol() {
        return (login == null ? "" : "SASL_") + (tls == null ? "PLAINTEXT" : "SSL");
    }
}
