package io.flotilla.broker.env;

import java.util.concurrent.Executor;

/** Where work runs: a fixed number of event loops, and threads for what blocks. Thread-safe. */
public interface Scheduler {
    /** Number of event loops; at least one. */
    int loops();

    /** The event loop with this number, from 0 to {@code loops() - 1}. */
    EventLoop loop(int number);

    /** A loop that owns no partition or connection, so that its tasks may take seconds. */
    default EventLoop largeRequestLoop() {
        return loop(0);
    }

    /** Runs tasks that block (file reads, compaction, recovery). Results go back to a loop as a task. */
    Executor blocking();

    /** Creates threads for one disk's writes and syncs, which commits wait for: no read, request or other disk can take them. */
    default Executor newSyncPool() {
        return blocking();
    }

    /** Creates threads for one disk's reads and upkeep, so that a disk that hangs takes none of {@link #blocking}. */
    default Executor newDiskPool() {
        return blocking();
    }

    /** Creates threads for work that may block for long, such as calls to an object store, and must not hold up any other. */
    default Executor pool(String name, int threads) {
        return blocking();
    }

    /** Like {@link #pool}, but all calls with one name get the same threads. Any thread. */
    default Executor sharedPool(String name, int threads) {
        return blocking();
    }

    /** The number of processors that the broker may use. A simulation has eight, whatever machine runs it. */
    default int processorCount() {
        return 8;
    }

    /** How busy the processors have been lately. In a simulation they are always free. */
    default Processors processors() {
        return Processors.FREE;
    }
}
