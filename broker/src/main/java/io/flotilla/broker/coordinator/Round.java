package io.flotilla.broker.coordinator;

import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The records of one batch, and the answers that wait for its commit. */
final class Round {
    private final long timestamp;
    /** Null unless the records belong to a transaction. */
    private final TransactionalWrite producer;
    /** Null unless the batch is a marker, which has no other records. */
    private final TransactionMarker marker;

    private final List<MachineRecord> records = new ArrayList<>();
    private final List<Answer<?>> answers = new ArrayList<>();
    private int bytes = MachineHost.BATCH_HEADER_BYTES;

    /** @param timestamp of its records, in milliseconds since the epoch */
    Round(long timestamp, TransactionalWrite producer, TransactionMarker marker) {
        this.timestamp = timestamp;
        this.producer = producer;
        this.marker = marker;
    }

    long timestamp() {
        return timestamp;
    }

    void add(MachineRecord record) {
        records.add(record);
        bytes += record.maxSizeInBatch();
    }

    void add(Answer<?> answer) {
        answers.add(answer);
    }

    int recordCount() {
        return records.size();
    }

    /** A bound on the size of the batch so far. */
    int maxSize() {
        return bytes;
    }

    /** The batch, to be released by the caller. */
    ByteBuf batch(ByteBufAllocator allocator) {
        if (marker != null) {
            return marker.toBatch(allocator, timestamp);
        }
        try (RecordBatchBuilder builder = new RecordBatchBuilder(allocator)) {
            if (producer != null) {
                builder.producer(producer.producerId(), producer.producerEpoch(), 0)
                        .transactional();
            }
            for (MachineRecord record : records) {
                builder.append(timestamp, record.key(), record.value());
            }
            return builder.build();
        }
    }

    void committed() {
        answers.forEach(Answer::release);
    }

    void failed(Throwable cause) {
        answers.forEach(answer -> answer.fail(cause));
    }

    /** A response and who gets it. */
    record Answer<R>(CompletableFuture<R> to, R response) {
        void release() {
            to.complete(response);
        }

        void fail(Throwable cause) {
            to.completeExceptionally(cause);
        }
    }
}
