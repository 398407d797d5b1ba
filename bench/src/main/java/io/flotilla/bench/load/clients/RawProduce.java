package io.flotilla.bench.load.clients;

import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Produce requests to one partition as bytes, for loads that must cost far less CPU than a Kafka client. */
@NullMarked
record RawProduce(String topic) {
    private static final short VERSION = 9;
    private static final short ACKS_ALL = -1;
    private static final int RECORD_BYTES = 1024;
    private static final int TIMEOUT_MS = 30_000;

    /** Returns a request with {@code acks=all} and records of 1 KB, behind its length. It can be sent any number of times. */
    ByteBuffer request(int partition, int records) {
        try (RecordBatchBuilder batch = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            for (int i = 0; i < records; i++) {
                batch.append(System.currentTimeMillis(), null, new byte[RECORD_BYTES]);
            }
            ProduceRequest request = ProduceRequest.builder()
                    .acks(ACKS_ALL)
                    .timeoutMs(TIMEOUT_MS)
                    .topicData(List.of(ProduceRequest.Topic.builder()
                            .name(topic)
                            .partitionData(List.of(ProduceRequest.Partition.builder()
                                    .index(partition)
                                    .records(batch.build())
                                    .build()))
                            .build()))
                    .build();
            ByteBuf frame = FrameEncoder.request(UnpooledByteBufAllocator.DEFAULT, request, VERSION, 1, "bench");
            ByteBuffer bytes = ByteBuffer.allocateDirect(Integer.BYTES + frame.readableBytes());
            bytes.putInt(frame.readableBytes()).put(frame.nioBuffer()).flip();
            frame.release();
            return bytes;
        }
    }

    /** Where a response without its length has the error code: after correlation id, tags, topic count, name, partition count and index. */
    int errorPosition() {
        return 4 + 1 + 1 + (1 + topic.length()) + 1 + 4;
    }
}
