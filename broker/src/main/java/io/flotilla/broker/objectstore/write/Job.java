package io.flotilla.broker.objectstore.write;

import java.util.concurrent.CompletableFuture;

/** One kind of work that a partition's leader does in the object store. Its methods run on the replica's loop. */
interface Job {
    /** What it does, to complete "Failed to ...". */
    String action();

    /** Whether there is work now. */
    boolean isDue();

    /** Does a bounded piece of the work, and completes on the replica's loop. */
    CompletableFuture<?> run();

    /** Whether the next run must wait for the broker's copy rate. */
    default boolean copiesRecords() {
        return false;
    }
}
