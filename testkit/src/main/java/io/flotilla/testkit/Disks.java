package io.flotilla.testkit;

/** Where brokers keep their data. Either way it survives a restart of the broker, and goes when the cluster is closed. */
public enum Disks {
    /** On the heap, which must have space for every replica of every record. The quickest, and the only kind that can lose power. */
    MEMORY,

    /** In real files under {@code java.io.tmpdir}, for tests that write more than the heap holds. */
    TEMPORARY
}
