package io.flotilla.raft.host;

import io.flotilla.raft.core.ChangeResult;
import io.flotilla.raft.core.ProposeResult;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.TransferResult;
import io.flotilla.raft.message.EntryKind;
import io.flotilla.raft.message.RaftMessage;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.trust.Trust;
import io.netty.buffer.ByteBuf;
import java.util.function.IntPredicate;

/**
 * One group at work: what its owner and its host can ask of it. {@link GroupDriver} carries out the results. Used on its
 * shard's loop only. An exception from the core or from storage is a broken invariant: it stops this group and no other.
 */
public final class RaftGroup implements LeaderControl {
    /**
     * How a group is treated among others.
     *
     * @param internal ticked, and so elected, before other groups
     * @param promptCommits all followers get entries and hear of commits in the same turn of the loop; otherwise the messages that
     *     no commit waits for are {@linkplain DeferredSends deferred}
     * @param first what this replica does about the group's first leader
     * @param preferred the node whose replica is to stand first, or {@link RaftCore#NO_NODE} if that is not known
     */
    public record Options(boolean internal, boolean promptCommits, FirstElection first, int preferred) {
        public Options(boolean internal, boolean promptCommits, FirstElection first) {
            this(internal, promptCommits, first, RaftCore.NO_NODE);
        }
    }

    /** How a replica of a fresh group goes about the first election. */
    public enum FirstElection {
        /** Stands as soon as a majority can be reached. */
        STAND,
        /** Leaves it to the one that stands, for a while. */
        HOLD_BACK,
        /** As in any other election. */
        AS_ALWAYS
    }

    private final GroupId id;
    private final RaftCore core;
    private final GroupListener listener;
    private final GroupHost host;
    private final Options options;
    private final Succession succession;
    private final ElectionWitness witness;
    private final GroupDriver driver;

    RaftGroup(
            GroupId id,
            RaftCore core,
            GroupStorage storage,
            GroupListener listener,
            Outbox outbox,
            GroupHost host,
            Options options) {
        this.id = id;
        this.core = core;
        this.listener = listener;
        this.host = host;
        this.options = options;
        this.succession = new Succession(core, host, id, options);
        core.yieldWhile(succession::isOutranked);
        this.witness = new ElectionWitness(core, host.nodeId());
        this.driver = new GroupDriver(this, storage, listener, outbox, host, succession, witness);
    }

    public GroupId id() {
        return id;
    }

    /** The consensus state, to look at only. */
    public RaftCore core() {
        return core;
    }

    @Override
    public ElectionCause electionCause() {
        return witness.cause();
    }

    public boolean isClosed() {
        return driver.isClosed();
    }

    Options options() {
        return options;
    }

    /**
     * Proposes one entry; ownership of the bytes passes, whatever the answer.
     *
     * @param indexCount log indexes the entry spans: its records, or one
     */
    public ProposeResult propose(EntryKind kind, int indexCount, ByteBuf bytes) {
        if (isClosed()) {
            bytes.release();
            return new ProposeResult.NotLeader(RaftCore.NO_NODE);
        }
        ProposeResult result = core.propose(kind, indexCount, bytes.readableBytes());
        if (result instanceof ProposeResult.Accepted) {
            driver.proposed(bytes);
        } else {
            bytes.release();
        }
        return result;
    }

    /** Whether the group is inside one of its callbacks, so that an entry proposed now reaches storage only after that returns. */
    public boolean defersProposals() {
        return driver.isWorking();
    }

    /**
     * Proposes the next configuration of the group; see {@link RaftCore#proposeConfiguration}. What comes of it is told by
     * {@link GroupListener#membersChanged}.
     */
    public ChangeResult proposeConfiguration(Configuration next) {
        if (isClosed()) {
            return new ChangeResult.NotLeader(RaftCore.NO_NODE);
        }
        ChangeResult result = core.proposeConfiguration(next);
        input(() -> {});
        return result;
    }

    /** Gives up this replica's vote until a leader readmits it; see {@link RaftCore#forget}. */
    public void forget(Trust.Event cause) {
        input(() -> core.forget(cause));
    }

    /** Says who is to lead once this leader has lost its vote; see {@link RaftCore#nameSuccessor}. */
    public void nameSuccessor(int node) {
        core.nameSuccessor(node);
    }

    /** Makes this replica the only voter, unsafely; see {@link RaftCore#forceSoleVoter}. Returns why not, or null. */
    public String forceSoleVoter(int term) {
        if (isClosed()) {
            return "this replica has stopped";
        }
        return afterForcing(core.forceSoleVoter(term));
    }

    /** See {@link RaftCore#learnRecovery}. */
    public void learnRecovery(int term) {
        if (term > core.term()) {
            input(() -> core.learnRecovery(term));
        }
    }

    /** Has the group begin anew with this empty replica alone, unsafely; see {@link RaftCore#foundAnew}. Returns why not, or null. */
    public String foundAnew(int term) {
        if (isClosed()) {
            return "this replica has stopped";
        }
        return afterForcing(core.foundAnew(term));
    }

    private String afterForcing(String obstacle) {
        if (obstacle == null) {
            witness.forced();
        }
        input(() -> {});
        return obstacle;
    }

    /**
     * Asks up to which index a linearizable read must see the log; works on any replica that knows its leader. Many reads share
     * one round of messages. The callback is called exactly once, perhaps before this returns, and within the time that
     * {@link RaftCore#readIndex} states.
     */
    public void readIndex(ReadIndexCallback callback) {
        if (isClosed()) {
            callback.failed();
            return;
        }
        driver.readIndex(callback);
    }

    /** Applies {@link RaftCore#requireCopies} and {@link RaftCore#setMaxLag}. */
    public void configureInSync(int requiredCopies, long maxLagNanos) {
        core.requireCopies(requiredCopies);
        core.setMaxLag(maxLagNanos);
        driver.reportReplication();
    }

    /** Counts the voters whose brokers are up, this one included, whether or not they have opened their replicas. */
    public int votersOnLiveBrokers() {
        NodeSet voters = core.configuration().allVoters();
        int count = 0;
        for (int i = 0; i < voters.size(); i++) {
            count += voters.get(i) == host.nodeId() || host.isUp(voters.get(i)) ? 1 : 0;
        }
        return count;
    }

    /** The followers that have told this leader that they are short of space. */
    public NodeSet fullFollowers() {
        return driver.fullFollowers().nodes();
    }

    /** Whether commits use the reserve of {@link #fullFollowers}. The owner must then propose no records that can wait. */
    public boolean needsFullFollowers() {
        return driver.fullFollowers().areNeeded();
    }

    /**
     * Chooses the follower that a consumer should read from, and prepares it for that; see {@link ReadReplicas}.
     *
     * @return one of the candidates, or {@link RaftCore#NO_NODE} if none qualifies or this replica does not lead
     */
    public int chooseReadReplica(NodeSet candidates) {
        return isClosed() ? RaftCore.NO_NODE : driver.readReplicas().choose(candidates);
    }

    /** A consumer reads from this replica, or waits for its next commit. A follower then gets entries and commits without delay. */
    public void consumerFetched() {
        driver.consumers().fetched();
    }

    /** The set of {@linkplain GroupHost#setUnfit unfit} or {@linkplain GroupHost#setCongested congested} brokers has changed. */
    void brokersChanged() {
        if (!driver.readReplicas().isEmpty() || driver.consumers().state() != FollowerReport.Consumers.NONE) {
            input(driver.consumers()::publish);
        }
    }

    /** The log is durable up to this index; must not be called for what has been truncated since. */
    public void appended(long index) {
        driver.appended(index);
    }

    /** The log now begins with the entry at this index. */
    public void compacted(long firstIndex) {
        input(() -> core.compacted(firstIndex));
    }

    /** Starts an election now, if this replica may. */
    public void campaign() {
        input(core::campaign);
    }

    /** Hands leadership to this node, and gives no reason. */
    public TransferResult transferLeadership(int target) {
        return transferLeadership(target, "");
    }

    @Override
    public TransferResult transferLeadership(int target, String reason) {
        if (isClosed()) {
            return TransferResult.NOT_LEADER;
        }
        TransferResult result = core.transferLeadership(target);
        if (result == TransferResult.STARTED) {
            witness.handingOver(reason);
        }
        input(() -> {});
        return result;
    }

    @Override
    public boolean handOver(IntPredicate allowed, String reason) {
        return transferLeadership(core.mostCaughtUpVoter(allowed), reason) == TransferResult.STARTED;
    }

    /** Resigns so that the others elect a leader; see {@link RaftCore#stepDown}. Returns whether it did. */
    public boolean stepDown(String reason) {
        if (isClosed()) {
            return false;
        }
        core.time(host.nanoTime());
        boolean steppedDown = core.stepDown();
        if (steppedDown) {
            witness.steppedDown(reason);
        }
        input(() -> {});
        return steppedDown;
    }

    /** Stops the group because of a broken invariant or a failed disk, and says so once. */
    public void fail(Throwable cause) {
        if (!isClosed()) {
            close();
            host.remove(this);
            listener.failed(cause);
        }
    }

    void tick() {
        driver.tick();
        if (succession.holdsBack()) {
            host.needsTicks(this);
        } else if (succession.takeTurn() || succession.standsAgain()) {
            campaign();
        } else {
            input(core::tick);
        }
    }

    /** True if this replica is to stand for election without waiting for its timer. */
    boolean hasTurn() {
        return succession.hasTurn();
    }

    /** Stands for election if it is this replica's turn. */
    void takeTurn() {
        input(() -> {
            if (succession.takeTurn()) {
                core.campaign();
            }
        });
    }

    /** See {@link GroupDriver#isInUse}. */
    boolean isInUse() {
        return driver.isInUse();
    }

    void peerUp(int node) {
        input(() -> {
            core.nodeUp(node);
            if (succession.standsFirst()) {
                core.campaign();
            }
        });
    }

    /** A peer sees this broker again. While it took it for down, also by mistake, it took nothing from it. */
    void peerMissed(int node) {
        input(() -> core.sendFailed(node));
    }

    void peerDown(int node, ElectionCause.Kind how) {
        witness.peerDown(node, how);
        succession.peerDown(node);
        driver.peerDown(node);
    }

    /** Takes a message; the payload stays the caller's. */
    void receive(int from, RaftMessage message, ByteBuf payload) {
        driver.receive(from, message, payload);
    }

    void close() {
        driver.close();
    }

    /** Takes part from now on. */
    public void start() {
        driver.announce();
        host.started(this);
        input(() -> {
            if (succession.standsFirst()) {
                core.campaign();
            }
        });
    }

    /** See {@link GroupDriver#input}. */
    void input(Runnable action) {
        driver.input(action);
    }

    /** See {@link GroupDriver#waitsForLeader}. */
    boolean waitsForLeader() {
        return driver.waitsForLeader();
    }
}
