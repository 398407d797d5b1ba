package io.flotilla.sim.combined;

/** What a partition was when its readers subscribed to its topic. */
enum PartitionKind {
    WITH_HISTORY,
    EMPTY,
    ADDED,
    NEW_TOPIC
}
