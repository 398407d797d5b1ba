package io.flotilla.broker.objectstore.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChunkBufferTest {
    @ParameterizedTest
    @CsvSource({"5000, 400", "300, 150", "-1000, 50"})
    void readAheadGetsHalfOfWhatTheLimitAndTheHeapAllow(long unusedHeapBytes, long expectedBytes) {
        TestLoop loop = new TestLoop();
        MemoryPool pool = MemoryPool.standalone(Pool.REMOTE_READS, 800, loop::nanoTime);
        ChunkBuffer buffer = new ChunkBuffer(pool, () -> unusedHeapBytes, loop, loop);

        assertThat(buffer.hasRoomToReadAhead(expectedBytes, false)).isTrue();
        assertThat(buffer.hasRoomToReadAhead(expectedBytes + 1, false)).isFalse();
    }
}
