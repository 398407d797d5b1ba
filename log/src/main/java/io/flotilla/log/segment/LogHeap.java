package io.flotilla.log.segment;

import org.jspecify.annotations.NullMarked;

/** Estimates the heap that grows with a log's history. The test of an aged broker checks only the sum of these estimates. */
@NullMarked
public final class LogHeap {
    private static final int SEGMENT_BYTES = 84;
    private static final int REMOTE_OBJECT_BYTES = 76;
    private static final int ABORTED_TRANSACTION_BYTES = 40;

    // These include the copy that the log's Raft group keeps.
    private static final int TERM_BYTES = 38;
    private static final int CONFIGURATION_BYTES = 400;

    private LogHeap() {}

    /** Leaves out producers and cached batches. Takes constant time. */
    public static long bytes(LogState state) {
        return state.active().index().heapBytes()
                + state.raftEntries().heapBytes()
                + (long) state.segments().size() * SEGMENT_BYTES
                + (long) state.termStarts().list().size() * TERM_BYTES
                + (long) state.configurations().size() * CONFIGURATION_BYTES
                + (long) state.manifest().committed().objects().size() * REMOTE_OBJECT_BYTES
                + (long) state.transactions().aborted().recent().size() * ABORTED_TRANSACTION_BYTES;
    }
}
