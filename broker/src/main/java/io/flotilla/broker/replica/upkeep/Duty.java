package io.flotilla.broker.replica.upkeep;

/** Background work that concerns only some replicas. Each replica enlists itself, so that the worker need not search all. */
public enum Duty {
    /** The topic is compacted, and the log has closed segments. */
    COMPACTION,
    /** The object store may hold objects of the partition. */
    TIERING,
    /** A transaction holds the last stable offset back. */
    TRANSACTIONS
}
