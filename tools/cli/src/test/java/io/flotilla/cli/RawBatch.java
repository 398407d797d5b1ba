package io.flotilla.cli;

import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Writes a batch with a producer epoch but no producer id, as brokers do with dead letters. */
@NullMarked
final class RawBatch {
    private RawBatch() {}

    /** Writes one record without key and value to partition 0, and returns the broker's answer. */
    static ErrorCode write(KafkaClient client, String topic, short epoch, List<RecordHeader> headers) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            ByteBuf batch = builder.producer(RecordBatch.NO_PRODUCER_ID, epoch, RecordBatch.NO_SEQUENCE)
                    .append(System.currentTimeMillis(), null, null, headers)
                    .build();
            ProduceRequest request = ProduceRequest.builder()
                    .acks((short) -1)
                    .timeoutMs(client.timeoutMs())
                    .topicData(List.of(new ProduceRequest.Topic(
                            topic,
                            client.topic(topic, false).topicId(),
                            List.of(new ProduceRequest.Partition(0, batch)))))
                    .build();
            try {
                return ErrorCode.of(client.call(request)
                        .responses()
                        .getFirst()
                        .partitionResponses()
                        .getFirst()
                        .errorCode());
            } finally {
                batch.release();
            }
        }
    }
}
