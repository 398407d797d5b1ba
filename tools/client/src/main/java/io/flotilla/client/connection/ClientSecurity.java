package io.flotilla.client.connection;

import io.flotilla.wire.handshake.SaslLogin;
import io.flotilla.wire.sasl.KerberosLogin;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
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
     * @param contexts gives each new connection the trusted authorities, and the client's certificate if it has one
     * @param verifiesHostName whether a broker's certificate must name the host that the client dialed
     * @param versions the versions of TLS to offer; empty for the context's
     * @param suites the cipher suites to offer; empty for the context's
     */
    public record Tls(
            Supplier<SSLContext> contexts, boolean verifiesHostName, List<String> versions, List<String> suites) {
        public Tls(SSLContext context, boolean verifiesHostName) {
            this(() -> context, verifiesHostName, List.of(), List.of());
        }

        public SSLContext context() {
            return contexts.get();
        }

        /** Returns the parameters for one connection. */
        public SSLParameters parameters() {
            SSLParameters parameters = context().getDefaultSSLParameters();
            if (verifiesHostName) {
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
            }
            if (!versions.isEmpty()) {
                parameters.setProtocols(versions.toArray(String[]::new));
            }
            if (!suites.isEmpty()) {
                parameters.setCipherSuites(suites.toArray(String[]::new));
            }
            return parameters;
        }
    }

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
