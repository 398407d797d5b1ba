package io.flotilla.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.ScarceMemory;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.testing.NoLeaks;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledDirectByteBuf;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class NettyConnectionTest {
    private static final long IDLE_MS = 10_000;

    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    private final List<Closed> closed = new ArrayList<>();
    /** Whether each frame is one more than can be taken now. */
    private boolean isFull;

    private final class Recorder implements ConnectionHandler {
        @Override
        public void opened(Connection connection) {
            // Nothing to prepare.
        }

        @Override
        public void frame(Connection connection, ByteBuf frame) {
            frame.release();
            if (isFull) {
                connection.setReading(false);
            }
        }

        @Override
        public void closed(Connection connection, Closed why) {
            closed.add(why);
        }
    }

    private NettyConnection connect(EmbeddedChannel channel, long maxIdleMs) {
        NettyConnection connection = new NettyConnection(
                channel,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                new NettyLoop(channel.eventLoop()),
                new Recorder(),
                new FrameReader(100),
                maxIdleMs,
                new LogThrottle(new TestLoop()),
                null);
        channel.pipeline().addLast(connection);
        return connection;
    }

    @Test
    void aConnectionEndsWithAFrameThatThereIsNoMemoryToSend() {
        ScarceMemory memory = new ScarceMemory();
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.config().setAllocator(memory);
        NettyConnection connection = connect(channel, 0);
        memory.useUp(true);
        connection.send(PooledByteBufAllocator.DEFAULT.directBuffer().writeInt(1));
        channel.runPendingTasks();
        assertThat(closed).containsExactly(new Closed(Closed.Cause.LOCAL, "no memory to send"));
    }

    @Test
    void aConnectionEndsWithAFrameThatWaitedAndThatThereIsNoMemoryFor() {
        ScarceMemory memory = new ScarceMemory();
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.config().setAllocator(memory);
        NettyConnection connection = connect(channel, 0);
        connection.setReading(false);
        channel.writeInbound(
                PooledByteBufAllocator.DEFAULT.directBuffer(2_000).writeInt(1).writeByte(7));
        memory.useUp(true);
        connection.setReading(true);
        channel.runPendingTasks();
        assertThat(closed).hasSize(1);
    }

    /** Not from an allocator, whose leak detector would wrap it. */
    private static ByteBuf afterFourBytes() {
        return new UnpooledDirectByteBuf(UnpooledByteBufAllocator.DEFAULT, 5, 5)
                .writeInt(-1)
                .writeByte(7)
                .skipBytes(4);
    }

    @Test
    void aFrameWithHeadroomLeavesAsOneBuffer() {
        EmbeddedChannel channel = new EmbeddedChannel();

        connect(channel, 0).send(afterFourBytes());
        channel.runPendingTasks();

        assertThat(channel.outboundMessages()).containsExactly(Unpooled.wrappedBuffer(new byte[] {0, 0, 0, 1, 7}));
        channel.finishAndReleaseAll();
    }

    @Test
    void theBytesBeforeASharedFrameStayAsTheyAre() {
        EmbeddedChannel channel = new EmbeddedChannel();
        NettyConnection connection = connect(channel, 0);
        ByteBuf shared = afterFourBytes();

        connection.send(shared.duplicate());
        connection.send(shared.retain());
        channel.runPendingTasks();

        assertThat(shared.getInt(0)).isEqualTo(-1);
        assertThat(channel.outboundMessages()).hasSize(4);
        channel.finishAndReleaseAll();
    }

    /** What a client sends faster than it is taken stays with the client and the systems between. */
    @Test
    void nothingMoreIsReadWhileFramesWait() {
        EmbeddedChannel channel = new EmbeddedChannel();
        NettyConnection connection = connect(channel, 0);
        isFull = true;
        channel.writeInbound(PooledByteBufAllocator.DEFAULT.directBuffer().writeZero(3 * FrameReader.LENGTH_BYTES));
        assertThat(channel.config().isAutoRead()).isFalse();

        connection.setReading(true);
        channel.runPendingTasks();
        assertThat(channel.config().isAutoRead()).as("another frame waited").isFalse();

        isFull = false;
        connection.setReading(true);
        channel.runPendingTasks();
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void aConnectionIsNotIdleWhileEitherSideSendsSomething() {
        MockTicker time = Ticker.newMockTicker();
        EmbeddedChannel channel = EmbeddedChannel.builder().ticker(time).build();
        NettyConnection connection = connect(channel, IDLE_MS);
        channel.pipeline().fireChannelActive();
        for (int i = 0; i < 10; i++) {
            if (i % 2 == 0) {
                channel.writeInbound(
                        PooledByteBufAllocator.DEFAULT.directBuffer().writeInt(0));
            } else {
                connection.send(PooledByteBufAllocator.DEFAULT.directBuffer());
            }
            channel.runPendingTasks();
            time.advanceMillis(IDLE_MS * 2 / 3);
            channel.runPendingTasks();
            assertThat(closed).isEmpty();
        }
        channel.finishAndReleaseAll();
    }

    /** The other side takes bytes when the test says so. */
    private static final class SlowChannel extends EmbeddedChannel {
        SlowChannel(Ticker ticker) {
            super(builder().ticker(ticker));
        }

        @Override
        protected void doWrite(ChannelOutboundBuffer outbound) {
            // Its system has no room.
        }

        void take(int bytes) {
            unsafe().outboundBuffer().removeBytes(bytes);
        }
    }

    @Test
    void aReaderIsIdleOnceItTakesNoMoreOfItsAnswer() {
        MockTicker time = Ticker.newMockTicker();
        SlowChannel channel = new SlowChannel(time);
        NettyConnection connection = connect(channel, IDLE_MS);
        channel.pipeline().fireChannelActive();
        connection.send(PooledByteBufAllocator.DEFAULT.directBuffer().writeZero(1_000));
        channel.runPendingTasks();
        for (int i = 0; i < 10; i++) {
            channel.take(50);
            time.advanceMillis(IDLE_MS);
            channel.runPendingTasks();
            assertThat(closed).as("after taking %d times", i + 1).isEmpty();
        }
        // Once to be found idle, and once more while the other side may still take what is left.
        for (int i = 0; i < 2; i++) {
            time.advanceMillis(IDLE_MS);
            channel.runPendingTasks();
        }
        assertThat(closed).containsExactly(new Closed(Closed.Cause.LOCAL, "idle for too long"));
    }
}
