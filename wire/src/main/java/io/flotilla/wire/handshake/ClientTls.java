package io.flotilla.wire.handshake;

import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/**
 * The TLS settings of a client's connections. Immutable.
 *
 * @param contexts gives each new connection the trusted authorities, and the client's certificate if it has one
 * @param verifiesHostName whether a broker's certificate must name the host that the client dialed
 * @param versions the versions of TLS to offer; empty for the context's
 * @param suites the cipher suites to offer; empty for the context's
 */
public record ClientTls(
        Supplier<SSLContext> contexts, boolean verifiesHostName, List<String> versions, List<String> suites) {
    public ClientTls(SSLContext context, boolean verifiesHostName) {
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
