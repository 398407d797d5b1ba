package io.flotilla.raft.core;

import io.flotilla.raft.message.AppendResponse;
import io.flotilla.raft.message.EntryKind;
import io.flotilla.raft.message.EntryRef;
import io.flotilla.raft.message.SnapshotResponse;
import io.flotilla.raft.message.TimeoutNow;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.quorum.Quorum;
import io.flotilla.raft.trust.Trust.Event;
import java.util.function.IntPredicate;

/** What a replica does as leader: takes proposals, commits what its followers acknowledge, hands over, notices its limits. */
final class Leading {
    private final Replica replica;
    private final RaftLog log;
    private final Replication replication;
    private final Readmissions readmissions;
    private final InSyncReplicas inSync;
    private final NeededFollowers needed;
    private final IntPredicate canAcknowledge = this::canAcknowledge;
    private final Transfer transfer = new Transfer();

    /** What was proposed and is not both committed and on this leader's own disk: all of that is in memory. */
    private final Window unsettled;

    private final Lease lease;
    private int ticksWithoutQuorum;

    /** Who is asked first to take over when this leader has to make way, or {@link RaftCore#NO_NODE}. */
    private int successor = RaftCore.NO_NODE;

    Leading(Replica replica, Lease lease) {
        this.lease = lease;
        this.replica = replica;
        this.log = replica.log;
        this.replication = new Replication(replica);
        this.readmissions = new Readmissions(replica, replication);
        this.inSync = new InSyncReplicas(replica, replication);
        this.needed = new NeededFollowers(replica, replication);
        this.unsettled = new Window(Integer.MAX_VALUE, replica.options.maxUnsettledBytes());
    }

    Replication replication() {
        return replication;
    }

    InSyncReplicas inSync() {
        return inSync;
    }

    /** The followers that have lost their memory. */
    NodeSet forgetful() {
        return readmissions.forgetful();
    }

    Transfer transfer() {
        return transfer;
    }

    /** Opens the term with an entry without content: it lets everything before it commit (Raft section 8). */
    void start() {
        replica.on(Event.ELECTED);
        ticksWithoutQuorum = 0;
        unsettled.clear();
        lease.start();
        replication.start();
        inSync.start();
        append(EntryKind.LEADER_CHANGE, 1, 0);
        if (replica.forced() != null) {
            log.append(EntryRef.configuration(log.lastIndex() + 1, replica.term(), replica.forced(), 0));
            replica.force(null);
        }
    }

    void stop() {
        replication.stop();
        inSync.stop();
        transfer.stop();
    }

    boolean isFull() {
        return unsettled.isFull();
    }

    ProposeResult propose(EntryKind kind, int indexCount, int sizeInBytes) {
        if (transfer.isActive()) {
            return new ProposeResult.Transferring(transfer.target());
        }
        // Control entries are small, and may be what makes room on a full disk.
        if (kind == EntryKind.RECORDS && unsettled.isFull()) {
            return new ProposeResult.Full(unsettled.bytes());
        }
        replication.applyRanking();
        return new ProposeResult.Accepted(append(kind, indexCount, sizeInBytes));
    }

    /** Raft section 6, thesis 4.3: the next configuration is an entry, in force at once. */
    ChangeResult change(Configuration next) {
        String obstacle = obstacleTo(next);
        if (obstacle != null) {
            return new ChangeResult.Refused(obstacle);
        }
        return new ChangeResult.Accepted(append(next));
    }

    /** Returns the index of the entry that brings {@code next} into force. */
    private long append(Configuration next) {
        long index = log.lastIndex() + 1;
        log.append(EntryRef.configuration(index, replica.term(), next.in(readmissions.incarnations(next)), 0));
        lease.drop();
        replication.refresh();
        replication.streamToAll();
        return index;
    }

    /** Why the members cannot become these now, or null if they can. */
    private String obstacleTo(Configuration next) {
        Configuration current = replica.configuration();
        // Every quorum of the joint configuration and of the one before has a majority of the outgoing voters, so going
        // back
        // is safe also while the joint one is not committed, as when the incoming voters cannot be reached.
        boolean isRetreat = current.isJoint() && next.voters().equals(current.outgoing());
        if (!replica.rules.mayChangeMembers(replica.hasCommittedInTerm())) {
            return "nothing is committed in term " + replica.term() + " yet";
        }
        if (transfer.isActive()) {
            return "leadership is being handed to " + transfer.target();
        }
        if (!isRetreat && !replica.rules.isSettled(log.isConfigurationCommitted())) {
            return "the change at index " + log.latestConfiguration().index() + " is not committed yet";
        }
        if (!replica.rules.isStep(current, next)) {
            return next + " is not one step from " + current;
        }
        NodeSet newcomers = next.voters().minus(current.allVoters());
        for (int i = 0; i < newcomers.size(); i++) {
            if (!replica.rules.mayPromote(replication.isCaughtUp(newcomers.get(i)))) {
                return "node " + newcomers.get(i) + " has not caught up";
            }
        }
        return null;
    }

    /** True if this leader has no vote any more, and that is settled: it has to make way (thesis 4.2.2). */
    boolean isRetired() {
        return log.isConfigurationCommitted()
                && replica.rules.mustMakeWay(replica.configuration().isVoter(replica.id()));
    }

    private EntryRef append(EntryKind kind, int indexCount, int sizeInBytes) {
        long first = log.lastIndex() + 1;
        EntryRef entry = new EntryRef(first, first + indexCount - 1, replica.term(), kind, sizeInBytes, null);
        log.append(entry);
        unsettled.add(entry.lastIndex(), sizeInBytes);
        replication.streamToAll();
        return entry;
    }

    void onAppendResponse(int from, AppendResponse response) {
        replication.onAppendResponse(from, response);
        advanceCommit();
        if (response.forgetful()) {
            takeInAgain(from);
        }
        continueTransfer();
    }

    /** The same members, with the new incarnation of this one, and then it is readmitted. */
    private void takeInAgain(int node) {
        boolean mayChange = replica.hasCommittedInTerm() && log.isConfigurationCommitted() && !transfer.isActive();
        if (readmissions.isNameless(node) && mayChange) {
            append(replica.configuration());
        } else {
            readmissions.readmit(node);
        }
    }

    void onSnapshotResponse(int from, SnapshotResponse response) {
        replication.onSnapshotResponse(from, response);
        advanceCommit();
    }

    void advanceCommit() {
        boolean moved = replication.advanceCommit();
        unsettled.freeTo(Math.min(log.commitIndex(), log.durableIndex()));
        inSync.update();
        if (moved) {
            makeWay();
        }
    }

    void nameSuccessor(int node) {
        successor = node;
    }

    /** Thesis 4.2.2. Repeated until somebody takes over: nobody else can know that this leader wants to go. */
    private void makeWay() {
        if (isRetired() && !transfer.isActive()) {
            int named = successor;
            successor = RaftCore.NO_NODE; // If it does not take over, anybody may.
            if (startTransfer(named) != TransferResult.STARTED) {
                startTransfer(replication.mostCaughtUpVoter(node -> true));
            }
        }
    }

    /** Thesis 3.10: take no more proposals, bring the target up to date, then let it campaign at once. */
    TransferResult startTransfer(int target) {
        if (transfer.isActive()) {
            return TransferResult.BUSY;
        }
        if (target == replica.id() || !replica.configuration().isVoter(target)) {
            return TransferResult.NOT_A_TARGET;
        }
        if (!replica.isUp(target)) {
            return TransferResult.TARGET_DOWN;
        }
        if (!replication.isCaughtUp(target)) {
            return TransferResult.TARGET_LAGS;
        }
        lease.forfeit();
        transfer.start(target);
        Progress peer = replication.find(target);
        if (!peer.isAwaited() && peer.matchIndex() + 1 < peer.nextIndex()) {
            replication.showLeader(target); // It syncs and acknowledges at once what it has deferred.
        }
        continueTransfer();
        return TransferResult.STARTED;
    }

    private void continueTransfer() {
        if (transfer.isDue(replication.find(transfer.target()), log.lastIndex())) {
            replica.send(transfer.target(), new TimeoutNow(replica.term()));
        }
    }

    /** See {@link RaftCore#awaits}. */
    boolean awaits(int node) {
        Progress peer = replication.find(node);
        return peer != null && (peer.isAwaited() || transfer.target() == node);
    }

    /** See {@link RaftCore#needs}. */
    boolean needs(int node) {
        Progress peer = replication.find(node);
        return peer != null && peer.isNeeded();
    }

    boolean needsTicks() {
        return transfer.isActive()
                || !hasQuorum()
                || replication.isWaiting()
                || inSync.needsTicks()
                || needed.needsTicks()
                || isRetired();
    }

    /** True if enough voters are reachable to commit. One that lost its state does not count. */
    private boolean hasQuorum() {
        return Quorum.isQuorum(replica.rules.deciding(replica.configuration()), canAcknowledge);
    }

    /** True if the other reachable voters are enough to elect a leader. */
    boolean hasQuorumWithoutSelf() {
        return Quorum.isQuorum(replica.configuration(), node -> node != replica.id() && canAcknowledge(node));
    }

    private boolean canAcknowledge(int node) {
        Progress peer = replication.find(node);
        return replica.isUp(node) && (peer == null || replica.rules.counts(peer.isForgetful()));
    }

    /**
     * Counts a tick. Returns false once no quorum has been reachable for an election timeout (check-quorum, thesis 6.2): such
     * a leader must not keep its clients waiting.
     */
    boolean tick() {
        int timeout = replica.options.electionTimeoutTicks();
        transfer.tick(timeout, replication.find(transfer.target()));
        makeWay();
        needed.tick();
        replication.tick();
        inSync.update();
        ticksWithoutQuorum = hasQuorum() ? 0 : ticksWithoutQuorum + 1;
        return ticksWithoutQuorum < timeout;
    }
}
