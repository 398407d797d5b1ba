package io.flotilla.broker.share.deadletter;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.DeadLetterHeaders;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.RecordHeader;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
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
        try (DeadLetterBatch batch = new DeadLetterBatch(
                new DeadLetterBatch.Origin("g", "t", new UUID(1, 2), 0), letters, MAX_BYTES, false, 1)) {
            batch.addFrom(source, true, 1 << 20);
            ByteBuf built = batch.build();
            assertThat(built.readableBytes()).isLessThanOrEqualTo(MAX_BYTES);
            return Records.list(new RecordBatch().wrap(built, 0), 1 << 20);
        } finally {
            source.release();
        }
    }

    @Test
    void aCopyThatFitsOnlyWithoutItsHeadersKeepsItsValue() {
        try (RecordBatchBuilder source = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            source.append(
                    7,
                    null,
                    Unpooled.wrappedBuffer(new byte[] {'a'}),
                    List.of(RecordHeader.of("h", "x".repeat(MAX_BYTES))));
            Record letter = build(source.build(), 10).get(0);

            assertThat(letter.valueText()).isEqualTo("a");
            // Stored letters depend on this checksum.
            assertThat(letter.headers()).endsWith(RecordHeader.of(DeadLetterHeaders.CHECKSUM, "98f05a2b"));
        }
    }

    @Test
    void lettersCopyTheRecordsThatTheReadHasAndEndWithIt() {
        assertThat(build(Batches.compressed(Compression.GZIP, "a", "b", "c"), 5, 10, 12, 13))
                .extracting(Record::valueText)
                .containsExactly(null, "a", "c");
    }

    @Test
    void onlyTheLetterOfARecordThatIsTooLargeToCopyHasNoValue() {
        assertThat(build(Batches.compressed(Compression.GZIP, "x".repeat(2 << 20), "a"), 10, 11))
                .extracting(Record::valueText)
                .containsExactly(null, "a");
    }

    @Test
    void aCopyOmitsMillionsOfHeaders() {
        try (RecordBatchBuilder source = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            source.compression(Compression.GZIP)
                    .append(
                            7,
                            null,
                            Unpooled.wrappedBuffer(new byte[] {'a'}),
                            Collections.nCopies(8_000_000, RecordHeader.of("h", "")));
            Record letter = build(source.build(), 10).get(0);

            assertThat(letter.valueText()).isEqualTo("a");
            assertThat(letter.headers()).extracting(RecordHeader::key).endsWith(DeadLetterHeaders.CHECKSUM);
        }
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
