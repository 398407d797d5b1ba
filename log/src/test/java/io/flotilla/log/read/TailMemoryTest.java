package io.flotilla.log.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.buffer.Slices;
import io.flotilla.testing.NoLeaks;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares what the allocator holds with what the cache counts. */
class TailMemoryTest {
    private static final int FRAME_BYTES = 512 << 10;
    private static final int LIMIT_BYTES = 4 << 20;

    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    private final long before = NoLeaks.inUse();
    private final TailCache cache = new TailCache();
    private final Tail quiet = new Tail(cache);
    private final Tail busy = new Tail(cache);
    private final Map<Tail, Long> lastIndexes = new HashMap<>();
    private long index;

    TailMemoryTest() {
        cache.setLimit(LIMIT_BYTES);
    }

    @AfterEach
    void clear() {
        quiet.clear();
        busy.clear();
        assertThat(cache.bytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 4 << 10, 16 << 10})
    void aQuietLogBesideABusyOneStaysCachedWithinTheLimit(int smallBytes) {
        for (int i = 0; i < 50; i++) {
            ByteBuf frame = frame();
            add(quiet, frame, 0, smallBytes);
            TailChunk large = add(busy, frame, smallBytes, FRAME_BYTES - smallBytes);
            assertThat(Slices.backing(large.bytes())).isSameAs(Slices.backing(frame));
            frame.release();
            quiet.demand(index);
            quiet.trim(index, index, 1 << 20);
            busy.trim(index, index, 0);

            assertThat(allocated()).isLessThanOrEqualTo(cache.bytes());
            assertThat(cache.bytes()).isLessThanOrEqualTo(LIMIT_BYTES);
        }
        assertThat(quiet.firstIndex()).isEqualTo(1);
    }

    @Test
    void batchesThatFillTheirBufferTogetherAreNotCopiedAndCountItOnce() {
        int batchBytes = 16 << 10;
        for (int i = 0; i < 6; i++) {
            ByteBuf frame = frame();
            for (int start = 0; start < FRAME_BYTES; start += batchBytes) {
                add(start % (2 * batchBytes) == 0 ? quiet : busy, frame, start, batchBytes);
            }
            frame.release();
        }

        assertThat(allocated()).isEqualTo(6L * FRAME_BYTES);
        assertThat(cache.bytes()).isBetween(allocated(), allocated() * 11 / 10);
    }

    @Test
    void largeBatchesThatWaitForTheDiskAreCopiedOnlyPastTwiceTheLimit() {
        int batchBytes = 128 << 10;
        for (int i = 0; i < 40; i++) {
            ByteBuf frame = frame();
            boolean copied =
                    Slices.retainedBytes(add(busy, frame, 0, batchBytes).bytes()) == batchBytes;
            frame.release();

            assertThat(copied).isEqualTo(i * (FRAME_BYTES - batchBytes) > 2 * LIMIT_BYTES);
            assertThat(allocated()).isLessThanOrEqualTo(cache.bytes());
        }
    }

    private TailChunk add(Tail tail, ByteBuf frame, int start, int bytes) {
        index++;
        long first = tail.isEmpty() ? index : lastIndexes.get(tail) + 1;
        lastIndexes.put(tail, index);
        return tail.add(null, 0, frame.retainedSlice(start, bytes), first, index);
    }

    private long allocated() {
        return NoLeaks.inUse() - before;
    }

    private static ByteBuf frame() {
        return PooledByteBufAllocator.DEFAULT.directBuffer(FRAME_BYTES).writerIndex(FRAME_BYTES);
    }
}
