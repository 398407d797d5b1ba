package io.flotilla.log.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.testing.NoLeaks;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SlicesTest {
    private static final int FRAME_BYTES = 256 << 10;

    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Test
    void retainedBytesAreWhatTheAllocatorHolds() {
        long before = NoLeaks.inUse();
        ByteBuf first = frame();
        ByteBuf second = frame();
        ByteBuf inner = Unpooled.wrappedBuffer(first.retainedSlice(0, 10), second.retainedSlice(5, 10));
        ByteBuf all = Unpooled.wrappedBuffer(inner, first.retainedSlice(100, 50).slice(1, 20));
        first.release();
        second.release();

        assertThat(Slices.retainedBytes(all.asReadOnly()))
                .isEqualTo(2L * FRAME_BYTES)
                .isEqualTo(NoLeaks.inUse() - before);
        all.release();
    }

    @Test
    void compactingSmallSlicesFreesTheirBuffer() {
        long before = NoLeaks.inUse();
        ByteBuf frame = frame();
        ByteBuf slices = Unpooled.wrappedBuffer(frame.retainedSlice(7, 100), frame.retainedSlice(900, 28));
        frame.release();
        byte[] content = ByteBufUtil.getBytes(slices);

        ByteBuf copy = Slices.compact(slices);

        assertThat(ByteBufUtil.getBytes(copy)).isEqualTo(content);
        assertThat(NoLeaks.inUse() - before).isEqualTo(128);
        copy.release();
    }

    @Test
    void aSliceThatUsesHalfOfItsBufferIsNotCopied() {
        ByteBuf half = frame().slice(0, FRAME_BYTES / 2);

        assertThat(Slices.compact(half)).isSameAs(half);
        half.release();
    }

    @Test
    void aSharedBufferCountsFromItsFirstSliceToItsLast() {
        SharedBuffers buffers = new SharedBuffers();
        ByteBuf frame = frame();
        ByteBuf sameContent = frame();

        assertThat(buffers.add(frame.slice(0, 1))).isEqualTo(FRAME_BYTES);
        assertThat(buffers.add(frame.slice(1, 1))).isZero();
        assertThat(buffers.add(sameContent)).isEqualTo(FRAME_BYTES);
        assertThat(buffers.remove(frame.slice(0, 1))).isZero();
        assertThat(buffers.remove(frame.slice(1, 1))).isEqualTo(FRAME_BYTES);
        frame.release();
        sameContent.release();
    }

    private static ByteBuf frame() {
        byte[] content = new byte[FRAME_BYTES];
        new Random(1).nextBytes(content);
        return PooledByteBufAllocator.DEFAULT.directBuffer(FRAME_BYTES).writeBytes(content);
    }
}
