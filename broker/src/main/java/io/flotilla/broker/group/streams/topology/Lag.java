package io.flotilla.broker.group.streams.topology;

/** How far a member's copy of a task's state is behind the task's changelogs. */
public enum Lag {
    /** The member could run the task after a short restoration. It needs no state for that if the changelogs are short. */
    ACCEPTABLE,
    /** The member reports that it is restoring the state, and far from the end. */
    HIGH,
    /** Nothing shows yet that the member has caught up. */
    UNKNOWN,
    /** Waiting would not help: the member's client reports no offsets, or its warm-up has stalled. */
    UNREPORTED;

    /** The lag of every member in every task. */
    public interface Table {
        Lag of(String memberId, TaskId task);
    }

    /** Returns whether a task should move to the member without further warm-up. */
    public boolean endsWarmup() {
        return this == ACCEPTABLE || this == UNREPORTED;
    }
}
