package io.flotilla.log.flush;

/** The order in which a disk that cannot keep up serves its writers. Each priority with work gets a part of every round. */
public enum Priority {
    /** Terms and votes. */
    VOTES,
    /** The cluster metadata and the coordinators' logs. */
    INTERNAL,
    /** Users' records. */
    RECORDS,
    /** Entries that no commit waits for, of replicas that are behind or moving. */
    CATCH_UP
}
