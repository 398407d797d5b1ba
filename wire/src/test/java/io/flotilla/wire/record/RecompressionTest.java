package io.flotilla.wire.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.wire.ScarceAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RecompressionTest {
    /** What it makes is left to the garbage collector. */
    private static final UnpooledByteBufAllocator ALLOCATOR = new UnpooledByteBufAllocator(false, true);

    private static ByteBuf batch(Compression compression) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(ALLOCATOR)) {
            return builder.compression(compression)
                    .producer(7, (short) 3, 11)
                    .append(1000, "a", "first".repeat(50))
                    .append(999, null, (String) null)
                    .build();
        }
    }

    /** The fields that must stay, as text. */
    private static String identity(RecordBatch batch) {
        return "%d/%d/%d %d..%d %d records"
                .formatted(
                        batch.producerId(),
                        batch.producerEpoch(),
                        batch.baseSequence(),
                        batch.baseTimestamp(),
                        batch.maxTimestamp(),
                        batch.recordCount());
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void changesTheCompressionAndNothingElse(Compression from) {
        RecordBatch before = new RecordBatch().wrap(batch(from), 0);
        for (Compression to : Compression.values()) {
            ByteBuf bytes = Recompression.recompress(ALLOCATOR, before, to, to.defaultLevel(), 1 << 20, 1 << 20);
            RecordBatch after = new RecordBatch().wrap(bytes, 0);
            assertThat(after.isCrcValid()).isTrue();
            assertThat(after.sizeInBytes()).isEqualTo(bytes.readableBytes());
            assertThat(after.compression()).isEqualTo(to);
            assertThat(identity(after)).isEqualTo(identity(before));
            assertThat(Records.list(after, 1 << 20)).isEqualTo(Records.list(before, 1 << 20));
            bytes.release();
        }
    }

    @ParameterizedTest
    @CsvSource({"GZIP, 1, 9", "LZ4, 9, 17", "ZSTD, -100, 22"})
    void theLevelDecidesTheSize(Compression codec, int fast, int thorough) {
        RecordBatch plain = new RecordBatch().wrap(RecordFixtures.producerBatch(Compression.NONE, 2000), 0);
        ByteBuf large =
                RecordFixtures.unowned(Recompression.recompress(ALLOCATOR, plain, codec, fast, 1 << 20, 1 << 20));
        ByteBuf small =
                RecordFixtures.unowned(Recompression.recompress(ALLOCATOR, plain, codec, thorough, 1 << 20, 1 << 20));

        assertThat(small.readableBytes()).isLessThan(large.readableBytes());
        assertThat(RecordFixtures.kafkaView(large)).hasSize(2000);
        assertThat(RecordFixtures.kafkaView(small)).hasSize(2000);
    }

    @Test
    void refusesWhatUnfoldsTooFar() {
        RecordBatch batch = new RecordBatch().wrap(batch(Compression.ZSTD), 0);
        assertThatThrownBy(() -> Recompression.recompress(ALLOCATOR, batch, Compression.LZ4, 9, 100, 1 << 20))
                .isInstanceOfSatisfying(
                        InvalidBatchException.class,
                        e -> assertThat(e.fault()).isEqualTo(BatchFault.DECOMPRESSED_TOO_LARGE));
    }

    @Test
    void runningOutOfMemoryLosesNone() {
        RecordBatch batch = new RecordBatch().wrap(batch(Compression.ZSTD), 0);
        long before = ALLOCATOR.metric().usedHeapMemory();
        assertThatThrownBy(() ->
                        Recompression.recompress(new ScarceAllocator(0), batch, Compression.LZ4, 9, 1 << 20, 1 << 20))
                .isInstanceOf(OutOfMemoryError.class);
        assertThat(ALLOCATOR.metric().usedHeapMemory()).isEqualTo(before);
    }
}
