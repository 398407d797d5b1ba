package io.flotilla.broker.coordinator;

import io.flotilla.wire.record.Record;

/**
 * State that is rebuilt by replaying a partition's records. Lives on the partition's loop and needs no locks. A machine is
 * made anew each time its broker begins to lead the partition and is thrown away when it stops, so it may apply its own
 * records before they are committed: what was not committed disappears with it.
 */
public interface StateMachine {
    /** Applies one record: at loading, and right after a command produced it. Must not fail on any record it can meet. */
    void replay(Record record);

    /**
     * Checks, before {@link #loaded}, that the replayed records were enough to build the state.
     *
     * @param endOffset the offset after the last record that the log has or had
     * @throws IllegalStateException if they were not; another broker then takes the lead
     */
    default void checkComplete(long endOffset) {}

    /** Everything that was in the log when this leadership began is replayed; commands follow. Time for the first timers. */
    default void loaded() {}
}
