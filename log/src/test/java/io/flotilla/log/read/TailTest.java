package io.flotilla.log.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

class TailTest {
    @Test
    void aStalledPartitionKeepsItsDurableEntriesOnlyWhileTheDirectoryHasMemoryForThem() {
        TailCache shared = new TailCache();
        Tail tail = new Tail(shared);
        for (long index = 1; index <= 3; index++) {
            tail.add(null, index * 100, Unpooled.wrappedBuffer(new byte[100]), index, index);
        }
        tail.trim(2, 0, 0);
        assertThat(tail.firstIndex()).isEqualTo(1);

        shared.setLimit(500);
        tail.trim(2, 0, 0);
        assertThat(tail.firstIndex()).isEqualTo(3);
    }

    @Test
    void tinyBatchesReachTheDirectorysLimitBeforeTheyFillTheHeap() {
        TailCache shared = new TailCache();
        Tail tail = new Tail(shared);
        byte[] batch = new byte[68];
        long index = 0;
        while (shared.keepsUncommitted()) {
            index++;
            tail.add(null, index * 68, Unpooled.wrappedBuffer(batch), index, index);
        }
        assertThat(index).as("chunks").isLessThan(500_000);

        tail.clear();
        assertThat(shared.bytes()).isZero();
    }
}
