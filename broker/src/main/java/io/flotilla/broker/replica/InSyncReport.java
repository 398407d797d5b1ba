package io.flotilla.broker.replica;

import io.flotilla.raft.quorum.NodeSet;
import org.jspecify.annotations.NullMarked;

/**
 * What a leader announces as its in-sync replicas. A new leader knows nothing of its followers until they answer. After a transfer,
 * though, its predecessor has just reported them, and a transfer changes nobody's log: that report stands until they have answered, for
 * a second at most. Used on the replica's loop only.
 */
@NullMarked
final class InSyncReport {
    private static final long INHERIT_MS = 1_000;

    /** A younger term's report may itself be inherited, and a chain of transfers would pass it on for ever. */
    private static final long MIN_TERM_AGE_NANOS = 2 * INHERIT_MS * 1_000_000;

    private final Replica replica;
    private final Shard shard;

    /** Replicas that the previous leader reported and this one has not confirmed. They count only in {@link #inheritingTerm}. */
    private NodeSet inherited = NodeSet.EMPTY;

    private int inheritingTerm;

    /** When this replica entered its term, or opened. */
    private long termBeganNanos;

    /** As the Raft group last told. Empty unless this replica leads. */
    private NodeSet confirmed = NodeSet.EMPTY;

    InSyncReport(Replica replica, Shard shard) {
        this.replica = replica;
        this.shard = shard;
        this.termBeganNanos = shard.clock().nanoTime();
    }

    /** This replica has entered another term; call after {@link #takingOver}. */
    void termBegan() {
        termBeganNanos = shard.clock().nanoTime();
    }

    /** The leader of the term before has asked this replica to take over in this one. */
    void takingOver(int term) {
        inheritingTerm = term;
        boolean isConfirmed = shard.clock().nanoTime() - termBeganNanos >= MIN_TERM_AGE_NANOS;
        inherited = isConfirmed ? shard.announcer().reportedInSync(replica.id(), term - 1) : NodeSet.EMPTY;
        shard.loop().schedule(() -> expire(term), INHERIT_MS);
    }

    /** Announces a change; {@code inSync} is empty if this replica no longer leads. */
    void changed(NodeSet inSync) {
        confirmed = inSync;
        inherited = inSync.isEmpty() || replica.term() != inheritingTerm ? NodeSet.EMPTY : inherited.minus(inSync);
        shard.announcer().inSync(replica.id(), replica.term(), inherited.isEmpty() ? inSync : inSync.union(inherited));
    }

    private void expire(int term) {
        if (term == inheritingTerm && !inherited.isEmpty()) {
            inherited = NodeSet.EMPTY;
            if (!confirmed.isEmpty()) {
                changed(confirmed);
            }
        }
    }
}
