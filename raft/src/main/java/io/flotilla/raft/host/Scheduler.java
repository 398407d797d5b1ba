package io.flotilla.raft.host;

import org.jspecify.annotations.NullMarked;

/** Runs a host's tasks on its loop after a delay that is shorter than a tick. Called on that loop. */
@NullMarked
public interface Scheduler {
    Timer schedule(Runnable task, long delayMs);

    /** A task that has not run yet. */
    interface Timer {
        /** Keeps the task from running. */
        void cancel();
    }
}
