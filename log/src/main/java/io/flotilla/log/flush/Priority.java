package io.flotilla.log.flush;

/** The order in which a disk that cannot keep up serves its writers. Each priority with work gets a part of every round. */
public enum Priority {
    /** Terms and votes. */
    VOTES,
    /** The cluster metadata and the coordinators' logs. */
    INTERNAL,
    /** Logs that must sync their segments, so that the redo journal can reuse a file. */
    CHECKPOINT,
    /** Users' records. */
    RECORDS,
    /** Entries that no commit waits for, of replicas that are behind or moving. */
    CATCH_UP
}
