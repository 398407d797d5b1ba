package io.flotilla.broker.replica;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.log.PartitionLog;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.message.AppendRequest;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a follower must drop its log and re-replicate it, because Raft alone would keep records or a manifest that the other
 * replicas no longer have. Used on the replica's loop only.
 */
@NullMarked
final class Rereplication {
    private static final Logger LOG = LoggerFactory.getLogger(Rereplication.class);
    private static final int NO_TERM = -1;

    private final Replica replica;
    private final PartitionLog log;
    private final RecoveryWatch recoveries = new RecoveryWatch();

    /** Whether the log has continued with a leader's since it opened, or an operator has chosen another copy. */
    private boolean yields;

    /** The latest term whose leader this replica refuses; {@link #NO_TERM} if it {@link #yields}. */
    private int refusedTerm = NO_TERM;

    Rereplication(Replica replica, PartitionLog log) {
        this.replica = replica;
        this.log = log;
    }

    /**
     * An outdated log may hold records that the other replicas deleted with tombstones that they have purged since. Once they have
     * elected a leader without this replica, they need nothing from its log. A log that is only rolled back is not outdated:
     * it continues unless the purge marks show it to be {@linkplain #startAsStale stale}.
     */
    void startIfOutdated() {
        if (!replica.isElected()
                && replica.leaderId() != RaftCore.NO_NODE
                && mayLackTombstones()
                && log.flags().isOutdated()
                && replica.group().core().isForgetful()) {
            replica.beginAnew("it may hold records that all other replicas have deleted, so it is re-replicated");
        }
    }

    /** The metadata log counts as compacted, but has no tombstones. */
    private boolean mayLackTombstones() {
        return replica.config().compact() && !replica.id().equals(PartitionId.METADATA);
    }

    /** The leader has purged tombstones or markers that this log lacks. */
    void startAsStale() {
        replica.copyFromLeader("it may hold records whose tombstones or transaction markers the leader has purged,"
                + " so it is re-replicated");
    }

    /**
     * Re-replicates a compacted log that rejoins its group, because the other replicas kept no tombstones for it while it was no member.
     * Unlike {@link #startAsStale}, this also covers purges before format version 4, which left no
     * marks.
     *
     * @return whether the replica keeps its log
     */
    boolean checkRejoin() {
        if (!mayLackTombstones()) {
            return true;
        }
        replica.beginAnew("it predates this broker's removal from the partition and may hold deleted records,"
                + " so it is re-replicated");
        return false;
    }

    /**
     * Re-replicates a tiered log if the entries cross an unsafe recovery. A snapshot brings a manifest that is ahead of the log, so a
     * survivor may list other objects than its new leader, and no entry would reconcile the two.
     *
     * @return whether the replica may append the entries
     */
    boolean checkEntries(AppendRequest request) {
        yieldToLeaders();
        if (log.lastIndex() == 0) {
            recoveries.began(request.term());
        } else if ((log.manifest().isUsed() || replica.config().tiering().uploads())
                && recoveries.isCrossedBy(log.lastTerm(), request.entries())) {
            replica.copyFromLeader(
                    "its manifest may differ from the leader's after an unsafe recovery, so it is re-replicated");
            return false;
        }
        return true;
    }

    /**
     * Keeps a rolled-back log that diverges from the leader's. It may be an original that returns to undo a restore, and the
     * originals would otherwise be set aside one after the other. So only an operator chooses between the two histories.
     *
     * @return whether the replica refuses the leader of this term
     */
    boolean checkDiverged(int term) {
        if (yields
                || !replica.isRolledBack()
                || replica.lastLedTerm() > 0
                || !replica.quorum().isForgetful()) {
            return false;
        }
        refusedTerm = term;
        replica.shard
                .logThrottle()
                .log(
                        LOG.atWarn(),
                        "{} may have records that its leader lacks, as on an original volume after a restore. It keeps them and waits. Put"
                                + " the other original volumes back too, or choose a history with `flotilla partition recover --all`",
                        replica.name());
        return true;
    }

    boolean refuses(int term) {
        return term == refusedTerm;
    }

    /** From now on, a log that diverges is set aside. */
    void yieldToLeaders() {
        yields = true;
        refusedTerm = NO_TERM;
    }

    /**
     * Sets aside a log with entries that a recovery or a restore gave up, because it may be the last copy of acknowledged records. The
     * metadata log is truncated instead, unless the broker has acted on those entries.
     *
     * @return whether the replica keeps its log
     */
    boolean checkSuperseded(boolean committed) {
        if (!committed && replica.id().equals(PartitionId.METADATA)) {
            return true;
        }
        replica.beginAnew("it may have entries that a forced recovery or a restore gave up, so it is re-replicated");
        return false;
    }

    /** A snapshot has replaced the log, so earlier recoveries no longer matter. */
    void snapshotInstalled() {
        yieldToLeaders();
        recoveries.began(replica.group().core().term());
    }
}
