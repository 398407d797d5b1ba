package io.flotilla.broker.share.deadletter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
    void aLetterThatFitsOnlyWithoutItsHeadersIsRefused() {
        assertThatThrownBy(() -> build(withHeaders(List.of(RecordHeader.of("h", "x".repeat(MAX_BYTES)))), 10))
                .isInstanceOf(LetterRefusedException.class)
                .hasMessageContaining("max.message.bytes");
    }

    @Test
    void storedLettersDependOnTheChecksum() {
        Record record = new Record(
                0,
                7,
                null,
                Unpooled.wrappedBuffer(new byte[] {'a'}),
                List.of(RecordHeader.of("h", "x".repeat(MAX_BYTES))));
        assertThat(DeadLetterHeaders.checksum(record)).isEqualTo("98f05a2b");

        ByteBuf source = withHeaders(List.of(RecordHeader.of("h", "x")));
        String checksum = DeadLetterHeaders.checksum(
                Records.list(new RecordBatch().wrap(source, 0), 1 << 20).get(0));
        assertThat(build(source, 10).get(0).headers()).contains(RecordHeader.of(DeadLetterHeaders.CHECKSUM, checksum));
    }

    @Test
    void lettersCopyTheRecordsThatTheReadHasAndEndWithIt() {
        assertThat(build(Batches.compressed(Compression.GZIP, "a", "b", "c"), 5, 10, 12, 13))
                .extracting(Record::valueText)
                .containsExactly(null, "a", "c");
    }

    @Test
    void aRecordThatIsTooLargeForTheHeapIsRefused() {
        assertThatThrownBy(() -> build(Batches.compressed(Compression.GZIP, "x".repeat(2 << 20), "a"), 10, 11))
                .isInstanceOf(LetterRefusedException.class)
                .hasMessageContaining("add heap");
    }

    @Test
    void millionsOfHeadersCountAsHeap() {
        assertThatThrownBy(() -> build(withHeaders(Collections.nCopies(8_000_000, RecordHeader.of("h", ""))), 10))
                .hasMessageContaining("add heap");
    }

    @Test
    void aBatchEndsBeforeARecordThatDoesNotFit() {
        assertThat(build(Batches.of("a", "x".repeat(MAX_BYTES), "c"), 10, 11, 12))
                .extracting(Record::valueText)
                .containsExactly("a");
    }

    private static ByteBuf withHeaders(List<RecordHeader> headers) {
        try (RecordBatchBuilder source = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            return source.compression(Compression.GZIP)
                    .append(7, null, Unpooled.wrappedBuffer(new byte[] {'a'}), headers)
                    .build();
        }
    }
}
