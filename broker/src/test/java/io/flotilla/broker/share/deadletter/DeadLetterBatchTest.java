package io.flotilla.broker.share.deadletter;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class DeadLetterBatchTest {
    private static final int MAX_BYTES = 2_000;

    /** Builds the letters for some offsets of a batch that starts at offset 10. */
    private static List<Record> build(ByteBuf source, long... offsets) {
        new RecordBatch().wrap(source, 0).setBaseOffset(10);
        List<DeadLetter> letters = LongStream.of(offsets)
                .mapToObj(offset -> new DeadLetter(offset, 1, true))
                .toList();
        try (DeadLetterBatch batch =
                new DeadLetterBatch(new DeadLetterBatch.Origin("g", "t", 0), letters, MAX_BYTES, false, 1)) {
            batch.addCopies(source, 1 << 20);
            ByteBuf built = batch.build();
            assertThat(built.readableBytes()).isLessThanOrEqualTo(MAX_BYTES);
            return Records.list(new RecordBatch().wrap(built, 0), 1 << 20);
        } finally {
            source.release();
        }
    }

    @Test
    void lettersCopyTheRecordsThatTheReadHasAndEndWithIt() {
        assertThat(build(Batches.compressed(Compression.GZIP, "a", "b", "c"), 5, 10, 12, 13))
                .extracting(Record::valueText)
                .containsExactly(null, "a", "c");
    }

    @Test
    void theLettersOfABatchThatIsTooLargeToBufferHaveNoValues() {
        assertThat(build(Batches.compressed(Compression.GZIP, "a", "x".repeat(2 << 20)), 10, 11))
                .extracting(Record::valueText)
                .containsExactly(null, null);
    }

    @Test
    void aRecordThatDoesNotFitWaitsForTheNextBatchAndThenGoesWithoutItsValue() {
        String large = "x".repeat(MAX_BYTES);
        assertThat(build(Batches.of("a", large, "c"), 10, 11, 12))
                .extracting(Record::valueText)
                .containsExactly("a");
        assertThat(build(Batches.of("a", large, "c"), 11, 12))
                .extracting(Record::valueText)
                .containsExactly(null, "c");
    }
}
