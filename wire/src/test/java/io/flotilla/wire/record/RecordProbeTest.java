package io.flotilla.wire.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RecordProbeTest {
    private static final BatchLimits LIMITS = BatchLimits.ofSize(8 << 20, 8 << 20);

    private record Seen(RecordProbe.Field field, int length, ByteBuffer start) {}

    private static final class Collector implements RecordProbe {
        final List<Object> seen = new ArrayList<>();
        private final int maxBytes;

        Collector(int maxBytes) {
            this.maxBytes = maxBytes;
        }

        @Override
        public byte[] target(Field field, int length) {
            byte[] target = new byte[Math.max(0, Math.min(length, maxBytes))];
            seen.add(new Seen(field, length, ByteBuffer.wrap(target)));
            return target;
        }

        @Override
        public void endRecord(int index) {
            seen.add(index);
        }

        void expect(Field field, ByteBuffer bytes) {
            byte[] target = target(field, bytes == null ? -1 : bytes.remaining());
            if (bytes != null) {
                bytes.duplicate().get(target);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void aProbeSeesTheStartOfEveryField(Compression compression) {
        List<SimpleRecord> records = RecordFixtures.someRecords(compression.id(), 100);
        ByteBuf batch = batch(compression, records);
        BatchValidator validator = new BatchValidator();
        for (int maxBytes : new int[] {0, 17, Integer.MAX_VALUE}) {
            Collector probe = new Collector(maxBytes);
            assertThat(validator.validate(batch, LIMITS, 0, probe)).isEqualTo(BatchCheck.VALID);
            assertThat(validator.validate(batch, LIMITS, 0)).isEqualTo(BatchCheck.VALID);
            assertThat(probe.seen).isEqualTo(expected(records, maxBytes));
        }
    }

    private static List<Object> expected(List<SimpleRecord> records, int maxBytes) {
        Collector expected = new Collector(maxBytes);
        for (int index = 0; index < records.size(); index++) {
            expected.expect(RecordProbe.Field.KEY, records.get(index).key());
            expected.expect(RecordProbe.Field.VALUE, records.get(index).value());
            for (Header header : records.get(index).headers()) {
                expected.expect(
                        RecordProbe.Field.HEADER_NAME,
                        ByteBuffer.wrap(header.key().getBytes(UTF_8)));
                expected.expect(
                        RecordProbe.Field.HEADER_VALUE,
                        header.value() == null ? null : ByteBuffer.wrap(header.value()));
            }
            expected.endRecord(index);
        }
        return expected.seen;
    }

    private static ByteBuf batch(Compression compression, List<SimpleRecord> records) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(RecordFixtures.countingAllocator())) {
            builder.compression(compression);
            for (SimpleRecord record : records) {
                builder.append(
                        record.timestamp(),
                        RecordFixtures.wrap(record.key()),
                        RecordFixtures.wrap(record.value()),
                        RecordFixtures.ourHeaders(record));
            }
            return RecordFixtures.unowned(builder.build());
        }
    }
}
