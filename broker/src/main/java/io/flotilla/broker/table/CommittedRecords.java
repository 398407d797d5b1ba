package io.flotilla.broker.table;

import io.flotilla.wire.fetched.AbortedBatches;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.BatchFault;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordReader;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongBinaryOperator;

/**
 * What a {@code read_committed} consumer gets from {@code startOffset} up to {@code nextOffset}. It may be nothing even if they differ,
 * because of markers, aborts and compaction.
 *
 * @param startOffset above the requested offset if the log starts later
 * @param deletedOffsets how many offsets before the start the log deleted although the table needed them
 * @param leaderEpoch of the reading leader; no record so far has a higher one
 * @param fetched whole batches on the heap, which need no release
 */
public record CommittedRecords(
        long startOffset,
        long nextOffset,
        long deletedOffsets,
        Compacted compacted,
        int leaderEpoch,
        FetchResponse.Partition fetched) {
    /** The offsets that compaction reached before the table did; none unless {@code from < to}. */
    public record Compacted(long from, long to) {}

    /** How many offsets the table needed and the log no longer has, below an end of at most {@code nextOffset}. May decompress. */
    public long skippedBelow(long end) {
        long to = Math.min(end, compacted.to());
        if (to <= compacted.from()) {
            return deletedOffsets;
        }
        LongBinaryOperator overlap =
                (first, next) -> Math.max(0, Math.min(next, to) - Math.max(first, compacted.from()));
        LongAdder kept = new LongAdder();
        forEach(
                record -> kept.add(overlap.applyAsLong(record.offset(), record.offset() + 1)),
                batch -> kept.add(overlap.applyAsLong(batch.baseOffset(), batch.nextOffset())));
        return deletedOffsets + to - compacted.from() - kept.sum();
    }

    public long logStartOffset() {
        return fetched.logStartOffset();
    }

    public long lastStableOffset() {
        return fetched.lastStableOffset();
    }

    /**
     * Visits the records in order; the visitor may read their fields. Decompresses, so it must not run on an event loop.
     *
     * @throws InvalidBatchException if a batch cannot be read
     */
    public void forEach(Consumer<RecordReader> visitor) {
        forEach(visitor, batch -> {});
    }

    /** Also visits the markers and aborted batches, which a consumer skips. */
    public void forEach(Consumer<RecordReader> visitor, Consumer<RecordBatch> hidden) {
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
                try (RecordReader record = new RecordReader(batch)) {
                    while (record.next()) {
                        if (record.offset() >= startOffset) {
                            visitor.accept(record);
                        }
                    }
                }
            }
        }
    }
}
