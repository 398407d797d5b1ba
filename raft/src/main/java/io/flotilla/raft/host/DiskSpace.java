package io.flotilla.raft.host;

/** How much of its reserve a replica's disk has left. Brokers exchange the ordinals, so the order must stay. */
public enum DiskSpace {
    /** All of it. */
    ENOUGH,
    /** At least half. */
    SHORT,
    /** Less than half. */
    CRITICAL
}
