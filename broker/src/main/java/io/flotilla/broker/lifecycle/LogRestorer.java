package io.flotilla.broker.lifecycle;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogId;
import io.flotilla.log.remote.Origin;
import io.flotilla.raft.quorum.Configuration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Creates the log of a founding replica of a restored partition, before the replica opens. Thread-safe. */
@NullMarked
public interface LogRestorer {
    /**
     * The log to create.
     *
     * @param base where the object store has the partition's history
     * @param members the founding replicas
     */
    record Target(LogId id, LogDirectory directory, LogConfig config, Origin base, Configuration members) {}

    /** The replica that waits for the log. Any thread. */
    interface Waiter {
        /** Throws if the broker no longer needs the replica, which ends the restore. */
        void requireWanted();

        /** Shows operators what the replica waits for. */
        void show(String status);
    }

    enum Result {
        CREATED,
        /** The base is gone, but the partition has had a leader. The replica must open empty and copy the leader's log. */
        NEEDS_LEADER
    }

    /** Retries on {@code loop} until it succeeds or the waiter throws. Completes on any thread. */
    CompletableFuture<Result> restore(Target target, EventLoop loop, Waiter waiter);
}
