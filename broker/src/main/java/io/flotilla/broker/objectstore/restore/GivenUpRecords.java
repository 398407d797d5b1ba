package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.format.ObjectScan;
import io.flotilla.log.remote.format.Piece;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.TransactionMarker;
import io.flotilla.wire.text.Amounts;
import io.netty.buffer.Unpooled;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * How many saved records a partition gives up to end at a cut. Markers, aborted records and what compaction has removed do not count.
 *
 * @param estimated whether the count extrapolates from the first of them
 */
@NullMarked
record GivenUpRecords(long count, boolean estimated) {
    static final GivenUpRecords NONE = new GivenUpRecords(0, false);

    // A day of records can follow the cut, in each of thousands of partitions.
    private static final int MAX_REQUESTS = 16;
    private static final long MAX_BYTES = 1 << 20;

    /**
     * Reads the records after the cut. Blocks.
     *
     * @param newest all that the store has of the partition
     * @param stableOffset no transaction that is open at {@code endOffset} begins below it
     * @param endOffset where the restored partition ends
     */
    static GivenUpRecords read(ObjectStore store, RestorePoint newest, long stableOffset, long endOffset)
            throws ObjectStoreException {
        if (newest.endOffset() <= endOffset) {
            return NONE;
        }
        long from = Math.max(newest.startOffset(), Math.min(stableOffset, endOffset));
        Tally tally = new Tally(endOffset);
        ObjectScan scan = newest.scan(store, from, Runnable::run).skippingArchived();
        long bytes = 0;
        for (int requests = 0; requests < MAX_REQUESTS && bytes < MAX_BYTES; requests++) {
            Piece piece = scan.next(1);
            if (piece == null) {
                break;
            }
            if (piece.between(from, newest.endOffset()) instanceof Piece.Batches batches) {
                bytes += batches.bytes().remaining();
                tally.add(batches);
            }
        }
        return tally.extendTo(newest.endOffset() - Math.max(endOffset, newest.startOffset()));
    }

    /** Such as {@code about 1,200 records}. */
    String text() {
        return (estimated ? "about " : "") + Amounts.count(count, "record");
    }

    private static final class Tally {
        private final long endOffset;
        /** By producer: the records below the end whose transaction has no marker there. */
        private final Map<Long, Long> open = new HashMap<>();

        private long records;
        private long offsets;

        Tally(long endOffset) {
            this.endOffset = endOffset;
        }

        void add(Piece.Batches piece) {
            BatchCursor cursor = new BatchCursor().wrap(Unpooled.wrappedBuffer(piece.bytes()));
            while (cursor.next() == BatchCursor.Step.BATCH) {
                RecordBatch batch = cursor.batch();
                boolean isAborted =
                        batch.isTransactional() && piece.abortOffset(batch).isPresent();
                long count = batch.isControl() || isAborted ? 0 : batch.recordCount();
                if (batch.nextOffset() > endOffset) {
                    records += count;
                    offsets += batch.nextOffset() - Math.max(endOffset, batch.baseOffset());
                } else if (TransactionMarker.is(batch)) {
                    open.remove(batch.producerId());
                } else if (batch.isTransactional()) {
                    open.merge(batch.producerId(), count, Long::sum);
                }
            }
        }

        GivenUpRecords extendTo(long allOffsets) {
            long unfinished = open.values().stream().mapToLong(Long::longValue).sum();
            if (offsets >= allOffsets) {
                return new GivenUpRecords(unfinished + records, false);
            }
            double recordsPerOffset = offsets == 0 ? 1 : (double) records / offsets;
            return new GivenUpRecords(unfinished + Math.round(recordsPerOffset * allOffsets), true);
        }
    }
}
