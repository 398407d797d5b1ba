package io.flotilla.bench.mixed.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramSaslClientProvider;

/** Opens raw connections as Kafka's clients do: TLS, ApiVersions, then the login. Thread-safe. */
public final class Dialer {
    /** Above the 30 s after which a broker answers a produce with an error. */
    private static final int TIMEOUT_MS = 40_000;

    /** The default of a consumer's {@code receive.buffer.bytes}. */
    private static final int RECEIVE_BUFFER_BYTES = 64 << 10;

    private static final RawRequest API_VERSIONS = new RawRequest(new ApiVersionsRequestData(), 2);

    private final Endpoints endpoints;
    private final SSLSocketFactory tls;

    Dialer(Endpoints endpoints) throws IOException, GeneralSecurityException {
        this.endpoints = endpoints;
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        trusted.setCertificateEntry(
                "authority",
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(
                                new ByteArrayInputStream(endpoints.authority().getBytes(UTF_8))));
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        this.tls = context.getSocketFactory();
        ScramSaslClientProvider.initialize();
    }

    /** Blocks until the connection is ready for requests. Brokers count from 1. It resumes a TLS session, which costs little CPU. */
    public RawConnection connect(Access access, int broker) throws IOException {
        return connect(access, broker, "TLSv1.2");
    }

    /** The same with a key exchange for every connection, as a new process has. */
    public RawConnection connectAsNewProcess(Access access, int broker) throws IOException {
        return connect(access, broker, "TLSv1.3");
    }

    private RawConnection connect(Access access, int broker, String tlsVersion) throws IOException {
        int port = endpoints.port(access, broker);
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MS);
            RawConnection connection =
                    new RawConnection(socket, access.usesTls() ? secure(socket, tlsVersion) : socket);
            connection.send(API_VERSIONS);
            connection.skipResponse();
            if (!access.mechanism().isEmpty()) {
                logIn(connection, access.mechanism());
            }
            return connection;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    private Socket secure(Socket transport, String version) throws IOException {
        SSLSocket socket = (SSLSocket) tls.createSocket(transport, Endpoints.HOST, transport.getPort(), true);
        socket.setEnabledProtocols(new String[] {version});
        return socket;
    }

    private void logIn(RawConnection connection, String mechanism) throws IOException {
        RawRequest handshake = new RawRequest(new SaslHandshakeRequestData().setMechanism(mechanism), 1);
        Errors.forCode(connection
                        .call(handshake, SaslHandshakeResponseData.class)
                        .errorCode())
                .maybeThrow();
        SaslClient client =
                Sasl.createSaslClient(new String[] {mechanism}, null, "kafka", Endpoints.HOST, Map.of(), this::answer);
        byte[] token = client.evaluateChallenge(new byte[0]);
        while (token != null) {
            SaslAuthenticateResponseData response = connection.call(
                    new RawRequest(new SaslAuthenticateRequestData().setAuthBytes(token), 2),
                    SaslAuthenticateResponseData.class);
            Errors.forCode(response.errorCode()).maybeThrow();
            token = client.isComplete() ? null : client.evaluateChallenge(response.authBytes());
        }
    }

    private void answer(Callback[] callbacks) {
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                name.setName(Endpoints.USER);
            } else if (callback instanceof PasswordCallback password) {
                password.setPassword(endpoints.password().toCharArray());
            }
        }
    }
}
