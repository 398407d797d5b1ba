package io.flotilla.log;

import io.flotilla.log.index.EpochEnd;
import org.jspecify.annotations.NullMarked;

/** Looks up where a log and its leader epochs start and end. Call it on the log's loop. No method blocks or changes anything. */
@NullMarked
public interface LogOffsets {
    /** Offset of the first record users may read. */
    long logStartOffset();

    /** Offset of the first record that users may read from this replica's disk. Those before it are in the object store. */
    long localStartOffset();

    /**
     * The offset below which every transaction is decided, by this replica's own commit point. It never exceeds the high watermark, and
     * a transaction whose first records were deleted holds it at the log start.
     */
    long lastStableOffset();

    /** Offset the next record will get. Below the log start offset while a follower catches up after a snapshot. */
    long logEndOffset();

    /** The offset below which this replica has compacted its log; 0 if it never did. */
    long cleanedOffset();

    /** Index of the first entry present. */
    long firstIndex();

    /**
     * The log end offset if the log ended at this index: makes a high watermark of a commit index.
     *
     * @param index {@code firstIndex() - 1} or later
     */
    long offsetAfter(long index);

    /** Where a leader epoch ends in this log (KIP-101, KIP-279). */
    EpochEnd endOffsetForEpoch(int epoch);

    /** The leader epoch of the record at an offset, which must be in the log. */
    int epochAt(long offset);
}
