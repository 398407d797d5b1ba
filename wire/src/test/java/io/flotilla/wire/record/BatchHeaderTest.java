package io.flotilla.wire.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BatchHeaderTest {
    private static final int HEADERS = 1_000;

    @Test
    void anyBytesDecodeAsTheViewReadsThem() {
        Random random = new Random(1);
        int raftEntries = 0;
        for (int i = 0; i < HEADERS; i++) {
            int index = random.nextInt(10);
            ByteBuffer bytes = ByteBuffer.allocate(index + RecordBatch.HEADER_BYTES);
            random.nextBytes(bytes.array());
            if (random.nextBoolean()) {
                bytes.putLong(index + RecordBatch.PRODUCER_ID, RecordBatch.NO_PRODUCER_ID);
            }
            RecordBatch view = new RecordBatch().wrap(Unpooled.wrappedBuffer(bytes), index);

            BatchHeader header = BatchHeader.read(bytes, index);

            assertThat(header).isEqualTo(BatchHeader.of(view));
            assertThat(header.nextOffset()).isEqualTo(view.nextOffset());
            raftEntries += header.isRaftEntry() ? 1 : 0;
        }
        assertThat(raftEntries).isBetween(1, HEADERS - 1);
    }
}
