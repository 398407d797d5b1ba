package io.flotilla.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.testing.Await;
import io.flotilla.testing.NoLeaks;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What becomes of the frames on a connection. */
class NettyFramesTest extends NettyNetworkFixture {
    @ParameterizedTest
    @MethodSource("transports")
    void framesComeBackInOrder(NettyTransport transport) throws IOException {
        serve(transport, LIMITS, new Recorder(Connection::send));
        Socket socket = dial();
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        int[] sizes = {0, 1, 100, 5_000, 200_000, 3};
        for (int i = 0; i < sizes.length; i++) {
            out.writeInt(sizes[i]);
            out.write(content(sizes[i], i));
        }
        for (int i = 0; i < sizes.length; i++) {
            assertThat(readFrame(in)).as("frame %d", i).isEqualTo(content(sizes[i], i));
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aFrameMayComeByteByByte(NettyTransport transport) throws IOException {
        Recorder server = new Recorder();
        serve(transport, LIMITS, server);
        Socket socket = dial();
        byte[] content = content(20, 1);
        for (byte b : new byte[] {0, 0, 0, 20}) {
            socket.getOutputStream().write(b);
        }
        for (byte b : content) {
            socket.getOutputStream().write(b);
        }
        Await.until("the frame arrives", () -> server.frames.size() == 1);
        assertThat(server.frames.peek()).isEqualTo(content);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aLargeFrameArrivesInOnePooledDirectBuffer(NettyTransport transport) throws IOException {
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        Recorder server = new Recorder((connection, frame) -> {
            seen.add(frame.isDirect() + " " + frame.nioBufferCount() + " " + frame.readableBytes());
            frame.release();
        });
        serve(transport, LIMITS, server);
        byte[] content = content(20 << 20, 1);
        DataOutputStream out = new DataOutputStream(dial().getOutputStream());
        out.writeInt(content.length);
        out.write(content);
        Await.until("the frame arrives", () -> seen.size() == 1);
        assertThat(server.frames.peek()).isEqualTo(content);
        assertThat(seen).containsExactly("true 1 " + content.length);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aFrameOverTheLimitClosesTheConnectionAndNothingElse(NettyTransport transport) throws IOException {
        for (int length : new int[] {LIMIT + 1, -1}) {
            Recorder bad = new Recorder();
            Recorder good = new Recorder(Connection::send);
            serve(transport, LIMITS, good, bad);
            Socket healthy = dial();
            Await.until("connected", () -> good.connection != null);
            DataOutputStream out = new DataOutputStream(dial().getOutputStream());
            out.writeInt(length);
            out.write(1);
            Await.until("the connection is closed", () -> bad.closed != null);
            assertThat(bad.closed.cause()).isEqualTo(Closed.Cause.LOCAL);
            assertThat(bad.closed.detail()).contains(String.valueOf(length));
            assertThat(bad.frames).isEmpty();
            new DataOutputStream(healthy.getOutputStream()).writeInt(0);
            assertThat(readFrame(new DataInputStream(healthy.getInputStream()))).isEmpty();
            stop();
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aLengthThatLiesCostsLittleAndIsForgottenWithItsConnection(NettyTransport transport) throws IOException {
        Recorder server = new Recorder();
        serve(transport, LIMITS, server);
        long before = NoLeaks.inUse();
        Socket socket = dial();
        new DataOutputStream(socket.getOutputStream()).writeInt(LIMIT);
        socket.getOutputStream().write(content(10, 1));
        Await.until("the length arrives", () -> NoLeaks.inUse() > before);
        assertThat(NoLeaks.inUse() - before).isLessThanOrEqualTo(2L * FrameReader.TRUSTED_BYTES);
        socket.close();
        Await.until("the connection is closed", () -> server.closed != null);
        assertThat(server.closed.cause()).isEqualTo(Closed.Cause.REMOTE);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aSlowReaderIsNoticedAndCaughtUpWith(NettyTransport transport) throws IOException {
        Recorder server = new Recorder();
        serve(transport, LIMITS, server);
        Socket socket = dial();
        Await.until("connected", () -> server.connection != null);
        int count = 200;
        for (int i = 0; i < count; i++) {
            server.connection.send(pooled(content(100_000, i)));
        }
        // Far more than the operating system holds for a socket: the rest can only wait here.
        assertThat(server.connection.pendingBytes()).isGreaterThan(2 << 20);
        Await.until("not writable", () -> !server.connection.isWritable());
        int writableBefore = server.writable;
        DataInputStream in = new DataInputStream(socket.getInputStream());
        for (int i = 0; i < count; i++) {
            assertThat(readFrame(in)).as("frame %d", i).isEqualTo(content(100_000, i));
        }
        Await.until("writable again", () -> server.writable > writableBefore);
        Await.until("all handed over", () -> server.connection.pendingBytes() == 0);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void nothingIsDeliveredWhileReadingIsOff(NettyTransport transport) throws IOException {
        Recorder server = new Recorder((connection, frame) -> {
            connection.setReading(false);
            frame.release();
        });
        serve(transport, LIMITS, server);
        DataOutputStream out = new DataOutputStream(dial().getOutputStream());
        for (int i = 0; i < 50; i++) {
            out.writeInt(4);
            out.writeInt(i);
        }
        for (int i = 1; i <= 50; i++) {
            int count = i;
            Await.until("frame " + i, () -> server.frames.size() == count);
            server.connection.setReading(true);
        }
        assertThat(server.frames).extracting(frame -> (int) frame[3]).isSorted();
    }

    /** As a producer with acks=0 leaves. Java's own transport notices it only when reading goes on. */
    @Test
    @EnabledIf("io.netty.channel.epoll.Epoll#isAvailable")
    void whatCameBeforeTheEndIsDelivered() throws IOException {
        Recorder server = new Recorder((connection, frame) -> {
            connection.setReading(false);
            frame.release();
        });
        serve(NettyTransport.epoll(), LIMITS, server);
        try (Socket socket = dial()) {
            ByteBuffer frames = ByteBuffer.allocate(50 * 8);
            for (int i = 0; i < 50; i++) {
                frames.putInt(4).putInt(i);
            }
            socket.getOutputStream().write(frames.array());
        }
        Await.until("closed", () -> server.closed != null);
        assertThat(server.frames).hasSize(50);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void muchThatCameBeforeTheEndStaysInTheSocketUntilReadingResumes(NettyTransport transport) throws IOException {
        Recorder server = sendMuchToAHandlerThatStops(transport);
        sockets.get(0).close();
        for (int taken = 1; taken < 10; taken++) {
            int expected = taken;
            Await.until("delivered", () -> server.frames.size() >= expected);
            awaitIdleLoop(server.connection);
            assertThat(server.frames.size()).isEqualTo(taken);
            server.connection.setReading(true);
        }
        Await.until("closed", () -> {
            server.connection.setReading(true);
            return server.closed != null;
        });
        assertThat(server.frames.size()).as(server.closed.detail()).isEqualTo(100);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aConnectionWithMuchLeftInItsSocketCanBeClosed(NettyTransport transport) throws IOException {
        Recorder server = sendMuchToAHandlerThatStops(transport);
        sockets.get(0).close();
        awaitIdleLoop(server.connection);
        server.connection.setReading(true);
        server.connection.close();
        Await.until("closed", () -> server.closed != null);
        assertThat(server.closed.detail()).isEqualTo("closed by this side");
    }

    /** Sends 100 frames, which fit the receiving socket. The handler stops reading after each. */
    private Recorder sendMuchToAHandlerThatStops(NettyTransport transport) throws IOException {
        Recorder server = new Recorder((connection, frame) -> {
            connection.setReading(false);
            frame.release();
        });
        serve(transport, new NetworkLimits(100, 100, 600_000, 100, -1, 1 << 20), server);
        ByteBuffer frames = ByteBuffer.allocate(100 * 8_000);
        for (int i = 0; i < 100; i++) {
            frames.putInt(i * 8_000, 8_000 - Integer.BYTES);
        }
        dial().getOutputStream().write(frames.array());
        Await.until("delivered", () -> !server.frames.isEmpty());
        return server;
    }

    /** Lets the connection's loop poll its sockets a few times. */
    private static void awaitIdleLoop(Connection connection) {
        for (int i = 0; i < 3; i++) {
            CompletableFuture<Void> turn = new CompletableFuture<>();
            connection.loop().schedule(() -> turn.complete(null), 1);
            turn.join();
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void framesFromOtherThreadsArriveInEachThreadsOrder(NettyTransport transport) throws Exception {
        Recorder server = new Recorder();
        serve(transport, LIMITS, server);
        DataInputStream in = new DataInputStream(dial().getInputStream());
        Await.until("connected", () -> server.connection != null);
        int each = 2_000;
        Stream<Runnable> senders = Stream.of(0, 1, 2).map(sender -> () -> {
            for (int i = 0; i < each; i++) {
                server.connection.send(PooledByteBufAllocator.DEFAULT
                        .directBuffer(8)
                        .writeInt(sender)
                        .writeInt(i));
            }
        });
        List<Thread> threads = senders.map(Thread::new).toList();
        threads.forEach(Thread::start);
        int[] next = new int[3];
        for (int i = 0; i < 3 * each; i++) {
            assertThat(in.readInt()).isEqualTo(8);
            int sender = in.readInt();
            assertThat(in.readInt()).isEqualTo(next[sender]++);
        }
        for (Thread thread : threads) {
            thread.join();
        }
        Await.until("all handed over", () -> server.connection.pendingBytes() == 0);
    }

    /** Answers have to come in the order of the requests, whichever thread has them. */
    @ParameterizedTest
    @MethodSource("transports")
    void whatOtherThreadsHaveSentGoesBeforeWhatTheLoopSendsAndBeforeTheEnd(NettyTransport transport)
            throws IOException {
        Recorder server = new Recorder();
        serve(transport, LIMITS, server);
        DataInputStream in = new DataInputStream(dial().getInputStream());
        Await.until("connected", () -> server.connection != null);
        Connection connection = server.connection;
        connection.loop().execute(() -> {
            CompletableFuture.runAsync(() -> connection.send(pooled(content(10, 0))))
                    .join();
            connection.send(pooled(content(10, 1)));
            CompletableFuture.runAsync(() -> connection.send(pooled(content(10, 2))))
                    .join();
            connection.close();
        });
        for (int i = 0; i < 3; i++) {
            assertThat(readFrame(in)).as("frame %d", i).isEqualTo(content(10, i));
        }
        assertThat(in.read()).isEqualTo(-1);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void closingSendsWhatIsQueuedAndDropsWhatComesAfter(NettyTransport transport) throws IOException {
        Recorder server = new Recorder();
        serve(transport, LIMITS, server);
        DataInputStream in = new DataInputStream(dial().getInputStream());
        Await.until("connected", () -> server.connection != null);
        server.connection.send(pooled(content(500_000, 1)));
        server.connection.close();
        assertThat(readFrame(in)).isEqualTo(content(500_000, 1));
        assertThat(in.read()).isEqualTo(-1);
        Await.until("closed", () -> server.closed != null);
        assertThat(server.closed.cause()).isEqualTo(Closed.Cause.LOCAL);
        server.connection.send(pooled(content(10, 1)));
    }

    @ParameterizedTest
    @MethodSource("transports")
    void whatWasSentBeforeTheLoopsEndIsSent(NettyTransport transport) throws IOException {
        Recorder server = new Recorder();
        serve(transport, LIMITS, server);
        DataInputStream in = new DataInputStream(dial().getInputStream());
        Await.until("connected", () -> server.connection != null);
        for (int i = 0; i < 100; i++) {
            server.connection.send(pooled(content(100, i)));
        }
        scheduler.close();
        for (int i = 0; i < 100; i++) {
            assertThat(readFrame(in)).as("frame %d", i).isEqualTo(content(100, i));
        }
        assertThat(in.read()).isEqualTo(-1);
        server.connection.send(pooled(content(10, 1)));
    }

    /** Heartbeats between brokers are frames like these. */
    @ParameterizedTest
    @MethodSource("transports")
    void framesAreHeardWhileALoopHasMuchToDo(NettyTransport transport) throws IOException {
        Recorder server = new Recorder(Connection::send);
        serve(transport, LIMITS, server);
        Socket socket = dial();
        Await.until("connected", () -> server.connection != null);
        EventLoop loop = server.connection.loop();
        loop.execute(new Runnable() {
            @Override
            public void run() {
                if (server.closed == null) {
                    loop.execute(this);
                }
            }
        });
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        assertTimeout(Duration.ofSeconds(10), () -> {
            for (int i = 0; i < 20; i++) {
                out.writeInt(0);
                assertThat(readFrame(in)).isEmpty();
            }
        });
        socket.close();
        Await.until("closed", () -> server.closed != null);
    }
}
