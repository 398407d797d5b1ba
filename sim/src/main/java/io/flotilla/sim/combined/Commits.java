package io.flotilla.sim.combined;

/** Which positions a consumer commits. */
enum Commits {
    /** As Java's consumer does. */
    ALL,
    /** Only those in partitions from which it has read, as librdkafka does. */
    READ,
    NEVER
}
