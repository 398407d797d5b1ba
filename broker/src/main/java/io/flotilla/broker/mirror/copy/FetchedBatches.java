package io.flotilla.broker.mirror.copy;

import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.wire.record.ConvertingCursor;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Checks one partition's batches of one fetch, and appends them. Batches with records and markers keep their bytes, unless their format is older than 2. All other offsets
 * become empty batches: gaps, and the headers and emptied markers that a source's compaction leaves.
 */
final class FetchedBatches {
    /** Each 2^31 offsets of a gap take a segment. */
    static final long MAX_GAP = 1L << 42;

    /** A slice keeps its whole response in memory, so batches that are a smaller part of that are copied. */
    private static final int MAX_PINNED_RATIO = 16;

    private final MirrorPartition partition;
    private final ReplicaView replica;
    private final CopyLog copy;
    private final ByteBuf records;
    private final long highWatermark;
    private final boolean slices;

    /** Then the copy holds nothing that a missing tombstone or marker could decide. */
    private final boolean wasEmpty;

    private final ConvertingCursor cursor;
    private long appendedBytes;
    private boolean ended;
    private @Nullable Trouble trouble;

    /** @param records stays the caller's */
    FetchedBatches(
            MirrorPartition partition, ByteBuf records, long highWatermark, long responseBytes, boolean wasEmpty) {
        this.partition = partition;
        this.replica = partition.replica();
        this.copy = partition.copy();
        this.records = records;
        this.highWatermark = highWatermark;
        this.slices = (long) records.readableBytes() * MAX_PINNED_RATIO >= responseBytes;
        this.wasEmpty = wasEmpty;
        this.cursor = new ConvertingCursor(records);
    }

    /** Appends the next batch. Returns false after the last one that can be taken; the next fetch gets the rest again. */
    boolean appendNext() {
        if (ended) {
            return false;
        }
        ended = !next() || !append(cursor.batch());
        return !ended;
    }

    private boolean next() {
        try {
            return cursor.next();
        } catch (InvalidBatchException e) {
            trouble = Trouble.corrupt(copy.position(), String.valueOf(e.getMessage()));
            return false;
        }
    }

    long appendedBytes() {
        return appendedBytes;
    }

    /** What was wrong with the last batch, or null. */
    @Nullable
    Trouble trouble() {
        return trouble;
    }

    private boolean append(RecordBatch batch) {
        long position = copy.position();
        long base = batch.baseOffset();
        long next = base + batch.lastOffsetDelta() + 1;
        String defect = defect(batch, position, next);
        if (defect != null) {
            trouble = Trouble.corrupt(position, defect);
            return false;
        }
        if (next <= position) {
            return true;
        }
        boolean kept = batch.isControl() ? isMarker(batch) : batch.recordCount() > 0;
        if (kept && base < replica.offsets().logEndOffset()) {
            // Batches keep their bounds in every replica and compaction, so this one has replaced what was copied.
            return stop(Trouble.diverged(base, position));
        }
        boolean compacted = !kept || base > position || batch.recordCount() != next - base;
        Trouble late = compacted && !wasEmpty ? partition.lateness() : null;
        if (late != null) {
            return stop(late);
        }
        if (!kept
                && batch.isControl()
                && replica.transactions().open().stream().anyMatch(open -> open.producerId() == batch.producerId())) {
            return stop(Trouble.markerLost(base));
        }
        if (!replica.mirror().hasCapacity()
                || !copy.holdFor(batch, compacted, highWatermark)
                || !copy.enterEpoch(batch.partitionLeaderEpoch(), partition.completeMs())
                || !replica.mirror().fillTo(kept ? base : next)
                || (kept && !replica.mirror().appendCopy(bytesOf(batch)))) {
            return false;
        }
        if (kept) {
            partition.lag().copied(batch.maxTimestamp());
        }
        appendedBytes += batch.sizeInBytes();
        return true;
    }

    /** The CRC does not cover the base offset. */
    private @Nullable String defect(RecordBatch batch, long position, long next) {
        if (!batch.isCrcValid()) {
            return "its CRC does not match";
        } else if (batch.baseOffset() < 0
                || batch.lastOffsetDelta() < 0
                || next < 0
                || batch.recordCount() < 0
                || batch.recordCount() > next - batch.baseOffset()
                || (batch.recordCount() > 0 && batch.lastOffsetDelta() == Integer.MAX_VALUE)) {
            return "its offsets contradict its record count";
        } else if (next > position && next > highWatermark) {
            return "it ends at offset " + next + ", beyond the source's high watermark " + highWatermark;
        } else if (batch.baseOffset() - replica.offsets().logEndOffset() > MAX_GAP) {
            return "it follows a gap of more than " + MAX_GAP + " offsets";
        }
        return null;
    }

    private static boolean isMarker(RecordBatch batch) {
        if (!batch.hasProducerId() || batch.recordCount() != 1 || batch.lastOffsetDelta() != 0) {
            return false;
        }
        try {
            TransactionMarker.parse(batch);
            return true;
        } catch (InvalidBatchException e) {
            return false;
        }
    }

    private ByteBuf bytesOf(RecordBatch batch) {
        ByteBuf converted = cursor.converted();
        if (converted != null) {
            return converted;
        }
        int size = batch.sizeInBytes();
        return slices
                ? records.retainedSlice(batch.position(), size)
                : replica.allocator().buffer(size, size).writeBytes(records, batch.position(), size);
    }

    private boolean stop(Trouble why) {
        trouble = why;
        partition.stop(why);
        return false;
    }
}
