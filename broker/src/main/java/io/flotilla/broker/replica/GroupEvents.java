package io.flotilla.broker.replica;

import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.model.LogFailedException;
import io.flotilla.raft.core.MembersNews;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.Role;
import io.flotilla.raft.host.GroupListener;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.trust.Verdict;
import io.flotilla.wire.frame.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the decisions of a replica's Raft group. It tracks the replica's role, and passes commits and changes of leadership on to the
 * log, the waiting requests and the {@link ReplicaListener}s. Used on the replica's loop only.
 */
@NullMarked
final class GroupEvents implements GroupListener {
    /** Operators find a stopped replica under the replica's logger. */
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    private final Replica replica;
    private final Shard shard;
    private final PartitionLog log;
    private final ServingRules rules;
    private final Backlog backlog;
    private final MinInSync minInSync;
    private final ReplicaWaiters waiters;
    private final ReplicaRepair repair;
    private final Reconciler reconciler;

    private final InSyncReport inSyncReport;
    private final List<ReplicaListener> listeners = new ArrayList<>();
    private Role role = Role.FOLLOWER;

    /** The replica must have created its log, waiters and {@link MinInSync} already. */
    GroupEvents(
            Replica replica,
            Shard shard,
            ServingRules rules,
            Backlog backlog,
            ReplicaRepair repair,
            Reconciler reconciler) {
        this.replica = replica;
        this.shard = shard;
        this.log = replica.log();
        this.rules = rules;
        this.backlog = backlog;
        this.minInSync = replica.minInSync();
        this.waiters = replica.waiters();
        this.repair = repair;
        this.reconciler = reconciler;

        this.inSyncReport = new InSyncReport(replica, shard);
    }

    void addListeners(List<ReplicaListener> added) {
        listeners.addAll(added);
    }

    @Override
    public void roleChanged(Role newRole, int leader, int newTerm) {
        boolean anotherTerm = newTerm != replica.term;
        boolean lost = role == Role.LEADER && (newRole != Role.LEADER || anotherTerm);
        if (newRole == Role.LEADER && (role != Role.LEADER || anotherTerm)) {
            shard.metrics().elections.increment();
            replica.mirror().elected();
        }
        // A follower with a leader becomes a candidate only in a transfer: other elections begin with a pre-vote.
        if (role == Role.FOLLOWER && replica.leaderId != RaftCore.NO_NODE && newRole == Role.CANDIDATE) {
            inSyncReport.takingOver(newTerm);
        }
        if (anotherTerm) {
            inSyncReport.termBegan();
        }
        shard.groupChanged();
        role = newRole;
        if (replica.elected && newRole != Role.LEADER) {
            replica.steppedDownNanos = shard.clock().nanoTime();
        }
        replica.elected = newRole == Role.LEADER;
        replica.term = newTerm;
        if (leader == RaftCore.NO_NODE && replica.leaderId != RaftCore.NO_NODE) {
            replica.leaderLostNanos = shard.clock().nanoTime();
        }
        replica.leaderId = leader;
        replica.stateChanged();
        minInSync.membersChanged();
        if (lost) {
            shard.electionLog().lost(replica.name, newTerm, replica.group().electionCause());
            setLeading(false);
            waiters.failAll(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            repair.leadershipLost();
        } else if (anotherTerm) {
            // A fetch may be waiting for this very leader epoch, or may carry an older one.
            waiters.failReads(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
    }

    @Override
    public void committed(long commitIndex) {
        long firstIndex = log.firstIndex();
        log.committed(commitIndex);
        replica.publishTrust();

        replica.publishPositions();
        if (role == Role.LEADER) {
            backlog.progressed();
            backlog.resume();
        }
        waiters.completeWrites(commitIndex);
        if (role == Role.LEADER && !replica.leading && log.termAt(commitIndex) == replica.term) {
            shard.electionLog()
                    .won(
                            replica.name,
                            replica.term,
                            replica.highWatermark,
                            replica.group().electionCause());
            replica.lastLedTerm = replica.term;
            setLeading(true);
        }
        waiters.completeReads();
        reportHighWatermark();
        replica.tellFirstIndex(firstIndex);
    }

    @Override
    public void logStartCommitted(long logStart) {
        long offset = Math.min(logStart, replica.committedOffset);
        if (offset > log.logStartOffset()) {
            long firstIndex = log.firstIndex();
            log.retention().advanceLogStart(offset);
            replica.publishPositions();
            replica.tellFirstIndex(firstIndex);
        }
    }

    /** A mirror may have released records. */
    void holdMoved() {
        if (replica.isServing()) {
            replica.publishPositions();
            waiters.completeReads();
            reportHighWatermark();
        }
    }

    /** Passes the high watermark to the listeners. */
    void reportHighWatermark() {
        for (ReplicaListener listener : listeners) {
            listener.committed(replica, replica.highWatermark);
        }
    }

    @Override
    public void membersChanged(MembersNews news) {
        minInSync.membersChanged();
        shard.groupChanged();
        reconciler.changed(news);
    }

    @Override
    public void cannotFollow(Verdict verdict) {
        Rereplication.carryOut(verdict, replica);
    }

    @Override
    public void inSyncChanged(NodeSet inSync) {
        if (rules.announces(!inSync.isEmpty())) {
            inSyncReport.changed(inSync);
        }
    }

    @Override
    public void copied(long index) {
        minInSync.copied(index);
    }

    @Override
    public void redirectsConsumers(boolean redirects) {
        replica.redirectsConsumers = rules.redirectsConsumers(redirects);
        replica.stateChanged();
    }

    @Override
    public void refused(int from, String reason) {
        shard.logThrottle()
                .log(LOG.atWarn(), "{}: entries from broker {} were refused: {}", replica.name, from, reason);
    }

    @Override
    public void failed(Throwable cause) {
        // A failed disk stops many replicas at once, and the directory logs the stack trace.
        LOG.error(
                "{}: this replica has stopped; its data is kept as it is. Cause: {}",
                replica.name,
                cause.getMessage(),
                cause instanceof LogFailedException ? null : cause);
        replica.failure = String.valueOf(cause.getMessage());
        resign(ErrorCode.KAFKA_STORAGE_ERROR);
    }

    /** Ends the replica's part in the group: stops announcing it as the leader, and fails all waiting requests with this error. */
    void resign(ErrorCode error) {
        role = Role.FOLLOWER;
        replica.elected = false;
        replica.stateChanged();
        setLeading(false);
        inSyncReport.changed(NodeSet.EMPTY);
        shard.announcer().offline(replica.id, !replica.closed);
        waiters.failAll(error);
    }

    private void setLeading(boolean leading) {
        if (replica.leading == leading) {
            return;
        }
        replica.leading = leading;
        replica.stateChanged();
        reconciler.lead(leading);
        replica.mirror().reportChange();
        for (ReplicaListener listener : listeners) {
            if (leading) {
                listener.leading(replica);
            } else {
                listener.notLeading();
            }
        }
    }
}
