package io.flotilla.broker.replica;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.mirror.Removal;
import io.flotilla.log.model.DamagedLogException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has one shard's replicas remove the records that a failover gave up. They take turns, which bounds the temporary files, and leaders go
 * first, because consumers wait for them. Used on the shard's loop.
 */
@NullMarked
final class TailRemovals {
    private static final Logger LOG = LoggerFactory.getLogger(TailRemovals.class);

    /** A log needs about this long to close and sync its last segment. */
    private static final long RETRY_MS = 20;

    private static final long RETRY_AFTER_FAILURE_MS = 5_000;

    private final EventLoop loop;

    /** The replicas that are ready, at work or waiting for a retry. */
    private final Set<Replica> known = new HashSet<>();

    private final SequencedSet<Replica> ready = new LinkedHashSet<>();
    private boolean busy;

    TailRemovals(EventLoop loop) {
        this.loop = loop;
    }

    /** Call it whenever a replica has a pending removal. */
    void add(Replica replica) {
        if (known.add(replica)) {
            // In a turn of its own, because the caller is in the middle of a commit.
            loop.execute(() -> enqueue(replica));
        }
    }

    private void enqueue(Replica replica) {
        if (replica.isElected()) {
            ready.addFirst(replica);
        } else {
            ready.addLast(replica);
        }
        next();
    }

    private void next() {
        while (!busy && !ready.isEmpty()) {
            Replica replica = ready.removeFirst();
            Removal removal = replica.isServing() ? replica.log.pendingRemoval() : null;
            if (removal == null) {
                known.remove(replica);
                // A removal also ends when tiering deletes the segments, whose uploads the leader made after its own.
                replica.events.holdMoved();
            } else {
                attempt(replica, removal);
            }
        }
    }

    private void attempt(Replica replica, Removal removal) {
        busy = true;
        PartitionLog log = replica.log;
        var _ = log.removals()
                .attempt(removal, replica.shard.clock().millis())
                .whenCompleteAsync(
                        (done, failure) -> ended(replica, removal, Boolean.TRUE.equals(done), failure), loop);
        if (!replica.mirror().rules().holdsUntilRemoved()) {
            log.removals().finish(removal);
            replica.events.holdMoved();
        }
    }

    private void ended(Replica replica, Removal removal, boolean done, @Nullable Throwable failure) {
        busy = false;
        if (done) {
            LOG.info(
                    "{}: the failover has removed the records from offset {} to {}, and the transactions that were open there",
                    replica.name(),
                    removal.cutOffset(),
                    removal.endOffset());
            replica.events.holdMoved();
        } else if (failure != null && replica.isServing()) {
            report(replica, Futures.cause(failure));
        }
        loop.schedule(() -> enqueue(replica), failure == null ? RETRY_MS : RETRY_AFTER_FAILURE_MS);
        next();
    }

    private static void report(Replica replica, Throwable cause) {
        if (cause instanceof DamagedLogException damaged) {
            replica.damaged(damaged.damage());
        }
        replica.shard
                .logThrottle()
                .log(
                        LOG.atWarn(),
                        "{}: failed to remove the records that the failover gave up, and will retry; consumers wait here: {}",
                        replica.name(),
                        cause.toString());
    }
}
