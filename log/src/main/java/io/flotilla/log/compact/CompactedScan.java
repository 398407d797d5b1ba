package io.flotilla.log.compact;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.segment.BatchFileScan;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.Places;
import io.flotilla.log.segment.Segment;
import io.flotilla.log.snapshot.SegmentState;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.RecordBatch;
import java.io.IOException;

/**
 * Reads a segment file that is not the one that a snapshot lists, and tells whether it is what compaction made of it and
 * perhaps of those after it: batches and Raft entries in their places and terms, without a gap, up to exactly where a listed
 * segment begins. Nothing else than compaction leaves that. Blocking; used once.
 */
public final class CompactedScan {
    private final LogState state;
    private final Places places;
    private final SegmentState first;
    private final long size;
    private final boolean whole;
    private boolean hasRecords;
    private long maxTimestamp = RecordBatch.NO_TIMESTAMP;
    private long maxTimestampOffset;
    private long lastRemovedAbort = -1;

    public CompactedScan(FileHandle file, Segment segment, LogState state) throws IOException {
        this(file, segment, state, file.size());
    }

    private CompactedScan(FileHandle file, Segment segment, LogState state, long size) throws IOException {
        this.state = state;
        this.first = segment.state();
        this.size = size;
        this.places = new Places(
                first.baseIndex(), first.baseOffset(), state.termStarts().list());
        this.maxTimestampOffset = first.baseOffset();
        this.whole = new BatchFileScan(file, 0, size).run(this::take) == null;
    }

    /** Why the part of the last segment that a snapshot stands for is not what it was then, or null. */
    public static String objection(FileHandle file, Segment segment, LogState state) throws IOException {
        CompactedScan scan = new CompactedScan(file, segment, state, segment.size());
        boolean same =
                scan.whole && scan.places.index() == state.lastIndex() + 1 && scan.places.offset() == state.endOffset();
        return same ? null : "is not what it was when the snapshot was written";
    }

    private String take(RecordBatch batch) {
        boolean sameKind = batch.isRaftEntry() == state.raftEntries().contains(places.index());
        String misplaced = sameKind ? places.problemOf(batch) : "does not belong here";
        if (misplaced != null) {
            return misplaced;
        }
        places.pass(batch);
        if (EmptyBatch.is(batch)) {
            long abort = state.transactions().aborted().recent().lastMarkerBelow(batch.nextOffset());
            lastRemovedAbort = abort >= batch.baseOffset() ? abort : lastRemovedAbort;
        }
        hasRecords |= !batch.isRaftEntry() && batch.recordCount() > 0;
        if (!batch.isRaftEntry() && batch.latestTimestamp() > maxTimestamp) {
            maxTimestamp = batch.latestTimestamp();
            maxTimestampOffset = batch.lastOffset();
        }
        return null;
    }

    /** Offset of the last abort marker that the snapshot lists and compaction has removed since, or -1. */
    public long lastRemovedAbort() {
        return lastRemovedAbort;
    }

    /** Whether it is. */
    public boolean isGood() {
        return whole && segments() > 0;
    }

    /** How many of the listed segments it stands for; 0 if it does not end where one ends that is closed. */
    public int segments() {
        int from = state.segments().startingAt(first.baseOffset());
        int next = state.segments().startingAt(places.offset());
        return next > from && state.segments().get(next).baseIndex() == places.index() ? next - from : 0;
    }

    /** The segment that it is. */
    public SegmentState state() {
        return new SegmentState(
                first.baseOffset(),
                first.baseIndex(),
                size,
                hasRecords ? maxTimestamp : CompactedFile.LONG_AGO,
                maxTimestampOffset);
    }
}
