package io.flotilla.client.connection;

import io.flotilla.client.ClientException;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.handshake.ClientTls;
import java.io.IOException;
import java.net.Socket;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.NullMarked;

/** Starts TLS on a connection, and explains its failures. */
@NullMarked
final class TlsSockets {
    private TlsSockets() {}

    /** Completes the handshake. The caller closes {@code plain} if that fails. */
    static Socket handshake(Socket plain, HostPort address, ClientTls tls, int timeoutMs) {
        try {
            SSLSocket socket = (SSLSocket)
                    tls.context().getSocketFactory().createSocket(plain, address.host(), address.port(), true);
            socket.setSSLParameters(tls.parameters());
            socket.setSoTimeout(timeoutMs);
            socket.startHandshake();
            return socket;
        } catch (IOException e) {
            throw refusal(address, e)
                    .orElseGet(() -> ClientException.network("the TLS handshake with " + address + " failed: "
                            + e.getMessage() + "; check that this listener uses TLS"));
        }
    }

    /** Returns the failure if one side refused the other. In TLS 1.3 a broker's refusal arrives with the first read. */
    static Optional<ClientException> refusal(HostPort address, Exception failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String detail = String.valueOf(root.getMessage());
        String why;
        if (root instanceof CertPathBuilderException || detail.contains("trust anchors")) {
            why = "no trusted authority signed the certificate of " + address
                    + "; set ssl.truststore.location to the certificate of the cluster's authority";
        } else if (failure.getCause() instanceof CertificateException) {
            why = "the certificate of " + address + " is not valid for this connection: " + detail;
        } else if (detail.contains("protocol_version")) {
            why = address + " speaks none of this client's versions of TLS; check ssl.enabled.protocols, and note that"
                    + " a DSA key needs TLSv1.2";
        } else if (detail.contains("Received fatal alert")) {
            why = address + " refused the TLS handshake (" + detail + "); if it requires a client certificate, set"
                    + " ssl.keystore.location to one that it trusts"
                    + (detail.contains("handshake_failure") ? "; otherwise check ssl.cipher.suites" : "");
        } else {
            return Optional.empty();
        }
        return Optional.of(ClientException.tls(why));
    }
}
