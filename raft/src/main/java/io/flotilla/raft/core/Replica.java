package io.flotilla.raft.core;

import io.flotilla.raft.message.RaftMessage;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.quorum.Quorum;
import io.flotilla.raft.trust.LostTail;
import io.flotilla.raft.trust.Trust;
import io.flotilla.raft.trust.Trust.Event;
import java.util.function.IntPredicate;

/** What every part of one core shares: who this replica is, its term, vote, role, log, and what it has to say. */
final class Replica {
    final RaftOptions options;
    final SafetyRules rules;
    final RaftLog log;
    final Outbox outbox;

    /** The incarnation in which this replica is readmitted if it has lost its memory. */
    private final long newIncarnation;

    private final IntPredicate isUp = this::isUp;
    /** Its vote is {@link HardState#FORGOTTEN} exactly while {@link #trust} does not vote. */
    private HardState hardState;

    private Trust trust;
    private Role role = Role.FOLLOWER;
    private int leaderId = RaftCore.NO_NODE;
    private NodeSet upNodes = NodeSet.EMPTY;
    private Configuration forced;

    private long nowNanos;

    /** The log has earlier terms, and since the start no leader has shown that the group used no later ones. */
    private boolean mayRepeatTerms;

    Replica(RaftOptions options, DurableState found, SafetyRules rules, long newIncarnation) {
        this.newIncarnation = newIncarnation;
        this.options = options;
        this.rules = rules;
        this.log = new RaftLog(found, rules);
        boolean onlyJournalShowsLoss =
                found.hardState().isForgetful() && found.trust().votes();
        this.trust = onlyJournalShowsLoss ? found.trust().after(Event.STATE_LOST) : found.trust();
        boolean isFoundOut = !trust.votes() && !found.hardState().isForgetful();
        int term = found.hardState().term();
        this.mayRepeatTerms = log.lastTerm() > 0;
        this.outbox = new Outbox(isFoundOut ? new HardState(term, RaftCore.NO_NODE) : found.hardState(), rules);
        this.hardState = isFoundOut ? new HardState(term, HardState.FORGOTTEN) : found.hardState();
    }

    int id() {
        return options.nodeId();
    }

    int term() {
        return hardState.term();
    }

    HardState hardState() {
        return hardState;
    }

    Role role() {
        return role;
    }

    boolean isLeader() {
        return role == Role.LEADER;
    }

    int leaderId() {
        return leaderId;
    }

    Configuration configuration() {
        return forced == null ? log.configuration() : forced;
    }

    /** The configuration imposed from outside that is not in the log yet, or null. */
    Configuration forced() {
        return forced;
    }

    /** Puts a configuration in force that nobody has agreed to, or, with null, the log's own again. */
    void force(Configuration configuration) {
        forced = configuration;
    }

    void become(Role newRole, int newLeaderId) {
        role = newRole;
        leaderId = newLeaderId;
        mayRepeatTerms &= newRole != Role.CANDIDATE && newLeaderId == RaftCore.NO_NODE;
    }

    /** The term in which to stand; see {@link RaftOptions#maxSkippedTerms}. */
    int nextTerm() {
        int max = options.maxSkippedTerms();
        if (!mayRepeatTerms || max == 0 || configuration().voters().size() < 2) {
            return term() + 1;
        }
        // The least skip passes ordinary elections. The random rest keeps two restarts from one state apart.
        return term() + 1 + max - Math.floorMod(newIncarnation, max - max / 4);
    }

    void forgetLeader() {
        leaderId = RaftCore.NO_NODE;
    }

    /**
     * Enters a later term, in which this replica has not voted. What was forgotten stays so. A replica that missed a forced recovery
     * loses its vote in the same write: with the new term and the old members, it could otherwise depose the recovery's leader.
     */
    void enterTerm(int term) {
        if (missedRecoveryBefore(term)) {
            on(Event.RECOVERY_MISSED);
        }
        clearVote(term);
    }

    Trust trust() {
        return trust;
    }

    /** The only way in which the trust changes. A vote that is lost or regained is part of the next hard state. */
    void on(Event event) {
        boolean voted = trust.votes();
        trust = trust.after(event);
        if (trust.votes() != voted) {
            clearVote(term());
        }
    }

    private void clearVote(int term) {
        hardState = new HardState(term, trust.votes() ? RaftCore.NO_NODE : HardState.FORGOTTEN);
    }

    /** True if this replica has entries, and a term is its first sign of a forced recovery. */
    boolean hasLogFromBeforeRecovery(int term) {
        return log.lastIndex() > 0 && missedRecoveryBefore(term);
    }

    boolean missedRecoveryBefore(int term) {
        return rules.abstainsAfterRecovery(RecoveryTerms.isRecoveryBetween(term(), term));
    }

    /** True if this replica lost what it had promised, and has not been readmitted. */
    boolean isForgetful() {
        return !trust.votes();
    }

    /**
     * True if this replica runs on an earlier disk again, and finds that out just now: others know it in an {@code incarnation} that came
     * after the one it is in. What that has promised is lost with its disk.
     */
    boolean isOutlivedBy(long incarnation) {
        boolean isAnother = incarnation != Configuration.FIRST_INCARNATION
                && incarnation != log.configuration().incarnation(id());
        return !isForgetful() && rules.hasForgotten(isAnother);
    }

    long newIncarnation() {
        return newIncarnation;
    }

    /** True if a candidate whose log ends there may lack entries that this replica acknowledged and lost. */
    boolean mayHaveLostMoreThan(int lastTerm, long lastIndex) {
        LostTail lostTail = trust.lostTail();
        return lostTail != null && !rules.isUpToDate(lastTerm, lastIndex, lostTail.lastTerm(), lostTail.lastIndex());
    }

    /** True if this replica may vote and be counted, as far as its memory goes. */
    boolean remembers() {
        return rules.mayTakePart(isForgetful());
    }

    /** Leads, and has committed in its own term (Raft section 8). */
    boolean hasCommittedInTerm() {
        return isLeader() && log.termAt(log.commitIndex()) == term();
    }

    long nowNanos() {
        return nowNanos;
    }

    void setNow(long nanos) {
        nowNanos = nanos;
    }

    void voteFor(int candidate) {
        hardState = new HardState(term(), candidate);
    }

    /** Sends {@code message} as soon as the current term and vote are durable. */
    void send(int to, RaftMessage message) {
        outbox.send(to, message, hardState);
    }

    void nodeUp(int node) {
        upNodes = upNodes.with(node);
    }

    void nodeDown(int node) {
        upNodes = upNodes.without(node);
    }

    NodeSet peersUp() {
        return upNodes;
    }

    boolean isUp(int node) {
        return node == id() || upNodes.contains(node);
    }

    /** True if this replica leads or follows a leader whose node is up: no reason for an election (thesis 4.2.3). */
    boolean hasLiveLeader() {
        return leaderId != RaftCore.NO_NODE && isUp(leaderId);
    }

    boolean isQuorumUp() {
        return Quorum.isQuorum(rules.deciding(configuration()), isUp);
    }
}
