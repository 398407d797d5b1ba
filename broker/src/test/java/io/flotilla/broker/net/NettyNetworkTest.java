package io.flotilla.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.testing.Await;
import io.flotilla.wire.frame.ApiKey;
import io.netty.channel.ChannelException;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Connections that are made, refused and closed. */
class NettyNetworkTest extends NettyNetworkFixture {
    @ParameterizedTest
    @MethodSource("transports")
    void connectionsOverTheLimitWaitInOrderUnlessABrokerMadeThem(NettyTransport transport) throws IOException {
        List<Recorder> handlers =
                Stream.generate(() -> new Recorder(Connection::send)).limit(4).toList();
        serve(transport, new NetworkLimits(1, 100, 60_000, 10, -1, -1), handlers.toArray(Recorder[]::new));
        Socket served = dial();
        assertThat(firstAnswer(served, ApiKey.API_VERSIONS)).isZero();
        Socket next = dial();
        sendFirst(next, ApiKey.API_VERSIONS);
        Await.until("connected", () -> handlers.get(1).connection != null);
        Socket last = dial();
        sendFirst(last, ApiKey.API_VERSIONS);
        Await.until("connected", () -> handlers.get(2).connection != null);
        assertThat(firstAnswer(dial(), ApiKey.PEER_HELLO)).isZero();
        assertThat(handlers.get(1).frames).isEmpty();

        served.close();
        assertThat(next.getInputStream().read()).isZero();
        assertThat(handlers.get(2).frames).isEmpty();
        next.close();
        assertThat(last.getInputStream().read()).isZero();
    }

    @ParameterizedTest
    @MethodSource("transports")
    void connectionsAreClosedWhenTooManyWait(NettyTransport transport) throws IOException {
        List<Recorder> handlers = Stream.generate(Recorder::new).limit(3).toList();
        serve(transport, new NetworkLimits(1, 100, 60_000, 1, -1, -1), handlers.toArray(Recorder[]::new));
        for (Recorder handler : handlers.subList(0, 2)) {
            dial();
            Await.until("connected", () -> handler.connection != null);
        }
        assertThat(firstAnswer(dial(), ApiKey.API_VERSIONS)).isEqualTo(-1);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void connectionsOverTheLimitOfTheirAddressAreClosedUnlessABrokerMadeThem(NettyTransport transport)
            throws IOException {
        keepsOneClient(transport, new NetworkLimits(100, 1, 60_000, 10, -1, -1));
    }

    private void keepsOneClient(NettyTransport transport, NetworkLimits limits) throws IOException {
        Recorder first = new Recorder(Connection::send);
        Recorder client = new Recorder(Connection::send);
        Recorder broker = new Recorder(Connection::send);
        Recorder second = new Recorder(Connection::send);
        serve(transport, limits, first, client, broker, second);
        Socket kept = dial();
        Await.until("connected", () -> first.connection != null);
        assertThat(firstAnswer(dial(), ApiKey.API_VERSIONS)).isEqualTo(-1);
        Await.until("closed", () -> client.closed != null);
        assertThat(client.frames).isEmpty();
        Socket other = dial();
        assertThat(firstAnswer(other, ApiKey.PEER_HELLO)).isZero();
        other.close();
        kept.close();
        Await.until("closed", () -> first.closed != null && broker.closed != null);
        assertThat(firstAnswer(dial(), ApiKey.API_VERSIONS)).isZero();
    }

    /** Sends a frame that begins as a request does; returns the first byte that comes back, or -1 when none does. */
    private static int firstAnswer(Socket socket, ApiKey api) throws IOException {
        sendFirst(socket, api);
        return socket.getInputStream().read();
    }

    private static void sendFirst(Socket socket, ApiKey api) throws IOException {
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(Short.BYTES);
        out.writeShort(api.number());
    }

    /** Until its first frame tells, each may be a broker's; but a process can have only so many. */
    @ParameterizedTest
    @MethodSource("transports")
    void whoIsSilentIsNotWaitedForOnceManyConnectionsAreOverTheLimit(NettyTransport transport) throws IOException {
        List<Recorder> kept = Stream.generate(Recorder::new).limit(1 + 256).toList();
        Recorder last = new Recorder();
        serve(
                transport,
                new NetworkLimits(1_000, 1, 60_000, 1_000, -1, -1),
                Stream.concat(kept.stream(), Stream.of(last)).toArray(Recorder[]::new));
        for (int i = 0; i < kept.size(); i++) {
            dial();
        }
        Await.until("connected", () -> kept.stream().allMatch(each -> each.connection != null));
        assertThat(dial().getInputStream().read()).isEqualTo(-1);
        assertThat(last.connection).isNull();
    }

    @ParameterizedTest
    @MethodSource("transports")
    void theSystemHoldsNoMoreThanItIsToldTo(NettyTransport transport) throws IOException {
        Recorder server = new Recorder();
        int held = 64 << 10;
        serve(transport, new NetworkLimits(10, 10, 60_000, 10, held, held), server);
        try (Socket client = new Socket()) {
            client.setReceiveBufferSize(held);
            client.connect(listener.address());
            Await.until("connected", () -> server.connection != null);
            for (int i = 0; i < 8_192; i++) {
                server.connection.send(pooled(content(1_020, i)));
            }
            AtomicLong before = new AtomicLong();
            AtomicInteger looks = new AtomicInteger();
            Await.until("no more of it goes", () -> {
                long pending = server.connection.pendingBytes();
                looks.set(pending == before.getAndSet(pending) ? looks.get() + 1 : 0);
                return looks.get() == 20;
            });
            // Linux takes twice as much, for what it notes beside the bytes, and the other side has a buffer, too.
            assertThat(server.connection.pendingBytes()).isGreaterThan((8 << 20) - 8 * held);
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void anIdleConnectionIsClosed(NettyTransport transport) throws IOException {
        Recorder server = new Recorder();
        serve(transport, new NetworkLimits(10, 10, 50, 10, -1, -1), server);
        assertThat(dial().getInputStream().read()).isEqualTo(-1);
        Await.until("closed", () -> server.closed != null);
        assertThat(server.closed.detail()).contains("idle");
    }

    @ParameterizedTest
    @MethodSource("transports")
    void twoOfOurOwnConnectionsTalk(NettyTransport transport) throws IOException {
        serve(transport, LIMITS, new Recorder(Connection::send));
        Recorder client = new Recorder();
        network.connect(listener.address(), LIMIT, scheduler.loop(1), client);
        Await.until("connected", () -> client.connection != null);
        assertThat(client.connection.loop()).isSameAs(scheduler.loop(1));
        client.connection.send(pooled(content(1_000_000, 1)));
        Await.until("answered", () -> client.frames.size() == 1);
        assertThat(client.frames.peek()).isEqualTo(content(1_000_000, 1));
        client.connection.close();
        Await.until("closed", () -> client.closed != null);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aConnectionThatCannotBeMadeSaysWhy(NettyTransport transport) throws IOException {
        serve(transport, LIMITS);
        InetSocketAddress nobody = listener.address();
        listener.close();
        Recorder refused = new Recorder();
        Await.until("the port is free", () -> {
            try (Socket socket = new Socket(nobody.getAddress(), nobody.getPort())) {
                return !socket.isConnected();
            } catch (IOException e) {
                return true;
            }
        });
        network.connect(nobody, LIMIT, scheduler.loop(0), refused);
        Await.until("refused", () -> refused.closed != null);
        assertThat(refused.closed.cause()).isEqualTo(Closed.Cause.REFUSED);
        Recorder unknown = new Recorder();
        InetSocketAddress nowhere = InetSocketAddress.createUnresolved("no-such-host.invalid", 9092);
        network.connect(nowhere, LIMIT, scheduler.loop(0), unknown);
        Await.until("unknown", () -> unknown.closed != null);
        assertThat(unknown.closed.cause()).isEqualTo(Closed.Cause.UNREACHABLE);
        assertThat(unknown.closed.detail()).contains("no-such-host.invalid");
    }

    /** What a process gets that can open no more files. */
    public static final class NoSocket extends NioSocketChannel {
        public NoSocket() {
            super(none());
        }

        private static SocketChannel none() {
            throw new ChannelException("too many open files");
        }
    }

    @Test
    void thatThereIsNoSocketIsHeardOnTheLoop() {
        NettyTransport nio = NettyTransport.nio();
        start(new NettyTransport("no sockets", nio.ioHandler(), nio.serverChannel(), NoSocket.class), LIMITS);
        EventLoop loop = scheduler.loop(0);
        CompletableFuture<Boolean> onLoop = new CompletableFuture<>();
        network.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), LIMIT, loop, new Recorder() {
            @Override
            public void closed(Connection was, Closed why) {
                onLoop.complete(loop.inEventLoop());
            }
        });
        assertThat(onLoop).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(true);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void anAddressInUseIsNamedInTheError(NettyTransport transport) throws IOException {
        serve(transport, LIMITS);
        assertThatThrownBy(() -> network.listen(listener.address(), LIMIT, Recorder::new))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("127.0.0.1:" + listener.address().getPort());
    }

    @ParameterizedTest
    @MethodSource("transports")
    void anAddressWithoutAHostIsSaidToBeOne(NettyTransport transport) {
        start(transport, LIMITS);
        InetSocketAddress nowhere = InetSocketAddress.createUnresolved("broker-7", 9092);
        assertThatThrownBy(() -> network.listen(nowhere, LIMIT, Recorder::new))
                .isInstanceOf(IOException.class)
                .hasMessage("cannot listen on broker-7:9092: there is no host of that name");
    }
}
