package io.flotilla.broker.net;

import static io.flotilla.broker.net.ProxyHeaderTest.V1;
import static io.flotilla.broker.net.ProxyHeaderTest.V2;
import static io.flotilla.broker.net.ProxyHeaderTest.header;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.LoggedLines;
import io.flotilla.broker.config.listeners.ListenerProperties;
import io.flotilla.broker.env.ConnectionLimits;
import io.flotilla.broker.env.ListenerSecurity;
import io.flotilla.broker.env.TrustedProxies;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.testing.Await;
import io.netty.channel.Channel;
import io.netty.channel.ServerChannel;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyAcceptorTest extends NettyNetworkFixture {
    private static final String PROPERTY = "listener.name.edge.proxy.protocol.trusted.proxies";
    private static final String LOOPBACK = "127.0.0.0/8";
    private static final byte[] REQUEST = content(40, 1);

    private final BlockingQueue<Recorder> accepted = new LinkedBlockingQueue<>();
    private LoggedLines log;

    @AfterEach
    void restoreLog() {
        log.close();
    }

    /** Starts an echo server on one loop. Its login limits are tiny, and must not apply. */
    private void listen(NettyTransport transport, NetworkLimits limits, String trusted) throws IOException {
        scheduler = new NettyScheduler(transport, 1, 1);
        network = new NettyNetwork(scheduler, limits, new Metrics());
        log = new LoggedLines(ProxyAcceptor.class.getPackage());
        ListenerSecurity security = trusted == null
                ? null
                : new ListenerSecurity(
                        null,
                        false,
                        1,
                        1,
                        (from, why) -> {},
                        new TrustedProxies(PROPERTY, ListenerProperties.ipRanges(trusted)));
        listener = network.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), LIMIT, security, () -> {
            Recorder echo = new Recorder((connection, frame) -> connection.send(frame));
            accepted.add(echo);
            return echo;
        });
    }

    private void listen(String trusted) throws IOException {
        listen(NettyTransport.best(), LIMITS, trusted);
    }

    private static byte[] followedBy(byte[] header, byte[] request) {
        return ByteBuffer.allocate(header.length + Integer.BYTES + request.length)
                .put(header)
                .putInt(request.length)
                .put(request)
                .array();
    }

    private Socket send(byte[] bytes) throws IOException {
        Socket socket = dial();
        socket.getOutputStream().write(bytes);
        return socket;
    }

    /** Returns the address under which the listener served the request. */
    private String awaitEcho(Socket socket, byte[] request) throws IOException {
        assertThat(readFrame(new DataInputStream(socket.getInputStream()))).isEqualTo(request);
        return accepted.remove().connection.remoteAddress();
    }

    /** The loop polls its sockets between timers: it accepts, registers and reads. */
    private void letTheLoopRead() throws Exception {
        for (int pass = 0; pass < 3; pass++) {
            CompletableFuture<Void> passed = new CompletableFuture<>();
            scheduler.loop(0).schedule(() -> passed.complete(null), 1);
            passed.get(20, SECONDS);
        }
    }

    private static void awaitClosed(Socket socket) throws IOException {
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aHeaderMaySplitAtAnyByteAndShareAPacketWithTheFirstRequest(NettyTransport transport) throws Exception {
        listen(transport, LIMITS, LOOPBACK);
        for (byte[] header : List.of(header(V1), header(V2))) {
            byte[] all = followedBy(header, REQUEST);
            for (int split = 0; split <= header.length + Integer.BYTES; split++) {
                try (Socket socket = dial()) {
                    socket.getOutputStream().write(all, 0, split);
                    letTheLoopRead();
                    socket.getOutputStream().write(all, split, all.length - split);

                    assertThat(awaitEcho(socket, REQUEST)).isEqualTo("192.0.2.7:40000");
                }
            }
        }
        assertThat(log.lines()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aLongHeaderAndALargeRequestTakeSeveralReads(NettyTransport transport) throws Exception {
        listen(transport, LIMITS, LOOPBACK);
        byte[] header = header("21 11 0ff0 c0000207 c0000201 9c40 2386" + "00".repeat(0xff0 - 12));
        byte[] large = content(1 << 20, 2);

        assertThat(awaitEcho(send(followedBy(header, large)), large)).isEqualTo("192.0.2.7:40000");
    }

    /** Otherwise a client that leaves could make the broker read all that it has sent. */
    @Test
    @SuppressWarnings("deprecation") // the only form of handle the transports accept
    void theConnectionsOwnGateControlsTheReadsAfterTheHeader() throws Exception {
        listen(LOOPBACK);
        Socket socket = send(followedBy(header(V2), REQUEST));
        readFrame(new DataInputStream(socket.getInputStream()));
        ReadGate gate = ((NettyConnection) accepted.remove().connection).gate();
        Channel channel = scheduler.channels().stream()
                .filter(open -> !(open instanceof ServerChannel))
                .findFirst()
                .orElseThrow();

        Runnable readWhileStopped = () -> {
            gate.stop();
            for (int read = 0; read < 10; read++) {
                channel.unsafe().recvBufAllocHandle().allocate(channel.alloc()).release();
            }
        };
        assertThatThrownBy(() -> channel.eventLoop().submit(readWhileStopped).get())
                .hasCauseInstanceOf(ReadGate.StoppedException.class);
    }

    @Test
    void anOverrideAppliesToTheClientAndNotToTheProxy() throws Exception {
        listen(NettyTransport.best(), LIMITS, LOOPBACK);
        network.limitConnections(new ConnectionLimits(100, 100, Map.of("127.0.0.1", 0, "192.0.2.7", 0)));

        awaitEcho(send(followedBy(header(V1.replace(".7", ".8")), REQUEST)), REQUEST);
        awaitClosed(send(followedBy(header(V1), REQUEST)));
    }

    @Test
    void theLimitPerAddressCountsClientsAndNotTheProxy() throws Exception {
        listen(NettyTransport.best(), new NetworkLimits(100, 1, 60_000, 100, -1, -1), LOOPBACK);
        awaitEcho(send(followedBy(header(V1), REQUEST)), REQUEST);
        awaitEcho(send(followedBy(header(V1.replace(".7", ".8")), REQUEST)), REQUEST);

        awaitClosed(send(followedBy(header(V2), REQUEST)));
        Await.until("logged", () -> log.lines().toString().contains("Refusing a connection from 192.0.2.7:40000"));
    }

    @Test
    void aConnectionIdlesOutAfterItsHeader() throws Exception {
        listen(NettyTransport.best(), new NetworkLimits(100, 100, 50, 100, -1, -1), LOOPBACK);

        awaitClosed(send(header(V2)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PROXY UNKNOWN", "20 00 0000"})
    void aHealthCheckKeepsTheSocketsAddressAndLogsNothing(String check) throws Exception {
        listen(LOOPBACK);
        Socket empty = dial();
        empty.shutdownOutput();
        awaitClosed(empty);
        Socket socket = send(followedBy(header(check), REQUEST));

        assertThat(awaitEcho(socket, REQUEST)).isEqualTo("127.0.0.1:" + socket.getLocalPort());
        assertThat(log.lines()).isEmpty();
    }

    @Test
    void aTrustedProxyMustSendAValidHeader() throws Exception {
        listen(LOOPBACK);
        for (int repeat = 0; repeat < 3; repeat++) {
            awaitClosed(send(followedBy(new byte[0], REQUEST)));
            awaitClosed(send(followedBy(header("PROXY TCP4 nowhere"), REQUEST)));
        }

        assertThat(accepted).isEmpty();
        assertThat(log.lines()).hasSizeBetween(2, 5).allMatch(line -> line.contains(PROPERTY));
        assertThat(log.lines().get(0)).contains("127.0.0.1:", "it sent no PROXY protocol header");
        assertThat(log.lines().get(1)).contains("is malformed").doesNotContain("nowhere");
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.2/31, " + PROPERTY, "::/0, " + PROPERTY, ", listener.name.NAME.proxy.protocol.trusted.proxies"
    })
    void anotherSenderCannotClaimAnAddress(String trusted, String property) throws Exception {
        listen(trusted);
        Socket direct = send(followedBy(new byte[0], REQUEST));
        assertThat(awaitEcho(direct, REQUEST)).isEqualTo("127.0.0.1:" + direct.getLocalPort());

        for (String header : List.of(V1, V2)) {
            awaitClosed(send(followedBy(header(header), REQUEST)));
            assertThat(accepted.remove().frames).isEmpty();
        }
        assertThat(log.lines())
                .isNotEmpty()
                .allMatch(line -> line.contains("no trusted proxy") && line.contains(property));
    }

    @Test
    void theOldestWaitingConnectionMakesWayAndHoldsNoSlot() throws Exception {
        listen(NettyTransport.best(), new NetworkLimits(100, 100, 60_000, 2, -1, -1), LOOPBACK);
        for (int waiting = 1; waiting <= 2; waiting++) {
            dial();
            int channels = 1 + waiting;
            Await.until("accepted", () -> scheduler.channels().size() == channels);
        }
        assertThat(network.connectionUsage().served()).isZero();

        awaitEcho(send(followedBy(header(V2), REQUEST)), REQUEST);
        awaitClosed(sockets.get(0));
        assertThat(log.lines()).singleElement().asString().contains("more than 2 connections wait");
    }

    @Test
    @Tag("ci")
    void onlyAConnectionWithAWholeHeaderOutlivesTheDeadline() throws Exception {
        listen(LOOPBACK);
        Socket served = send(header(V1));
        Socket silent = dial();

        awaitClosed(send(header("21 11")));
        awaitClosed(silent);
        assertThat(log.lines()).singleElement().asString().contains("within 5 s", PROPERTY);
        served.getOutputStream().write(followedBy(new byte[0], REQUEST));
        awaitEcho(served, REQUEST);
    }
}
