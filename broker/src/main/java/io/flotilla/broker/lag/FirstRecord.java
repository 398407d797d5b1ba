package io.flotilla.broker.lag;

import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;

/**
 * The first batch of records from an offset on. Markers and empty batches do not count: a consumer that has read every record still stands
 * before the last transaction's marker.
 *
 * @param offset no record lies between the start of the search and it
 * @param timestamp the batch's largest, or {@link RecordBatch#NO_TIMESTAMP} if the search found none
 */
record FirstRecord(long offset, long timestamp) {
    /** Covers the markers of dozens of transactions. */
    private static final int READ_BYTES = 4 << 10;

    /** A read ends at a segment's end and before a large batch, so markers may be all that it returns. */
    private static final int MAX_READS = 4;

    /** Searches the committed records, tiered ones included. Call it on the replica's loop. */
    static CompletableFuture<FirstRecord> from(ReplicaView replica, long offset) {
        return search(replica, offset, MAX_READS);
    }

    private static CompletableFuture<FirstRecord> search(ReplicaView replica, long offset, int readsLeft) {
        long start = Math.max(offset, replica.logStartOffset());
        if (readsLeft == 0 || start >= replica.highWatermark()) {
            return CompletableFuture.completedFuture(new FirstRecord(start, RecordBatch.NO_TIMESTAMP));
        }
        return replica.readCommitted(start, READ_BYTES).thenCompose(batches -> {
            try {
                return searchIn(batches, replica, start, readsLeft);
            } finally {
                batches.release();
            }
        });
    }

    private static CompletableFuture<FirstRecord> searchIn(
            ByteBuf batches, ReplicaView replica, long start, int readsLeft) {
        long next = start;
        BatchCursor cursor = new BatchCursor().wrap(batches);
        while (cursor.next() == BatchCursor.Step.BATCH) {
            RecordBatch batch = cursor.batch();
            if (!batch.isControl() && batch.recordCount() > 0) {
                return CompletableFuture.completedFuture(
                        new FirstRecord(Math.max(next, batch.baseOffset()), batch.maxTimestamp()));
            }
            next = Math.max(next, batch.nextOffset());
        }
        return search(replica, next, readsLeft - 1);
    }
}
