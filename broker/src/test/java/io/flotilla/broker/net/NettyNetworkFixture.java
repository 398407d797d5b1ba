package io.flotilla.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.Network;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.testing.NoLeaks;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.epoll.Epoll;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Real sockets on loopback, on every transport this machine has. */
abstract class NettyNetworkFixture {
    static final int LIMIT = 32 << 20;
    static final NetworkLimits LIMITS = new NetworkLimits(100, 100, 60_000, 100, -1, -1);

    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    final List<Socket> sockets = new ArrayList<>();
    NettyScheduler scheduler;
    NettyNetwork network;
    Network.Listener listener;

    static Stream<NettyTransport> transports() {
        return Epoll.isAvailable()
                ? Stream.of(NettyTransport.epoll(), NettyTransport.nio())
                : Stream.of(NettyTransport.nio());
    }

    /** Keeps what it hears, and does something with each frame. */
    static class Recorder implements ConnectionHandler {
        private final BiConsumer<Connection, ByteBuf> onFrame;
        final Queue<byte[]> frames = new ConcurrentLinkedQueue<>();
        volatile Connection connection;
        volatile Closed closed;
        volatile int writable;

        Recorder(BiConsumer<Connection, ByteBuf> onFrame) {
            this.onFrame = onFrame;
        }

        Recorder() {
            this((connection, frame) -> frame.release());
        }

        @Override
        public void opened(Connection opened) {
            connection = opened;
        }

        @Override
        public void frame(Connection from, ByteBuf frame) {
            frames.add(ByteBufUtil.getBytes(frame));
            onFrame.accept(from, frame);
        }

        @Override
        public void writable(Connection again) {
            writable++;
        }

        @Override
        public void closed(Connection was, Closed why) {
            assertThat(closed).as("closed twice").isNull();
            closed = why;
        }
    }

    void start(NettyTransport transport, NetworkLimits limits) {
        scheduler = new NettyScheduler(transport, 2, 2);
        network = new NettyNetwork(scheduler, limits, new Metrics());
    }

    void serve(NettyTransport transport, NetworkLimits limits, Recorder... handlers) throws IOException {
        start(transport, limits);
        Queue<Recorder> next = new ConcurrentLinkedQueue<>(List.of(handlers));
        listener = network.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), LIMIT, next::remove);
    }

    Socket dial() throws IOException {
        Socket socket =
                new Socket(listener.address().getAddress(), listener.address().getPort());
        socket.setSoTimeout(20_000);
        socket.setTcpNoDelay(true);
        sockets.add(socket);
        return socket;
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        if (listener != null) {
            listener.close();
        }
        scheduler.close();
    }

    static byte[] content(int length, int seed) {
        byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        return bytes;
    }

    static ByteBuf pooled(byte[] content) {
        return PooledByteBufAllocator.DEFAULT.directBuffer(content.length).writeBytes(content);
    }

    static byte[] readFrame(DataInputStream in) throws IOException {
        return in.readNBytes(in.readInt());
    }
}
