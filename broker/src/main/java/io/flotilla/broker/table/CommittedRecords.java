package io.flotilla.broker.table;

import io.flotilla.wire.fetched.AbortedBatches;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.BatchFault;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * What a {@code read_committed} consumer gets from {@code startOffset} up to {@code nextOffset}. It may be nothing even if they differ,
 * because of markers, aborts and compaction.
 *
 * @param startOffset above the requested offset if the log starts later
 * @param skippedOffsets how many offsets the log deleted although the table needed them
 * @param fetched whole batches on the heap, which need no release
 * @param maxBatchBytes the limit for decompressing one batch
 */
public record CommittedRecords(
        long startOffset, long nextOffset, long skippedOffsets, FetchResponse.Partition fetched, int maxBatchBytes) {
    public long logStartOffset() {
        return fetched.logStartOffset();
    }

    public long lastStableOffset() {
        return fetched.lastStableOffset();
    }

    /**
     * Visits the records in order; their buffers are valid only during the visit. Decompresses, so it must not run on an event loop.
     *
     * @throws InvalidBatchException if a batch cannot be read
     */
    public void forEach(Consumer<Record> visitor) {
        forEach(visitor, batch -> {});
    }

    /** Also visits the markers and aborted batches, which a consumer skips. */
    public void forEach(Consumer<Record> visitor, Consumer<RecordBatch> hidden) {
        AbortedBatches aborted = new AbortedBatches(fetched);
        BatchCursor cursor = new BatchCursor().wrap(Objects.requireNonNull(fetched.records()));
        while (cursor.next() == BatchCursor.Step.BATCH) {
            RecordBatch batch = cursor.batch();
            if (!batch.isCrcValid()) {
                throw new InvalidBatchException(
                        BatchFault.CRC_MISMATCH, "the batch at offset " + batch.baseOffset() + " fails its CRC");
            }
            if (aborted.hides(batch)) {
                hidden.accept(batch);
            } else if (batch.recordCount() > 0) {
                Records.forEach(batch, maxBatchBytes, record -> {
                    if (record.offset() >= startOffset) {
                        visitor.accept(record);
                    }
                });
            }
        }
    }
}
