package io.flotilla.raft.core;

import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.message.AppendResponse;
import io.flotilla.raft.message.SnapshotResponse;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.quorum.Quorum;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;

/** The leader's side of replication: what each follower has, what to send it, and what is committed by that. */
final class Replication {
    /** How many election timeouts a snapshot may take before the leader asks again. */
    private static final int SNAPSHOT_PATIENCE = 8;

    private static final Progress[] NONE = {};

    private final Replica replica;
    private final RaftLog log;
    private final IntToLongFunction match = this::matchOf;
    private Progress[] peers = NONE;
    private FollowerRanking ranking = new FollowerRanking();
    private boolean hasNews;

    /** See {@link RaftCore#requireCopies}. */
    private int requiredCopies;

    Replication(Replica replica) {
        this.replica = replica;
        this.log = replica.log;
    }

    /** Begins to lead: every follower is asked whether its log agrees at the end of this one (Raft 5.3). */
    void start() {
        peers = NONE;
        refresh();
    }

    /** Other members: newcomers are asked the same, who is gone is forgotten, the others go on. */
    void refresh() {
        Configuration configuration = replica.configuration();
        NodeSet others = configuration.members().without(replica.id());
        Progress[] followers = new Progress[others.size()];
        for (int i = 0; i < followers.length; i++) {
            int node = others.get(i);
            Progress known = find(node);
            boolean isVoter = configuration.isVoter(node);
            followers[i] = known == null
                    ? new Progress(node, isVoter, log.lastIndex() + 1, replica.isUp(node), replica.options)
                    : known;
            followers[i].setVoter(isVoter);
            followers[i].setAwaited(true);
            if (known == null && followers[i].isUp()) {
                probe(followers[i]);
            }
        }
        peers = followers;
    }

    void stop() {
        peers = NONE;
    }

    /** The progress of {@code node}, or null if it is not a member. */
    Progress find(int node) {
        for (Progress peer : peers) {
            if (peer.node == node) {
                return peer;
            }
        }
        return null;
    }

    /** Raft 5.3: a success moves the match, a refusal backs off; either way the follower gets what it lacks next. */
    void onAppendResponse(int from, AppendResponse response) {
        Progress peer = find(from);
        if (peer == null) {
            return;
        }
        hasNews |= peer.setForgetful(response.forgetful(), response.incarnation());
        if (response.success()) {
            if (peer.state() == ReplicationState.SNAPSHOT && response.verifiedIndex() + 1 < log.firstIndex()) {
                return; // Still in need of the snapshot that is on its way.
            }
            checkWithinLog(from, Math.max(response.verifiedIndex(), response.durableIndex()));
            peer.accepted(response.verifiedIndex(), response.durableIndex(), replica.nowNanos());
            stream(peer);
            hasNews |= peer.hasJustCaughtUp(!peer.isVoter() && isCaughtUp(peer));
            return;
        }
        long limit = Math.min(response.hintIndex(), response.rejectedIndex() - 1);
        long retry = log.lastIndexWithin(limit, response.hintTerm());
        if (peer.rejected(response.rejectedIndex(), retry) && peer.isUp()) {
            probe(peer);
        }
    }

    void onSnapshotResponse(int from, SnapshotResponse response) {
        Progress peer = find(from);
        if (peer == null) {
            return;
        }
        switch (response.outcome()) {
            case INSTALLED -> {
                checkWithinLog(from, response.index());
                peer.accepted(response.index(), response.index(), replica.nowNanos());
                stream(peer);
            }
            case RECEIVING -> sendRest(peer, response);
            case FAILED -> {
                if (peer.state() == ReplicationState.SNAPSHOT) {
                    retryLater(peer);
                }
            }
        }
    }

    /** The follower took a part of the snapshot. If it did not take the last one, that is sent again after a while. */
    private void sendRest(Progress peer, SnapshotResponse response) {
        if (peer.intent() instanceof SendSnapshot sent
                && (sent.heldIndex() != response.index() || sent.heldBytes() != response.heldBytes())) {
            needSnapshot(peer, response.index(), response.heldBytes());
        }
    }

    /** What is known of each follower. Others must not keep or change the array. */
    Progress[] peers() {
        return peers;
    }

    /** True if {@code node} follows closely enough to vote, or to lead. */
    boolean isCaughtUp(int node) {
        Progress peer = find(node);
        return peer != null && isCaughtUp(peer);
    }

    /**
     * A learner must also have acknowledged the configuration. One that returns to the group may discard its old log when it gets that
     * entry ({@link LogChecks#checkEntries}), and a voter that does so can cost the group its majority.
     */
    private boolean isCaughtUp(Progress peer) {
        return peer.isCaughtUp(log.commitIndex())
                && (peer.isVoter()
                        || peer.matchIndex() >= log.latestConfiguration().index());
    }

    void forgetNews() {
        hasNews = false;
    }

    /** True if a follower caught up, lost its memory or got it back. */
    boolean hasNews() {
        return hasNews;
    }

    private void checkWithinLog(int from, long index) {
        if (index > log.lastIndex()) {
            throw new InvariantViolation("node " + from + " acknowledges index " + index + " in term " + replica.term()
                    + ", but the leader's log ends at " + log.lastIndex());
        }
    }

    /** True if the host should still carry out {@code intent}. */
    boolean isCurrent(int node, Object intent) {
        Progress peer = find(node);
        return peer != null && peer.intent() == intent;
    }

    void sent(Replicate intent, long lastIndex, int bytes) {
        Progress peer = find(intent.peer());
        if (peer == null || peer.intent() != intent) {
            return;
        }
        if (lastIndex < intent.nextIndex() || lastIndex > log.lastIndex()) {
            throw new InvariantViolation("host sent up to index " + lastIndex + " for " + intent);
        }
        peer.sent(lastIndex, bytes, replica.nowNanos());
        stream(peer);
    }

    /** Something sent to {@code node} was lost: find out what, at the next tick, lest a dead connection spins. */
    void sendFailed(int node) {
        Progress peer = find(node);
        if (peer != null) {
            retryLater(peer);
        }
    }

    private void retryLater(Progress peer) {
        peer.probeAgain();
        peer.setIdleTicks(probePatience());
    }

    /** A node that comes back may have lost what was on the way, or more: ask. */
    void nodeUp(int node) {
        Progress peer = find(node);
        if (peer != null && !peer.isUp()) {
            peer.setUp(true);
            peer.probeAgain();
            probe(peer);
        }
    }

    void nodeDown(int node) {
        Progress peer = find(node);
        if (peer != null) {
            peer.setUp(false);
            peer.probeAgain();
        }
    }

    /** Lets a member that lost sight of its leader see it again. */
    void showLeader(int node) {
        Progress peer = find(node);
        if (peer != null) {
            sendProbe(peer, Math.max(peer.matchIndex(), log.firstIndex() - 1));
        }
    }

    /**
     * Tells a lagging follower that commits need it, and repeats the open intent, whose read may wait at a lower rank. A new intent would
     * discard a slow read that has begun.
     */
    void expedite(Progress peer) {
        if (peer.intent() instanceof SendSnapshot waiting) {
            replica.outbox.sendSnapshot(waiting);
            return;
        }
        if (peer.intent() instanceof Replicate waiting) {
            replica.outbox.replicate(waiting);
        }
        if (peer.nextIndex() >= log.firstIndex()) {
            sendProbe(peer, peer.nextIndex() - 1);
        }
    }

    /**
     * Asks again what got no answer. Entries are not sent again for that: they may only take long, and twice as many would take
     * longer still. Where they were lost, the follower does not agree that it has the last of them.
     */
    void tick() {
        for (Progress peer : peers) {
            peer.responseTime.tick();
            if (peer.isWaiting() && peer.countIdleTick() >= patience(peer)) {
                if (peer.state() == ReplicationState.SNAPSHOT) {
                    peer.probeAgain();
                }
                probe(peer);
            }
        }
    }

    /** True if an answer is awaited that may never come. */
    boolean isWaiting() {
        for (Progress peer : peers) {
            if (peer.isWaiting()) {
                return true;
            }
        }
        return false;
    }

    private int patience(Progress peer) {
        return switch (peer.state()) {
            case PROBE -> probePatience();
            case REPLICATE -> replica.options.electionTimeoutTicks();
            case SNAPSHOT -> replica.options.electionTimeoutTicks() * SNAPSHOT_PATIENCE;
        };
    }

    private int probePatience() {
        return Math.max(1, replica.options.electionTimeoutTicks() / 2);
    }

    /** Offers every follower what it lacks. */
    void streamToAll() {
        for (Progress peer : peers) {
            stream(peer);
        }
    }

    private void stream(Progress peer) {
        assert peer.nextIndex() <= log.lastIndex() + 1 : peer + " is ahead of the log: " + log;
        if (!peer.canStream() || peer.nextIndex() > log.lastIndex()) {
            return;
        }
        if (peer.nextIndex() < log.firstIndex()) {
            needSnapshot(peer, 0, 0);
            return;
        }
        long prev = peer.nextIndex() - 1;
        // A follower is not in sync until it has synced the term's first entry, and the creation of a topic waits for
        // that.
        boolean joins = log.termAt(prev) != replica.term();
        Replicate intent = new Replicate(
                peer.node,
                replica.term(),
                prev,
                log.termAt(prev),
                peer.nextIndex(),
                log.commitIndex(),
                peer.isAwaited()
                        || peer.isNeeded()
                        || joins
                        || peer.window.needsAcknowledgement()
                        || requiresMoreThanMajority());
        peer.setIntent(intent);
        peer.responseTime.offered(log.lastIndex());
        replica.outbox.replicate(intent);
    }

    private void probe(Progress peer) {
        if (peer.nextIndex() < log.firstIndex()) {
            needSnapshot(peer, 0, 0);
            return;
        }
        peer.asked();
        sendProbe(peer, peer.nextIndex() - 1);
    }

    private void sendProbe(Progress peer, long prev) {
        assert log.termAt(prev) != TermHistory.UNKNOWN
                : "a probe of " + peer + " at " + prev + " is outside the log: " + log;
        replica.send(
                peer.node,
                AppendRequest.probe(replica.term(), prev, log.termAt(prev), log.commitIndex(), peer.isNeeded()));
    }

    /** Raft section 7: the log no longer reaches back to what the follower needs. */
    private void needSnapshot(Progress peer, long heldIndex, long heldBytes) {
        SendSnapshot intent = new SendSnapshot(peer.node, replica.term(), log.firstIndex() - 1, heldIndex, heldBytes);
        peer.awaitSnapshot(intent);
        replica.outbox.sendSnapshot(intent);
    }

    /**
     * Commits what a quorum durably holds, this leader by its own disk (Raft 5.3, 5.4.2). Returns whether the commit index
     * moved.
     */
    boolean advanceCommit() {
        long reached = Quorum.reachedIndex(replica.rules.deciding(replica.configuration()), match);
        long before = log.commitIndex();
        boolean moved = replica.rules.mayCommit(log.termAt(reached), replica.term()) && log.commitTo(reached);
        if (moved) {
            chooseAwaited(before);
        }
        return moved;
    }

    /**
     * A majority is enough, so commits are expected of this leader and of those who brought one about, and the others need not
     * make haste. The choice is made anew when one of whom it was expected falls behind, by a slow disk say.
     *
     * @param before the commit index before: who was in time for that, and a little late for this one, does not lag
     */
    private void chooseAwaited(long before) {
        boolean isChosen = false;
        boolean lags = ownMatch() < before;
        for (Progress peer : peers) {
            isChosen |= !peer.isAwaited() && peer.isUp();
            lags |= peer.isAwaited() && peer.isVoter() && peer.matchIndex() < before;
        }
        if (!isChosen || lags) {
            ranking.record(peers, log.commitIndex());
            for (Progress peer : peers) {
                peer.setAwaited(!peer.isVoter() || peer.matchIndex() >= log.commitIndex());
            }
        }
    }

    /** See {@link RaftCore#hurryCommit}. */
    void hurry() {
        long index = log.commitIndex() + 1;
        Progress[] followers = peers;
        List<Progress> awaited = Arrays.stream(peers)
                .filter(peer -> peer.isAwaited() && peer.isVoter())
                .toList();
        ranking.awaitAllWhile(() -> peers == followers && (ownMatch() < index || lacks(awaited, index)));
        for (Progress peer : peers) {
            peer.setAwaited(true);
            // Entries that are still to be sent will ask for a sync themselves.
            if (peer.isUp() && peer.nextIndex() > log.lastIndex() && peer.matchIndex() < log.lastIndex()) {
                showLeader(peer.node);
            }
        }
    }

    private static boolean lacks(List<Progress> followers, long index) {
        return followers.stream().anyMatch(peer -> peer.isUp() && peer.matchIndex() < index);
    }

    void shareRanking(FollowerRanking shared) {
        ranking = shared;
    }

    /** Call before a proposal is appended. */
    void applyRanking() {
        ranking.choose(peers, log.lastIndex());
    }

    void requireCopies(int copies) {
        requiredCopies = copies;
    }

    boolean requiresMoreThanMajority() {
        return requiredCopies > Quorum.majority(replica.configuration().voters().size());
    }

    /** See {@link RaftCore#isNeededToCommit}. */
    boolean needsOwnCopy() {
        Configuration members = replica.configuration();
        return members.isVoter(replica.id())
                && !sufficesToCommit(members.allVoters().intersection(replica.peersUp()));
    }

    /** True if these voters are a quorum, and enough for the required copies. */
    boolean sufficesToCommit(NodeSet voters) {
        return voters.size() >= requiredCopies && Quorum.isQuorum(replica.configuration(), voters::contains);
    }

    /** See {@link RaftCore#copiedIndex}. */
    long copiedIndex() {
        if (!requiresMoreThanMajority()) {
            return log.commitIndex();
        }
        long best = hasRequiredCopies(ownMatch()) ? ownMatch() : 0;
        for (Progress peer : peers) {
            if (peer.matchIndex() > best && hasRequiredCopies(peer.matchIndex())) {
                best = peer.matchIndex();
            }
        }
        return Math.min(best, log.commitIndex());
    }

    private boolean hasRequiredCopies(long index) {
        int copies = ownMatch() >= index ? 1 : 0;
        for (Progress peer : peers) {
            copies += peer.isVoter() && matchOf(peer.node) >= index ? 1 : 0;
        }
        return copies >= requiredCopies;
    }

    /** See {@link RaftCore#awaitsFollowers}. */
    boolean awaitsFollowers() {
        boolean hasVoter = false;
        for (Progress peer : peers) {
            if (peer.matchIndex() > log.durableIndex()) {
                return false;
            }
            hasVoter |= peer.isVoter() && peer.isUp();
        }
        return hasVoter;
    }

    /** How far this leader counts itself. */
    private long ownMatch() {
        return replica.rules.leaderMatch(log.durableIndex(), log.lastIndex());
    }

    private long matchOf(int node) {
        if (node == replica.id()) {
            return ownMatch();
        }
        Progress peer = find(node);
        return peer == null || !replica.rules.counts(peer.isForgetful())
                ? 0
                : replica.rules.peerMatch(peer.matchIndex(), peer.isUp(), log.durableIndex());
    }

    /** See {@link RaftCore#mostCaughtUpVoter}. */
    int mostCaughtUpVoter(IntPredicate allowed) {
        Progress best = null;
        for (Progress peer : peers) {
            boolean isCandidate = peer.isVoter() && peer.isCaughtUp(log.commitIndex()) && allowed.test(peer.node);
            if (isCandidate && (best == null || peer.matchIndex() > best.matchIndex())) {
                best = peer;
            }
        }
        return best == null ? RaftCore.NO_NODE : best.node;
    }

    List<PeerStatus> status() {
        List<PeerStatus> all = new ArrayList<>(peers.length);
        for (Progress peer : peers) {
            all.add(peer.status(log.lastIndex()));
        }
        return List.copyOf(all);
    }
}
