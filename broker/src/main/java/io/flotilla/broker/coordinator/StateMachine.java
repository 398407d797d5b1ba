package io.flotilla.broker.coordinator;

import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.TransactionMarker;

/**
 * State that is rebuilt by replaying a partition's records. Lives on the partition's loop and needs no locks. A machine is
 * made anew each time its broker begins to lead the partition and is thrown away when it stops, so it may apply its own
 * records before they are committed: what was not committed disappears with it.
 */
public interface StateMachine {
    /** Applies one record: at loading, and right after a command produced it. Must not fail on any record it can meet. */
    void replay(Record record);

    /** Applies a record of a producer's open transaction; a later {@link #replayMarker} decides whether it counts. */
    default void replayPending(long producerId, Record record) {}

    /** Ends a producer's transaction. There may be no pending records: markers repeat, and compaction resolves transactions. */
    default void replayMarker(TransactionMarker marker) {}

    /** While the machine loads, does a short part of the work that {@link #replay} has put off. Returns whether more remains. */
    default boolean continueReplay() {
        return false;
    }

    /**
     * Whether responses without records wait until a quorum confirms the leadership. Return true if a stale answer, a refusal included,
     * would harm the caller.
     */
    default boolean confirmsResponses() {
        return false;
    }

    /**
     * Checks, before {@link #loaded}, that the replayed records were enough to build the state.
     *
     * @param endOffset the offset after the last record that the log has or had
     * @throws IllegalStateException if they were not; another broker then takes the lead
     */
    default void checkComplete(long endOffset) {}

    /** The account that counts the state, or null if none does. Counted state waits while it does not fit the heap. */
    default HeapAccount heapAccount() {
        return null;
    }

    /** Everything that was in the log when this leadership began is replayed; commands follow. Time for the first timers. */
    default void loaded() {}

    /** The machine has ended, loaded or not, and must stop the work that it started outside the runtime. */
    default void unloaded() {}
}
