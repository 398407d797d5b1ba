package io.flotilla.broker.replica;

import io.flotilla.log.loop.TaskBatch;
import io.flotilla.wire.frame.ErrorCode;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reports the first change of a replica after a {@linkplain ReplicaView#stateVersion version} of its state. It has no deadline, and
 * costs the replica nothing until then. Thread-safe.
 */
@NullMarked
public abstract class ReplicaWatch extends Waiters.Wait {
    private final long seenVersion;

    /** Null once the watch has fired or stopped, so that it keeps no closed replica in memory. */
    private volatile @Nullable ReplicaView replica;

    private volatile boolean registered;

    protected ReplicaWatch(ReplicaView replica, long seenVersion) {
        this.replica = replica;
        this.seenVersion = seenVersion;
    }

    /** Called at most once, on the replica's loop and in the middle of the change. It must leave any use of the replica to a task. */
    protected abstract void changed(ReplicaView watched);

    /** Starts to watch; the caller posts the tasks. A sleeping loop stays asleep, because its replicas cannot change meanwhile. */
    public final void start(TaskBatch tasks) {
        ReplicaView watched = replica;
        if (watched == null || watched.loop().inEventLoop()) {
            register();
        } else {
            tasks.add(watched.loop(), this::register, () -> watched.stateVersion() != seenVersion);
        }
    }

    /** Stops watching; the caller posts the tasks. A change on another loop may still be reported. */
    public final void stop(TaskBatch tasks) {
        ReplicaView watched = replica;
        replica = null;
        if (watched != null && watched.loop().inEventLoop()) {
            cancel();
        } else if (watched != null) {
            // This wakes the loop, or stopped watches would pile up in its queue.
            tasks.add(watched.loop(), this::cancel);
        }
    }

    /** Whether the watch has yet to report a change of this replica. */
    public final boolean isWatching(ReplicaView other) {
        return other.equals(replica);
    }

    /** Whether the replica holds the watch, and so reports its next commit before it acknowledges it. */
    public final boolean isRegistered() {
        return registered && replica != null;
    }

    private void register() {
        ReplicaView watched = replica;
        if (watched != null && watched.stateVersion() == seenVersion) {
            watched.watches.await(seenVersion + 1, Replica.NO_DEADLINE, this);
            registered = true;
            watched.group.consumerFetched();
        } else {
            reached();
        }
    }

    @Override
    protected final void reached() {
        ReplicaView watched = replica;
        if (watched != null) {
            replica = null;
            changed(watched);
        }
    }

    @Override
    protected final void failed(ErrorCode error) {
        reached();
    }
}
