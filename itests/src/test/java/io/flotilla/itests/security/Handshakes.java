package io.flotilla.itests.security;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.env.SystemClock;
import io.flotilla.broker.net.tls.ClientKeys;
import io.flotilla.broker.net.tls.ListenerTls;
import io.flotilla.broker.net.tls.TlsEngines;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.wire.handshake.ClientTls;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.ssl.SslFactory;

/** The TLS engines of Kafka and of each of Flotilla's roles, made from the same properties, and handshakes between them in memory. */
final class Handshakes {
    private static final String HOST = "127.0.0.1";
    private static final InetSocketAddress ADDRESS = InetSocketAddress.createUnresolved(HOST, 1);
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int MAX_ROUNDS = 50;

    private Handshakes() {}

    static Map<String, String> with(Map<String, String> properties, String... namesAndValues) {
        Map<String, String> all = new HashMap<>(properties);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            all.put(namesAndValues[i], namesAndValues[i + 1]);
        }
        return all;
    }

    static SSLEngine kafkaClient(Map<String, String> properties) {
        return kafka(ConnectionMode.CLIENT, "none", properties);
    }

    /** It requires a certificate. */
    static SSLEngine kafkaServer(Map<String, String> properties) {
        return kafka(ConnectionMode.SERVER, "required", properties);
    }

    static TlsEngines broker(Map<String, String> properties, String clientAuth) throws IOException {
        BrokerConfig config = BrokerConfig.of(
                with(properties, "node.id", "1", "listeners", "SSL://127.0.0.1:0", "ssl.client.auth", clientAuth));
        return new ListenerTls(
                        config.listeners().interBroker().settings(), new JdkFileSystem(), new SystemClock(), true)
                .engines();
    }

    static SSLEngine accepting(TlsEngines broker) {
        return broker.accept(ByteBufAllocator.DEFAULT).engine();
    }

    static SSLEngine dialing(TlsEngines broker) {
        return broker.connect(ByteBufAllocator.DEFAULT, ADDRESS).engine();
    }

    static SSLEngine console(TlsEngines broker) {
        return client(new ClientTls(broker.anonymousClient(), true));
    }

    static SSLEngine commandLine(Map<String, String> properties) throws IOException {
        return client(ClientKeys.load(properties, warning -> {}));
    }

    /** Completes a handshake, and sends a byte each way. */
    static void shake(SSLEngine client, SSLEngine server) throws SSLException {
        ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer request = ByteBuffer.allocate(1);
        ByteBuffer response = ByteBuffer.allocate(1);
        ByteBuffer atServer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer atClient = ByteBuffer.allocate(BUFFER_BYTES);
        client.beginHandshake();
        server.beginHandshake();
        for (int round = 0; atServer.position() == 0 || atClient.position() == 0; round++) {
            if (round == MAX_ROUNDS) {
                throw new SSLException("the handshake does not end");
            }
            step(client, request, toServer, toClient, atClient);
            step(server, response, toClient, toServer, atServer);
        }
    }

    /** Returns the subject of the certificate that the engine has verified. */
    static String peer(SSLEngine engine) throws SSLException {
        return ((X509Certificate) engine.getSession().getPeerCertificates()[0])
                .getSubjectX500Principal()
                .getName();
    }

    private static void step(SSLEngine engine, ByteBuffer data, ByteBuffer out, ByteBuffer in, ByteBuffer received)
            throws SSLException {
        engine.unwrap(in.flip(), received);
        in.compact();
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
        engine.wrap(data, out);
    }

    private static SSLEngine client(ClientTls tls) {
        SSLEngine engine = tls.context().createSSLEngine(HOST, 1);
        engine.setUseClientMode(true);
        engine.setSSLParameters(tls.parameters());
        return engine;
    }

    private static SSLEngine kafka(ConnectionMode mode, String clientAuth, Map<String, String> properties) {
        SslFactory factory = new SslFactory(mode, clientAuth, false);
        factory.configure(new ConfigDef().withClientSslSupport().parse(properties));
        return factory.createSslEngine(HOST, 1);
    }
}
