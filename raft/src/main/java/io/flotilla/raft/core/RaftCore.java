package io.flotilla.raft.core;

import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.message.EntryKind;
import io.flotilla.raft.message.RaftMessage;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.trust.Trust;
import io.flotilla.raft.trust.Trust.Event;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;

/**
 * One replica of one Raft group, as a deterministic state machine. Inputs are the public methods; outputs are collected
 * and drained with {@link #ready()}. One thread owns it; nothing blocks.
 *
 * <p>After any input, while {@link #hasReady()}, the host drains and carries out {@link #ready()} (see {@link Ready} for
 * what must happen before what). After an {@link InvariantViolation} the core must not be used any more.
 *
 * <p>Liveness is the host's: it exchanges heartbeats per pair of brokers, not per group, and tells the core with
 * {@link #nodeUp} and {@link #nodeDown}. "Up" must mean that a round trip worked lately, and a restarted node (or a
 * replica stopped on a living node) must be told as down, then up. Everybody is down until told.
 */
public final class RaftCore implements QuorumView {

    private final Replica replica;
    private final RaftLog log;
    private final Election election;
    private final Following following;
    private final Leading leading;
    private final Replication replication;
    private final Roles roles;
    private final Reads reads;
    private final Lease lease;
    private final Completion completion;
    private final Inbox inbox;
    private final LogChecks checks;
    private boolean isTimeKnown;
    private final Output output;
    private long noticedCommitIndex;

    /** A replica that continues from what recovery found. {@code random} spreads election timeouts. */
    public RaftCore(RaftOptions options, DurableState found, RandomGenerator random) {
        this(options, found, random, SafetyRules.RAFT);
    }

    /** A replica that keeps to other rules than {@link SafetyRules#RAFT}, which only tests of the checkers can make. */
    public RaftCore(RaftOptions options, DurableState found, RandomGenerator random, SafetyRules rules) {
        long life = random.nextLong() >>> 2 | 1; // Never 0, the first incarnation.
        replica = new Replica(options, found, rules, life);
        log = replica.log;
        lease = new Lease(replica);
        reads = new Reads(replica, lease, life);
        election = new Election(replica, lease, random);
        following = new Following(replica);
        leading = new Leading(replica, lease);
        replication = leading.replication();
        roles = new Roles(replica, election, following, leading, reads, lease);
        completion = new Completion(replica, following, life);
        inbox = new Inbox(replica, roles, election, following, leading, reads, lease, completion);
        checks = new LogChecks(replica, following, roles);
        output = new Output(replica, replication, reads, found.hardState());
    }

    // ---- time and liveness

    @Override
    public boolean isBehindCommit() {
        return replica.log.durableIndex() < replica.log.commitIndex();
    }

    /** True if this replica leads, and its own disk can complete no commit until another follower's answer has arrived. */
    public boolean awaitsFollowers() {
        return replication.awaitsFollowers();
    }

    /** True if {@link #tick()} matters now: something is awaited that may never come. An idle group needs no ticks. */
    public boolean needsTicks() {
        return reads.isPending()
                || completion.isPending()
                || (replica.isLeader() ? leading.needsTicks() : election.isTimerRunning() || roles.mayBeTrusted());
    }

    /**
     * What time it is, in nanoseconds of a monotonic clock; to be told before every other input. Also where this replica has no leases
     * ({@link RaftOptions#leaseNanos}): a leader that has some asks for a promise, and without time that would never end. Only
     * differences count.
     */
    public void time(long nanos) {
        replica.setNow(nanos);
        if (!isTimeKnown) {
            isTimeKnown = true;
            if (replica.term() > 0) {
                lease.promiseAgain();
            }
        }
    }

    /** One unit of the host's time has passed. Ticks at other times than {@link #needsTicks()} do no harm. */
    public void tick() {
        completion.tick();
        roles.tick();
    }

    /** The node of a peer can be reached again. Nothing happens if it was up; a restart must be told as down first. */
    public void nodeUp(int node) {
        replica.nodeUp(node);
        replication.nodeUp(node);
    }

    /**
     * The node of a peer cannot be reached, or does not run this group. A leader there is forgotten: if it still leads when
     * the node is back, it says so, and if it restarted in between, it does not.
     */
    public void nodeDown(int node) {
        replica.nodeDown(node);
        replication.nodeDown(node);
        if (replica.isLeader()) {
            leading.inSync().update();
        }
        if (node == replica.leaderId()) {
            roles.becomeFollower(replica.term(), NO_NODE);
        }
    }

    // ---- elections and leadership

    /** Stands for election now, if this replica is a voter and knows of no leader that lives. Pre-vote comes first. */
    public void campaign() {
        roles.campaign();
    }

    /**
     * Hands the lead to {@code target} once it has the whole log (thesis 3.10). Until then proposals are refused. The leader
     * gives up after a time that follows the target's recent responses.
     */
    public TransferResult transferLeadership(int target) {
        return replica.isLeader() ? leading.startTransfer(target) : TransferResult.NOT_LEADER;
    }

    /** True while this leader hands over, and so refuses proposals. */
    public boolean isTransferring() {
        return leading.transfer().isActive();
    }

    /**
     * Resigns and leaves the next election to the others, for a leader that cannot send them its log and so cannot transfer. This
     * replica still refuses its vote to candidates with less of the log, so a winner has every committed entry. It stands again if
     * nobody wins within ten seconds after the lease. Needs {@link #time}.
     *
     * @return false, with nothing changed, if this replica does not lead or the other reachable voters are no majority
     */
    public boolean stepDown() {
        return roles.stepDown();
    }

    /**
     * Delays this replica's elections by a few timeouts while another voter should lead instead. That changes no vote, so this replica
     * still wins if the other cannot.
     *
     * @param isOutranked asked only when the election timer has expired
     */
    public void yieldWhile(BooleanSupplier isOutranked) {
        election.yieldWhile(isOutranked);
    }

    /** The voter that has most of the log, of those that are allowed and could take over, or {@link #NO_NODE}. */
    public int mostCaughtUpVoter(IntPredicate allowed) {
        return replication.mostCaughtUpVoter(allowed);
    }

    // ---- members

    /**
     * Proposes the next configuration, as {@link io.flotilla.raft.quorum.ConfigurationPlan} makes them. It is in force at once.
     * Refused unless this leader has committed in its term, the configuration in force is committed (leaving a joint one
     * backwards aside), no transfer is under way, it is one step, and whoever is to vote newly has caught up. A leader
     * without a vote in a committed configuration hands over and steps down (thesis 4.2.2).
     */
    public ChangeResult proposeConfiguration(Configuration next) {
        return replica.isLeader() ? leading.change(next) : new ChangeResult.NotLeader(replica.leaderId());
    }

    /** Says who is to lead rather than others, if it can, once this leader has lost its vote and makes way. */
    public void nameSuccessor(int node) {
        leading.nameSuccessor(node);
    }

    /**
     * Makes this replica the only voter of its group, whatever the other members hold or have promised. <b>Unsafe</b>: what they
     * acknowledged and this replica lacks is lost, and they can elect a leader of their own until they learn the new term. For people to decide, when
     * a majority is lost for good; nothing in Flotilla does it by itself. The replica starts a new term, far ahead of its own,
     * in which it opens with a configuration entry that names itself alone; with that everything in its log gets committed.
     *
     * @param term to begin with, if that is at least {@link RecoveryTerms#SKIPPED} ahead of this replica. Which one the others had come to is unknown here, and who remembers
     *     it takes nobody in an earlier one for the leader
     * @return why not, for people, or null when it has begun; success shows as a change of role
     */
    public String forceSoleVoter(int term) {
        String obstacle = obstacleToDecidingAlone();
        if (obstacle != null) {
            return obstacle;
        }
        if (!replica.configuration().members().contains(replica.id())) {
            return "this replica is not a member of its group";
        }
        roles.force(Math.max(term, term() + RecoveryTerms.SKIPPED));
        return null;
    }

    /**
     * Makes this replica, which has no entries and knows no members, the only voter of its group, as if there had never been others.
     * <b>Unsafe</b>: all that the group ever committed is given up, wherever it may be. For people to decide, like
     * {@link #forceSoleVoter}, when nobody is left who has any of it.
     *
     * @param term to begin with. Which one the group had come to is unknown here, and others may remember it: it must be later
     * @return why not, for people, or null when it has begun; success shows as a change of role
     */
    public String foundAnew(int term) {
        String obstacle = obstacleToDecidingAlone();
        if (obstacle != null) {
            return obstacle;
        }
        if (lastIndex() > 0 || !configuration().members().isEmpty()) {
            return "this replica knows its group";
        }
        if (term <= term()) {
            return "the group has come to term " + term();
        }
        roles.force(term);
        return null;
    }

    /** Reports that the group had a leader in this term. A replica that missed a forced recovery before it stops leading and voting. */
    public void learnRecovery(int term) {
        roles.learnRecovery(term);
    }

    /** The checks that the host must pass each message through before {@link #step}. */
    public LogChecks checks() {
        return checks;
    }

    private String obstacleToDecidingAlone() {
        if (replica.hasLiveLeader()) {
            return replica.isLeader() ? "this replica leads" : "node " + replica.leaderId() + " leads, and lives";
        }
        return following.isInstalling() ? "a snapshot is about to take the place of its log" : null;
    }

    /** The host has learned of {@link Event#STATE_LOST} or {@link Event#ROLLBACK_FOUND} after this replica opened. */
    public void forget(Event cause) {
        roles.forget(cause);
    }

    /** The followers of this leader that lost what they had promised (see {@link Trust#votes}). */
    public NodeSet forgetfulPeers() {
        return leading.forgetful();
    }

    @Override
    public Trust trust() {
        return replica.trust();
    }

    @Override
    public boolean isFullMember() {
        Configuration members = configuration();
        return !isForgetful() && !members.isJoint() && members.isVoter(replica.id());
    }

    /** True if {@code node} follows this leader so closely that it may vote, or take over. */
    public boolean isCaughtUp(int node) {
        return replication.isCaughtUp(node);
    }

    // ---- in-sync replicas

    /**
     * The voters that are caught up with this leader, itself included; empty if this replica does not lead. Returns the same object
     * until the members or the term change. Needs {@link #time}.
     */
    public NodeSet inSyncReplicas() {
        return leading.inSync().members();
    }

    /**
     * How many nanoseconds ago a follower durably held all that was committed, as of the last acknowledgement or tick.
     * {@link Long#MAX_VALUE} unless it is one of this leader's {@link #inSyncReplicas}.
     */
    public long lagNanos(int node) {
        return leading.inSync().lagOf(node);
    }

    /** A follower leaves {@link #inSyncReplicas} when it lacks entries that were committed this many nanoseconds ago. */
    public void setMaxLag(long nanos) {
        leading.inSync().setMaxLag(nanos);
    }

    /** Sets how many voters {@link #copiedIndex} counts. Commits still need a majority and no more. */
    public void requireCopies(int copies) {
        replication.requireCopies(copies);
    }

    /** True if {@link #requireCopies} asks for more voters than a commit does. */
    public boolean requiresMoreThanMajority() {
        return replication.requiresMoreThanMajority();
    }

    /** On a leader, the last committed index that as many voters durably hold as {@link #requireCopies} asks for. */
    public long copiedIndex() {
        return replication.copiedIndex();
    }

    @Override
    public boolean hasReachedLeaderCommit() {
        return replica.hasLiveLeader() && following.hasReachedLeaderCommit();
    }

    /** True if the other reachable voters are too few to commit, or to hold the {@linkplain #requireCopies required copies}. */
    public boolean isNeededToCommit() {
        return replication.needsOwnCopy();
    }

    // ---- reads

    /**
     * Asks up to which index a linearizable read must see the log (thesis 6.4). The answer comes in {@link Ready#reads}, at the
     * latest after two election timeouts of ticks, or up to 16 where answers have come later than that.
     *
     * @param readId names the read in the answer; the caller's affair
     */
    public void readIndex(long readId) {
        reads.read(readId);
    }

    // ---- the log

    /** True if this replica leads and would answer a proposal of records with {@link ProposeResult.Full}. */
    public boolean isFull() {
        return replica.isLeader() && leading.isFull();
    }

    /**
     * Proposes an entry of {@code indexCount} indexes. {@code kind} is {@link EntryKind#RECORDS} or, with one index,
     * {@link EntryKind#CONTROL}.
     */
    public ProposeResult propose(EntryKind kind, int indexCount, int sizeInBytes) {
        if (kind != EntryKind.RECORDS && kind != EntryKind.CONTROL) {
            throw new IllegalArgumentException(kind + " entries are not proposed");
        }
        if (!replica.isLeader()) {
            return new ProposeResult.NotLeader(replica.leaderId());
        }
        return leading.propose(kind, indexCount, sizeInBytes);
    }

    /** The log is durable as far as it was written when {@code mark} was handed out (see {@link Ready#mark()}). */
    public void appended(LogMark mark) {
        if (!replica.rules.isSameLog(mark.generation(), log.generation()) || !log.durableTo(mark.index())) {
            return;
        }
        if (replica.isLeader()) {
            leading.advanceCommit();
        } else {
            following.acknowledge();
        }
        noticeCommit();
    }

    /** {@code state}, from a {@link Ready}, is durable. */
    public void hardStatePersisted(HardState state) {
        replica.outbox.persisted(state, replica.hardState());
        if (replica.role() == Role.CANDIDATE && replica.outbox.isPersisted(replica.hardState())) {
            roles.conclude(election.recordOwn());
        }
    }

    /** The log begins at {@code firstIndex} now; everything before is covered by the newest snapshot. */
    public void compacted(long firstIndex) {
        log.compact(firstIndex);
    }

    /** Forgets superseded configurations. The test gets their indexes, and must accept each one in force where a snapshot may end. */
    public void retainConfigurations(LongPredicate isNeeded) {
        log.retainConfigurations(isNeeded);
    }

    /**
     * What {@link Ready#part()} asked for is done.
     *
     * @param heldBytes how many bytes from the snapshot's beginning the host holds now, all of them checked once that is all;
     *     negative if the snapshot cannot be used
     */
    public void partTaken(TakePart part, long heldBytes) {
        following.partTaken(part, heldBytes);
    }

    /** What {@link Ready#install()} asked for is done and durable, and the log is empty behind it. */
    public void snapshotInstalled(InstallSnapshot snapshot) {
        following.snapshotInstalled(snapshot);
        noticeCommit();
    }

    /** What {@link Ready#install()} asked for cannot be done; the log is as it was. */
    public void snapshotFailed(InstallSnapshot snapshot) {
        following.snapshotFailed(snapshot);
    }

    // ---- sending

    /** Chooses the followers that commits await together with the other groups that use this ranking, all on one thread. */
    public void shareRanking(FollowerRanking ranking) {
        replication.shareRanking(ranking);
    }

    /**
     * Has this leader's pending commit await every voter, because it or another group's is late. The groups that share its ranking do the
     * same until the late replica has caught up.
     */
    public void hurryCommit() {
        replication.hurry();
    }

    /** True if this replica leads, and its commits or its transfer wait for this follower. */
    public boolean awaits(int node) {
        return leading.awaits(node);
    }

    /** True if this replica leads, and this follower has lagged while the other voters are too few to commit, or have stalled. */
    public boolean needs(int node) {
        return leading.needs(node);
    }

    /** False if {@code intent} is out of date: the host must then drop it, neither sending nor reporting. */
    public boolean isCurrent(Replicate intent) {
        return replication.isCurrent(intent.peer(), intent);
    }

    /** False if {@code intent} is out of date: the host must then drop it, neither sending nor reporting. */
    public boolean isCurrent(SendSnapshot intent) {
        return replication.isCurrent(intent.peer(), intent);
    }

    /** Entries up to {@code lastIndex}, {@code bytes} in all, were given to the transport for {@code intent}. */
    public void sent(Replicate intent, long lastIndex, int bytes) {
        replication.sent(intent, lastIndex, bytes);
    }

    /** An intent for {@code peer} could not be carried out, or something sent to it was lost. */
    public void sendFailed(int peer) {
        replication.sendFailed(peer);
    }

    // ---- messages

    /** Has a follower acknowledge its log again, for a host that withheld an acknowledgement. */
    public void acknowledge() {
        if (!replica.isLeader() && !following.isInstalling()) {
            following.acknowledge();
        }
    }

    /** Returns the index from which {@code request} would append entries, or 0 if it would append none. Changes nothing. */
    public long firstNewIndex(AppendRequest request) {
        return following.firstNewIndex(request);
    }

    /** A message from the replica of this group on node {@code from}. */
    public void step(int from, RaftMessage message) {
        if (from == replica.id()) {
            throw new InvariantViolation("a message from node " + from + " itself: two replicas share its identity");
        }
        inbox.step(from, message);
        noticeCommit();
    }

    private void noticeCommit() {
        if (log.commitIndex() != noticedCommitIndex) {
            noticedCommitIndex = log.commitIndex();
            reads.committed();
        }
    }

    // ---- output

    /** True if {@link #ready()} has something to say. */
    public boolean hasReady() {
        return !output.isEmpty();
    }

    /** Everything to do since the last call. */
    public Ready ready() {
        Ready ready = output.take();
        if (ready.commitIndex() > 0) {
            replica.on(Event.COMMITTED);
            if (replica.hasCommittedInTerm()) {
                checks.committedAsLeader();
            }
        }
        return ready;
    }

    // ---- state, for the host's decisions and for people

    /** The replica's term. */
    public int term() {
        return replica.term();
    }

    /** What the replica does. */
    public Role role() {
        return replica.role();
    }

    /** The leader of the term as far as known, or {@link #NO_NODE}. */
    public int leaderId() {
        return replica.leaderId();
    }

    /** The nodes told to be up, other than this one. */
    public NodeSet peersUp() {
        return replica.peersUp();
    }

    /** The commit index. */
    public long commitIndex() {
        return log.commitIndex();
    }

    /** The last index of the log, durable or not. */
    public long lastIndex() {
        return log.lastIndex();
    }

    @Override
    public int termAt(long index) {
        return log.termAt(index);
    }

    @Override
    public List<TermGap> gaps() {
        return log.gaps();
    }

    /** The members that were in force at {@code index}: as a snapshot up to there has to say. Of what the log still reaches. */
    public Configuration configurationAt(long index) {
        return log.configurationAt(index);
    }

    @Override
    public Configuration configuration() {
        return replica.configuration();
    }

    /**
     * True if this replica leads and has committed in its own term. Only then does its commit index cover everything that
     * was ever acknowledged, and may offsets be answered from it (Raft section 8).
     */
    public boolean hasCommittedInTerm() {
        return replica.hasCommittedInTerm();
    }

    @Override
    public RaftStatus status() {
        return new RaftStatus(
                replica.id(),
                replica.role(),
                replica.term(),
                replica.hardState().votedFor(),
                replica.leaderId(),
                log.firstIndex(),
                log.commitIndex(),
                log.durableIndex(),
                log.lastIndex(),
                log.lastTerm(),
                replica.configuration(),
                leading.transfer().target(),
                replication.status());
    }
}
