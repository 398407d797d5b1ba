package io.flotilla.itests.security;

import static io.flotilla.itests.harness.TestCertificates.BROKER_FILE;
import static io.flotilla.itests.harness.TestCertificates.CA_FILE;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.FrameAdmission;
import io.flotilla.broker.env.ListenerSecurity;
import io.flotilla.broker.env.SystemClock;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.net.NettyNetwork;
import io.flotilla.broker.net.NettyScheduler;
import io.flotilla.broker.net.NetworkLimits;
import io.flotilla.broker.net.tls.ListenerTls;
import io.flotilla.log.fs.JdkFileSystem;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A client sends close_notify and, like Python's asyncio, keeps its socket open until the broker answers. */
@Tag("ci")
final class TlsCloseTest {
    private final NettyScheduler scheduler = new NettyScheduler(1, 1);
    private final NettyNetwork network = new NettyNetwork(scheduler, NetworkLimits.DEFAULT, new Metrics());

    /** What the broker does with the client's requests. */
    enum Load {
        IDLE(0, 0),
        READING(20, 100),
        /** Stops reading at the first request, when the others and close_notify have arrived in the same read. */
        PAUSED(20, 8),
        /** As {@link #PAUSED}, and answers the first request when the engine has closed. */
        PAUSED_AND_ANSWERING(20, 8),
        /** As {@link #PAUSED}, and the connection fails after close_notify: bytes follow that are no TLS record. */
        PAUSED_AND_FAILING(20, 8),
        /** Stops reading at each request for a while, so close_notify waits in the socket. */
        THROTTLED(20, 10_000),
        /** The first request uses up the loop's time for clients, so the others wait for their turn. */
        TAKING_TURNS(20, 8);

        final int requests;
        final int requestBytes;

        Load(int requests, int requestBytes) {
            this.requests = requests;
            this.requestBytes = requestBytes;
        }
    }

    static Stream<Arguments> enginesVersionsAndLoads() {
        return Stream.of(true, false)
                .flatMap(boringSsl -> Stream.of("TLSv1.2", "TLSv1.3")
                        .flatMap(version ->
                                Stream.of(Load.values()).map(load -> Arguments.of(boringSsl, version, load))));
    }

    @AfterEach
    void stop() {
        scheduler.close();
    }

    @ParameterizedTest
    @MethodSource("enginesVersionsAndLoads")
    void theBrokerAnswersClosesAndGetsEveryRequest(boolean boringSsl, String version, Load load) throws Exception {
        ListenerTls tls = tls(boringSsl, version);
        Broker broker = new Broker(load);
        InetSocketAddress address = network.listen(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        1 << 20,
                        new ListenerSecurity(tls, false, 1024, 30_000, (from, why) -> {}, null),
                        () -> broker)
                .address();
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
            socket.setSoTimeout(30_000);
            Client client = new Client(socket, tls.engines().anonymousClient().createSSLEngine());
            client.handshake();
            assertThat(client.engine.getSession().getProtocol()).isEqualTo(version);
            broker.opened.get(30, SECONDS);

            client.sendAndClose(load.requests, load.requestBytes, load == Load.PAUSED_AND_FAILING ? 16 : 0);

            client.awaitCloseNotify();
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
            assertThat(broker.closed.get(30, SECONDS).cause()).isEqualTo(Closed.Cause.REMOTE);
            assertThat(broker.requests)
                    .isEqualTo(IntStream.range(0, load.requests).boxed().toList());
        }
    }

    private static ListenerTls tls(boolean boringSsl, String version) throws IOException {
        BrokerConfig config = BrokerConfig.of(Map.of(
                "node.id",
                "1",
                "listeners",
                "SSL://127.0.0.1:0",
                "ssl.keystore.location",
                BROKER_FILE.toString(),
                "ssl.truststore.location",
                CA_FILE.toString(),
                "ssl.enabled.protocols",
                version));
        ListenerTls tls = new ListenerTls(
                config.listeners().interBroker().settings(), new JdkFileSystem(), new SystemClock(), boringSsl);
        if (System.getProperty("os.name").equals("Linux")) {
            assertThat(tls.engines().implementation()).contains(boringSsl ? "BoringSSL" : "JDK");
        }
        return tls;
    }

    private static final class Broker implements ConnectionHandler, FrameAdmission {
        final CompletableFuture<Void> opened = new CompletableFuture<>();
        final CompletableFuture<Closed> closed = new CompletableFuture<>();
        final List<Integer> requests = new ArrayList<>();
        private final Load load;

        Broker(Load load) {
            this.load = load;
        }

        @Override
        public void opened(Connection connection) {
            connection.setAdmission(this);
            opened.complete(null);
        }

        @Override
        public void frame(Connection connection, ByteBuf frame) {
            requests.add(frame.readInt());
            frame.release();
            switch (load) {
                case IDLE, READING -> {}
                case PAUSED, PAUSED_AND_FAILING -> connection.setReading(false);
                case PAUSED_AND_ANSWERING -> {
                    connection.setReading(false);
                    connection.send(Unpooled.wrappedBuffer(new byte[4]));
                    connection.loop().execute(() -> connection.send(Unpooled.wrappedBuffer(new byte[4])));
                }
                case THROTTLED -> {
                    connection.setReading(false);
                    connection.loop().schedule(() -> connection.setReading(true), 1);
                }
                case TAKING_TURNS -> LockSupport.parkNanos(6_000_000);
            }
        }

        @Override
        public void closed(Connection connection, Closed why) {
            closed.complete(why);
        }

        @Override
        public boolean admits(int frameBytes, short apiKey) {
            return true;
        }

        @Override
        public boolean isClient() {
            return true;
        }
    }

    /** Drives an engine itself, because an SSLSocket neither sends close_notify in one write with data nor tells it from a FIN. */
    private record Client(Socket socket, SSLEngine engine) {
        private static final int BUFFER_BYTES = 1 << 16;

        void handshake() throws IOException {
            engine.setUseClientMode(true);
            engine.beginHandshake();
            while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
                switch (engine.getHandshakeStatus()) {
                    case NEED_WRAP -> socket.getOutputStream().write(wrap(ByteBuffer.allocate(0)));
                    case NEED_TASK -> engine.getDelegatedTask().run();
                    default -> readRecord();
                }
            }
        }

        void sendAndClose(int requests, int requestBytes, int strayBytes) throws IOException {
            ByteBuffer plaintext = ByteBuffer.allocate(requests * (4 + requestBytes));
            for (int n = 0; n < requests; n++) {
                plaintext.putInt(requestBytes).putInt(n).put(new byte[requestBytes - 4]);
            }
            ByteArrayOutputStream records = new ByteArrayOutputStream();
            for (plaintext.flip(); plaintext.hasRemaining(); ) {
                records.write(wrap(plaintext));
            }
            engine.closeOutbound();
            records.write(wrap(plaintext));
            records.write(new byte[strayBytes]);
            records.writeTo(socket.getOutputStream());
        }

        /** Throws {@link EOFException} if the socket closes without it. */
        void awaitCloseNotify() throws IOException {
            while (!engine.isInboundDone()) {
                readRecord();
            }
        }

        private byte[] wrap(ByteBuffer plaintext) throws IOException {
            ByteBuffer record = ByteBuffer.allocate(BUFFER_BYTES);
            byte[] bytes = new byte[engine.wrap(plaintext, record).bytesProduced()];
            record.get(0, bytes);
            return bytes;
        }

        private void readRecord() throws IOException {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            ByteBuffer record = ByteBuffer.allocate(BUFFER_BYTES);
            in.readFully(record.array(), 0, 5);
            int length = record.getChar(3);
            in.readFully(record.array(), 5, length);
            engine.unwrap(record.limit(5 + length), ByteBuffer.allocate(BUFFER_BYTES));
        }
    }
}
