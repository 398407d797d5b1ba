package io.flotilla.wire.record;

import static io.flotilla.wire.record.RecordFixtures.NOW;
import static io.flotilla.wire.record.RecordFixtures.producerBatch;
import static io.flotilla.wire.record.RecordFixtures.resealed;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The validator opens every compressed batch, whatever the topic's settings and the header say. */
@ParameterizedClass
@EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
class CompressedValidationTest {
    private static final long HOUR_MS = 3_600_000;
    private static final BatchLimits DEFAULTS =
            new BatchLimits(8 << 20, false, Long.MAX_VALUE, HOUR_MS, 8 << 20, Integer.MAX_VALUE);

    private final BatchValidator validator = new BatchValidator();
    private final Compression codec;

    CompressedValidationTest(Compression codec) {
        this.codec = codec;
    }

    /** Compresses an uncompressed batch as it is, right or wrong. */
    private ByteBuf compressed(ByteBuf plain) {
        ByteBuf batch = Unpooled.buffer().writeBytes(plain, 0, RecordBatch.HEADER_BYTES);
        codec.compress(plain.slice().skipBytes(RecordBatch.HEADER_BYTES), batch);
        return sealed(batch.setShort(RecordBatch.ATTRIBUTES, codec.id()));
    }

    private static ByteBuf sealed(ByteBuf batch) {
        return resealed(batch.setInt(RecordBatch.BATCH_LENGTH, batch.readableBytes() - RecordBatch.SIZE_PREFIX_BYTES));
    }

    private static ByteBuf plain(int valueBytes, long... timestamps) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(RecordFixtures.countingAllocator())) {
            for (long timestamp : timestamps) {
                builder.append(timestamp, null, new byte[valueBytes]);
            }
            return Unpooled.buffer().writeBytes(RecordFixtures.unowned(builder.build()));
        }
    }

    private void assertRejected(ByteBuf batch, BatchFault... faults) {
        assertThat(validator.validate(batch, DEFAULTS, NOW))
                .isInstanceOfSatisfying(
                        BatchCheck.Rejected.class,
                        rejected -> assertThat(rejected.fault()).isIn(List.of(faults)));
    }

    @Test
    void acceptsRecordsOfAllSizesFromKafkasClient() {
        List<SimpleRecord> records = RecordFixtures.someRecords(5, 400);
        MemoryRecords sent = MemoryRecords.withRecords(
                org.apache.kafka.common.compress.Compression.of(codec.name().toLowerCase(Locale.ROOT))
                        .build(),
                records.toArray(SimpleRecord[]::new));

        assertThat(validator.validate(Unpooled.wrappedBuffer(sent.buffer()), BatchLimits.ofSize(8 << 20, 8 << 20), NOW))
                .isEqualTo(BatchCheck.VALID);
        assertThat(validator.isMisnumbered()).isFalse();
        assertThat(validator.maxTimestamp())
                .isEqualTo(records.stream()
                        .mapToLong(SimpleRecord::timestamp)
                        .max()
                        .orElseThrow());
    }

    @Test
    void limitsEachCompressedRecordAsKafkaDoes() {
        int body = 1_007; // Attributes, two deltas, two lengths, the value and the header count.
        BatchLimits limits = new BatchLimits(8 << 20, false, Long.MAX_VALUE, HOUR_MS, 8 << 20, body);

        assertThat(validator.validate(compressed(plain(1_000, NOW, NOW, NOW)), limits, NOW))
                .isEqualTo(BatchCheck.VALID);
        assertThat(validator.validate(compressed(plain(1_001, NOW)), limits, NOW))
                .isInstanceOfSatisfying(BatchCheck.Rejected.class, rejected -> {
                    assertThat(rejected.fault()).isEqualTo(BatchFault.MALFORMED_RECORDS);
                    assertThat(rejected.reason()).contains("max.decompressed.message.bytes is 1007");
                });
        assertThat(validator.validate(plain(1_001, NOW), limits, NOW)).isEqualTo(BatchCheck.VALID);
    }

    @Test
    void rejectsDataThatDoesNotDecompress() {
        ByteBuf batch = compressed(plain(500, NOW, NOW));
        assertRejected(resealed(batch.copy().setLong(RecordBatch.HEADER_BYTES, -1)), BatchFault.DECOMPRESSION_FAILED);
        for (int length = RecordBatch.HEADER_BYTES; length < batch.readableBytes(); length++) {
            assertRejected(
                    sealed(batch.copy(0, length)), BatchFault.DECOMPRESSION_FAILED, BatchFault.MALFORMED_RECORDS);
        }
    }

    @Test
    void rejectsAWrongRecordCount() {
        for (int count : new int[] {1, 2, 4, Integer.MAX_VALUE}) {
            ByteBuf plain = plain(500, NOW, NOW, NOW)
                    .setInt(RecordBatch.RECORD_COUNT, count)
                    .setInt(RecordBatch.LAST_OFFSET_DELTA, count - 1);
            assertRejected(compressed(plain), BatchFault.MALFORMED_RECORDS);
        }
    }

    @Test
    void rejectsRecordsThatAreCutOffOrFollowedByMore() {
        ByteBuf plain = producerBatch(Compression.NONE, 4);
        for (int length = RecordBatch.HEADER_BYTES + 1; length < plain.readableBytes(); length++) {
            assertRejected(compressed(plain.copy(0, length)), BatchFault.MALFORMED_RECORDS);
        }
        assertRejected(compressed(plain(10, NOW).writeByte(0)), BatchFault.MALFORMED_RECORDS);
    }

    @Test
    void findsTimestampsThatTheHeaderHides() {
        assertRejected(
                compressed(plain(10, NOW, NOW + HOUR_MS + 1).setLong(RecordBatch.MAX_TIMESTAMP, NOW)),
                BatchFault.INVALID_TIMESTAMP);

        ByteBuf allowed = compressed(plain(10, NOW, NOW + HOUR_MS).setLong(RecordBatch.MAX_TIMESTAMP, NOW));
        assertThat(validator.validate(allowed, DEFAULTS, NOW)).isEqualTo(BatchCheck.VALID);
        assertThat(validator.maxTimestamp()).isEqualTo(NOW + HOUR_MS);
    }

    @Test
    void streamsUpToTheLimitAndNoFurther() {
        ByteBuf plain = plain(4 << 20, NOW);
        int size = plain.readableBytes() - RecordBatch.HEADER_BYTES;
        ByteBuf batch = compressed(plain);

        assertThat(validator.validate(batch, BatchLimits.ofSize(1 << 20, size), NOW))
                .isEqualTo(BatchCheck.VALID);
        assertThat(validator.validate(batch, BatchLimits.ofSize(1 << 20, size - 1), NOW))
                .isInstanceOfSatisfying(
                        BatchCheck.Rejected.class,
                        rejected -> assertThat(rejected.fault()).isEqualTo(BatchFault.DECOMPRESSED_TOO_LARGE));
    }

    @Test
    void misnumberedRecordsAreAcceptedAndRenumbered() {
        ByteBuf plain = plain(10, NOW);
        ByteBuf record = plain.copy().skipBytes(RecordBatch.HEADER_BYTES);
        plain.writeBytes(record).setInt(RecordBatch.RECORD_COUNT, 2).setInt(RecordBatch.LAST_OFFSET_DELTA, 1);
        ByteBuf batch = compressed(plain);

        assertThat(validator.validate(batch, DEFAULTS, NOW)).isEqualTo(BatchCheck.VALID);
        assertThat(validator.isMisnumbered()).isTrue();
        ByteBuf stored = Recompression.recompress(
                RecordFixtures.countingAllocator(),
                new RecordBatch().wrap(batch, 0),
                codec,
                codec.defaultLevel(),
                1 << 20,
                Integer.MAX_VALUE);
        assertThat(Records.list(new RecordBatch().wrap(stored, 0), 1 << 20))
                .extracting(read -> read.offset())
                .containsExactly(0L, 1L);
    }
}
