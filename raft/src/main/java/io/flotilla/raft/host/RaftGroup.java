package io.flotilla.raft.host;

import io.flotilla.raft.core.ChangeResult;
import io.flotilla.raft.core.Envelope;
import io.flotilla.raft.core.HardState;
import io.flotilla.raft.core.LogMark;
import io.flotilla.raft.core.ProposeResult;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.Ready;
import io.flotilla.raft.core.Replicate;
import io.flotilla.raft.core.Role;
import io.flotilla.raft.core.SendSnapshot;
import io.flotilla.raft.core.SoftState;
import io.flotilla.raft.core.TransferResult;
import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.message.EntryKind;
import io.flotilla.raft.message.RaftMessage;
import io.flotilla.raft.message.VoteRequest;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.netty.buffer.ByteBuf;
import java.util.function.IntPredicate;

/**
 * One group at work: passes inputs to its core and carries out each {@link Ready} in the order it demands. Used on its
 * shard's loop only. An exception from the core or from storage is a broken invariant: it stops this group and no other.
 */
public final class RaftGroup {
    /**
     * How a group is treated among others.
     *
     * @param internal ticked, and so elected, before other groups
     * @param promptCommits followers hear of a commit in the same turn of the loop; otherwise with the next entries or
     *     heartbeat, which saves messages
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

    /** A group counts as in use for so long after it committed records. */
    private static final long IN_USE_NANOS = 60_000_000_000L;

    private final GroupId id;
    private final RaftCore core;
    private final GroupStorage storage;
    private final GroupListener listener;
    private final Outbox outbox;
    private final GroupHost host;
    private final Options options;

    private final EntryBytes entries;
    private final FollowerFeed feed;
    private final SnapshotFeed snapshots;
    private final SnapshotIntake intake;
    private final Succession succession;

    private final PendingReads reads = new PendingReads();
    private NodeSet announcedTo = NodeSet.EMPTY;

    /** The payload of the message being stepped, which may be a part of a snapshot; else null. */
    private ByteBuf receivedPayload;

    private LogMark lastMark;
    private Role role = Role.FOLLOWER;
    private NodeSet inSync = NodeSet.EMPTY;
    private long copiedIndex;

    /** The term of the last commit. A term's first commit is its opening entry, which says nothing about use. */
    private int committedTerm;

    private boolean wasUsed;
    private long usedNanos;
    private boolean incomplete;
    private boolean awaitsDisk = true;
    private boolean working;
    private boolean closed;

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
        this.incomplete = core.isIncomplete();
        this.storage = storage;
        this.listener = listener;
        this.outbox = outbox;
        this.host = host;
        this.options = options;
        this.entries = new EntryBytes(storage);
        this.feed = new FollowerFeed(this, storage, outbox, host);
        this.snapshots = new SnapshotFeed(this, storage, outbox, host.linkThrottle());
        this.intake = new SnapshotIntake(this, storage, listener, new IncomingSnapshot(host.allocator()));
        this.succession = new Succession(core, host, id, options);
    }

    public GroupId id() {
        return id;
    }

    /** The consensus state, to look at only. */
    public RaftCore core() {
        return core;
    }

    public boolean isClosed() {
        return closed;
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
        if (closed) {
            bytes.release();
            return new ProposeResult.NotLeader(RaftCore.NO_NODE);
        }
        ProposeResult result = core.propose(kind, indexCount, bytes.readableBytes());
        if (result instanceof ProposeResult.Accepted) {
            entries.propose(bytes);
            input(() -> {});
        } else {
            bytes.release();
        }
        return result;
    }

    /** Whether the group is inside one of its callbacks, so that an entry proposed now reaches storage only after that returns. */
    public boolean defersProposals() {
        return working;
    }

    /**
     * Proposes the next configuration of the group; see {@link RaftCore#proposeConfiguration}. What comes of it is told by
     * {@link GroupListener#membersChanged}.
     */
    public ChangeResult proposeConfiguration(Configuration next) {
        if (closed) {
            return new ChangeResult.NotLeader(RaftCore.NO_NODE);
        }
        ChangeResult result = core.proposeConfiguration(next);
        input(() -> {});
        return result;
    }

    /** Says who is to lead once this leader has lost its vote; see {@link RaftCore#nameSuccessor}. */
    public void nameSuccessor(int node) {
        core.nameSuccessor(node);
    }

    /** Makes this replica the only voter, unsafely; see {@link RaftCore#forceSoleVoter}. Returns why not, or null. */
    public String forceSoleVoter(int term) {
        if (closed) {
            return "this replica has stopped";
        }
        String obstacle = core.forceSoleVoter(term);
        input(() -> {});
        return obstacle;
    }

    /** Has the group begin anew with this empty replica alone, unsafely; see {@link RaftCore#foundAnew}. Returns why not, or null. */
    public String foundAnew(int term) {
        if (closed) {
            return "this replica has stopped";
        }
        String obstacle = core.foundAnew(term);
        input(() -> {});
        return obstacle;
    }

    /**
     * Asks up to which index a linearizable read must see the log; works on any replica that knows its leader. Many reads share
     * one round of messages. The callback is called exactly once, perhaps before this returns, and within two election
     * timeouts.
     */
    public void readIndex(ReadIndexCallback callback) {
        if (closed) {
            callback.failed();
            return;
        }
        long readId = reads.add(callback);
        input(() -> core.readIndex(readId));
    }

    /** Applies {@link RaftCore#requireCopies} and {@link RaftCore#setMaxLag}. */
    public void configureInSync(int requiredCopies, long maxLagNanos) {
        core.requireCopies(requiredCopies);
        core.setMaxLag(maxLagNanos);
        reportReplication();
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

    /** The log is durable up to this index; must not be called for what has been truncated since. */
    public void appended(long index) {
        if (lastMark != null) {
            input(() -> core.appended(new LogMark(Math.min(index, lastMark.index()), lastMark.generation())));
        }
    }

    /** The log now begins with the entry at this index. */
    public void compacted(long firstIndex) {
        input(() -> core.compacted(firstIndex));
    }

    /** Starts an election now, if this replica may. */
    public void campaign() {
        input(core::campaign);
    }

    /**
     * Hands leadership to this node.
     *
     * @return what became of it at once; success shows as a change of role
     */
    public TransferResult transferLeadership(int target) {
        if (closed) {
            return TransferResult.NOT_LEADER;
        }
        TransferResult result = core.transferLeadership(target);
        input(() -> {});
        return result;
    }

    /**
     * Hands leadership to the most caught-up voter that can be reached. What was proposed before may still be committed.
     *
     * @return false when this replica does not lead, or nobody can take over
     */
    public boolean handOver() {
        return handOver(node -> true);
    }

    /** Hands leadership over as {@link #handOver()} does, to one of the nodes that are allowed. */
    public boolean handOver(IntPredicate allowed) {
        return transferLeadership(core.mostCaughtUpVoter(allowed)) == TransferResult.STARTED;
    }

    /** Resigns so that the others elect a leader; see {@link RaftCore#stepDown}. Returns whether it did. */
    public boolean stepDown() {
        if (closed) {
            return false;
        }
        core.time(host.nanoTime());
        boolean steppedDown = core.stepDown();
        input(() -> {});
        return steppedDown;
    }

    /** Stops the group because of a broken invariant or a failed disk, and says so once. */
    public void fail(Throwable cause) {
        if (!closed) {
            close();
            host.remove(this);
            listener.failed(cause);
        }
    }

    void tick() {
        entries.tick();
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

    /** True if the group committed records lately, so that clients are likely to wait for it. */
    boolean isInUse() {
        return wasUsed && host.nanoTime() - usedNanos < IN_USE_NANOS;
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

    void peerDown(int node) {
        succession.peerDown(node);
        snapshots.peerDown(node);
        input(() -> core.nodeDown(node));
    }

    /** Takes a message; the payload stays the caller's. */
    void receive(int from, RaftMessage message, ByteBuf payload) {
        boolean isLeader = from == core.leaderId() && message.term() == core.term();
        if (isLeader && message instanceof AppendRequest && !options.internal() && !storage.hasRoom()) {
            // It asks until it is answered, and sends entries again only then. Internal groups have little to write.
            return;
        }
        try {
            RaftMessage step = message instanceof AppendRequest append ? entries.open(append, payload) : message;
            receivedPayload = payload;
            if (step instanceof VoteRequest request) {
                succession.askedForVote(request);
            }
            input(() -> {
                if (!(step instanceof AppendRequest request) || canContinueWith(request)) {
                    core.step(from, step);
                }
            });
        } catch (IllegalArgumentException e) {
            // The fault is the sender's or the wire's, not this replica's. The leader sends again what got no answer.
            listener.refused(from, e.getMessage());
        } finally {
            receivedPayload = null;
            entries.close();
        }
    }

    private boolean canContinueWith(AppendRequest request) {
        long first = core.firstNewIndex(request);
        if (first == 0) {
            return true;
        }
        if (!storage.continueFrom(first - 1, request.purged())) {
            listener.stale();
            return false;
        }
        return listener.takesEntries(request) && (!core.isAddedBackBy(request) || listener.keepsLogWhenAddedBack());
    }

    /** Tells up-to-date followers how far entries are committed, where nothing else has told them. */
    void sendCommitNotices() {
        if (!closed && role == Role.LEADER) {
            feed.sendCommitNotices();
        }
    }

    void close() {
        closed = true;
        entries.dropProposed();
        snapshots.stop();
        intake.drop();
        reads.failAll();
    }

    /** Takes part from now on. */
    public void start() {
        announce();
        host.started(this);
        input(() -> {
            if (succession.standsFirst()) {
                core.campaign();
            }
        });
    }

    /** Has the core take an input, and carries out what comes of it. */
    void input(Runnable action) {
        if (closed) {
            return;
        }
        try {
            core.time(host.nanoTime());
            action.run();
            work();
        } catch (RuntimeException | Error e) {
            // The core believes that all it asked for was done.
            fail(e);
        }
    }

    /** Carries out what the core asks until it asks nothing more. Inputs made meanwhile are picked up by the same loop. */
    private void work() {
        if (working || closed) {
            return;
        }
        working = true;
        try {
            while (!closed && core.hasReady()) {
                carryOut(core.ready());
            }
        } finally {
            working = false;
        }
        if (incomplete && !closed && !core.isIncomplete()) {
            incomplete = false;
            storage.complete();
        }
        reportReplication();
        // The answer that a commit still needs will wake the loop anyway.
        setAwaitsDisk(closed || !core.awaitsFollowers());
        if (!closed && (core.needsTicks() || entries.isFlushOwed())) {
            host.needsTicks(this);
        }
    }

    private void setAwaitsDisk(boolean awaits) {
        if (awaitsDisk != awaits) {
            awaitsDisk = awaits;
            storage.setDurabilityAwaited(awaits);
        }
    }

    private void reportReplication() {
        if (!closed && inSync != core.inSyncReplicas()) {
            inSync = core.inSyncReplicas();
            listener.inSyncChanged(inSync);
        }
        if (!closed && role == Role.LEADER && copiedIndex != core.copiedIndex()) {
            copiedIndex = core.copiedIndex();
            listener.copied(copiedIndex);
        }
    }

    private void carryOut(Ready ready) {
        for (Envelope envelope : ready.messages()) {
            outbox.add(envelope.to(), id, envelope.message(), null);
        }
        HardState state = ready.hardState();
        if (state != null) {
            storage.persist(state, () -> input(() -> core.hardStatePersisted(state)));
        }
        lastMark = ready.mark();
        if (ready.truncateFrom() > 0) {
            storage.truncateFrom(ready.truncateFrom());
        }
        entries.append(ready.entries());
        if (ready.part() != null) {
            intake.take(ready.part(), receivedPayload);
        }
        if (ready.install() != null) {
            intake.install(ready.install());
        }
        if (ready.softState() != null) {
            changeRole(ready.softState());
        }
        if (ready.commitIndex() > 0) {
            committed(ready.commitIndex());
        }
        if (ready.members() != null) {
            announce();
            listener.membersChanged(ready.members());
        }
        reads.end(ready.reads());
        for (Replicate intent : ready.replications()) {
            feed.replicate(intent);
        }
        for (SendSnapshot intent : ready.snapshots()) {
            snapshots.send(intent);
        }
    }

    /** Tells members that have not been told yet that this group is open here. */
    private void announce() {
        NodeSet members = core.configuration().members().without(host.nodeId());
        host.announceOpen(this, members.minus(announcedTo));
        announcedTo = members;
    }

    private void changeRole(SoftState state) {
        boolean stands = isCandidate(state.role());
        if (stands || isCandidate(role)) {
            host.stands(this, stands);
        }
        role = state.role();
        succession.roleChanged();
        snapshots.stop();
        listener.roleChanged(state.role(), state.leaderId(), state.term());
    }

    private static boolean isCandidate(Role role) {
        return role == Role.CANDIDATE || role == Role.PRE_CANDIDATE;
    }

    /** True if this replica has no leader and does not stand for election yet. */
    boolean waitsForLeader() {
        return role == Role.FOLLOWER && core.leaderId() == RaftCore.NO_NODE;
    }

    private void committed(long commitIndex) {
        if (committedTerm == core.term()) {
            wasUsed = true;
            usedNanos = host.nanoTime();
        }
        committedTerm = core.term();
        intake.reached(commitIndex);
        listener.committed(commitIndex);
        if (role == Role.LEADER) {
            host.owesNotices(this, options.promptCommits());
        }
    }
}
