package io.flotilla.raft.host;

import io.flotilla.raft.core.FollowerRanking;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.host.ElectionCause.Kind;
import io.flotilla.raft.message.MalformedMessageException;
import io.flotilla.raft.message.RaftMessage;
import io.flotilla.raft.message.RaftMessageCodec;
import io.flotilla.raft.pacing.CopyQueue;
import io.flotilla.raft.pacing.CopyRate;
import io.flotilla.raft.pacing.LinkThrottle;
import io.flotilla.raft.quorum.NodeSet;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The groups of one shard. Idle groups cost nothing: only groups whose core asks for ticks are ticked, and the life of
 * brokers is watched once for all groups ({@link NodeMonitor}).
 *
 * <p>A peer's replica of a group counts as up while its broker is up and has said that the group is open there. Each side
 * says so to the members when it opens a group, to new members when it learns of them, and whenever a member's broker comes up;
 * an answer goes back, so that both know whichever was first. What others said of a group that is not open yet is remembered:
 * a new replica need not know who its members are.
 *
 * <p>That a group was closed is said at once, and again to each broker that comes up: it may have missed it and, without ever
 * losing sight of this broker, follow a leader that is gone. Used on the shard's loop only.
 */
public final class GroupHost {
    static final byte OPEN = 1;
    private static final byte OPEN_TOO = 2;
    private static final byte CLOSED = 3;

    /** So many of the latest closings are told again: more than a failing disk brings about at once. */
    private static final int MAX_CLOSED = 20_000;

    /** So many groups hear in one task that a broker is down. */
    static final int GROUPS_PER_TASK = 500;

    private final int nodeId;
    private final Outbox outbox;
    private final Executor loop;
    private final ByteBufAllocator allocator;
    private final LongSupplier nanoTime;
    private final Map<GroupId, RaftGroup> groups = new LinkedHashMap<>();
    private final TickQueue ticking = new TickQueue();
    private final FollowerRanking ranking = new FollowerRanking();
    private final ElectionSlots elections = new ElectionSlots();
    private final OpenElsewhere openElsewhere;

    /** Groups that were closed here, the latest last. Some may be open again. */
    private final Queue<GroupId> closed = new ArrayDeque<>();

    private final Set<Integer> nodesUp = new TreeSet<>();
    private final Set<Integer> silentNodes = new TreeSet<>();
    private final CopyQueue copies;
    private final CopyQueue incomingCopies;
    private final DeferredSends deferred;
    private final CommitTimer commitTimer;
    private final LinkThrottle linkThrottle;
    private final OpenGroupsNotices openNotices;
    private NodeSet unfit = NodeSet.EMPTY;
    private volatile LeaderRanks leaderRanks = LeaderRanks.EQUAL;
    private NodeSet congested = NodeSet.EMPTY;
    private Predicate<GroupId> isMovingHere = id -> false;
    private Runnable onBusy = () -> {};
    private boolean turnsScheduled;

    /** For each broker that is up, the tick in which it last opened a group or won a group's first election. */
    private final Map<Integer, Long> progress = new HashMap<>();

    /** For each broker that has just gone down, the groups that may not know it yet. */
    private final Map<Integer, Deque<RaftGroup>> untold = new TreeMap<>();

    /** The host of a node that has only one. */
    public GroupHost(
            int nodeId,
            Outbox outbox,
            Executor loop,
            Scheduler scheduler,
            ByteBufAllocator allocator,
            LongSupplier nanoTime) {
        this(nodeId, outbox, new OpenElsewhere(1), loop, scheduler, allocator, nanoTime);
    }

    /**
     * @param openElsewhere shared by the node's hosts
     * @param nanoTime a monotonic clock
     */
    public GroupHost(
            int nodeId,
            Outbox outbox,
            OpenElsewhere openElsewhere,
            Executor loop,
            Scheduler scheduler,
            ByteBufAllocator allocator,
            LongSupplier nanoTime) {
        this.nodeId = nodeId;
        this.openElsewhere = openElsewhere;
        this.outbox = outbox;
        this.openNotices = new OpenGroupsNotices(outbox);
        this.linkThrottle = new LinkThrottle(outbox::pendingBytes, nanoTime, () -> this.onBusy.run());
        this.copies = new CopyQueue(nanoTime, () -> this.onBusy.run());
        this.incomingCopies = new CopyQueue(nanoTime, () -> this.onBusy.run());
        this.deferred = new DeferredSends(outbox, nanoTime, () -> this.onBusy.run());
        this.commitTimer = new CommitTimer(scheduler, nanoTime);
        outbox.beforeFlush(deferred::joinFrames);
        this.loop = loop;
        this.allocator = allocator;
        this.nanoTime = nanoTime;
    }

    /**
     * Takes a group in; it does nothing until {@link RaftGroup#start}.
     *
     * @param options how the group is treated among others
     */
    public RaftGroup open(
            GroupId id, RaftCore core, GroupStorage storage, GroupListener listener, RaftGroup.Options options) {
        core.shareRanking(ranking);
        RaftGroup group = new RaftGroup(id, core, storage, listener, outbox, this, options);
        if (groups.putIfAbsent(id, group) != null) {
            throw new IllegalStateException("group " + id + " is open already");
        }
        return group;
    }

    /** Takes a group out: it stops at once, and its peers are told. */
    public void close(GroupId id) {
        RaftGroup group = groups.get(id);
        if (group != null) {
            group.close();
            remove(group);
        }
    }

    /**
     * A broker is up, for the first time or again: says which groups are open here. All of them, since a replica that is new,
     * or was away for long, does not know whether the other is a member. Before that, which were closed: a replica made anew
     * since is not the one that the broker may still know.
     */
    public void nodeUp(int node) {
        tellDown(node, Integer.MAX_VALUE);
        nodesUp.add(node);
        silentNodes.remove(node);
        sendGroups(node, CLOSED, List.copyOf(closed));
        openNotices.start(node, groupsByUrgency());
        if (!openNotices.isEmpty()) {
            onBusy.run();
        }
    }

    /**
     * A broker is down: none of its replicas can be reached. Which they are is kept in mind: if it saw this broker as up all
     * the while, it has no reason to say so again.
     */
    public void nodeDown(int node) {
        if (nodesUp.remove(node)) {
            progress.remove(node);
            openNotices.cancel(node);
            untold.put(node, groupsByUrgency());
            tellDown(node, GROUPS_PER_TASK);
        }
    }

    /** Like {@link #nodeDown}, for a broker that missed its heartbeats while its connection stayed open. */
    public void nodeSilent(int node) {
        silentNodes.add(node);
        nodeDown(node);
    }

    /** All groups, and first those that clients are likely to wait for. */
    private Deque<RaftGroup> groupsByUrgency() {
        Deque<RaftGroup> queue = new ArrayDeque<>(groups.size());
        List<RaftGroup> idle = new ArrayList<>();
        groups.values().forEach(group -> (group.options().internal() || group.isInUse() ? queue : idle).add(group));
        queue.addAll(idle);
        return queue;
    }

    /** Tells so many more groups that a broker is down, and leaves the rest to another task. */
    private void tellDown(int node, int count) {
        Deque<RaftGroup> queue = untold.get(node);
        if (queue == null) {
            return;
        }
        for (int i = 0; i < count && !queue.isEmpty(); i++) {
            tellDown(node, queue.remove());
        }
        if (queue.isEmpty()) {
            untold.remove(node);
        } else {
            loop.execute(() -> tellDown(node, GROUPS_PER_TASK));
        }
    }

    private void tellDown(int node, RaftGroup group) {
        RaftCore core = group.core();
        if (!group.isClosed() && (core.peersUp().contains(node) || core.leaderId() == node)) {
            group.peerDown(node, silentNodes.contains(node) ? Kind.LEADER_SILENT : Kind.LEADER_DISCONNECTED);
        }
    }

    /** Lets one tick pass for the groups that need it, and for which it is time. */
    public void tick() {
        elections.tick();
        copies.tick();
        incomingCopies.tick();
        linkThrottle.tick();
        openNotices.tick();
        ranking.tick();
        deferred.tick();
        ticking.tick(elections);
    }

    /** Whether ticks would do nothing: then they may be left out until {@link #onBusy} is told. */
    public boolean isIdle() {
        return ticking.isEmpty()
                && deferred.isEmpty()
                && openNotices.isEmpty()
                && copies.isEmpty()
                && incomingCopies.isEmpty()
                && !linkThrottle.isHoldingBack();
    }

    /** What to do when ticks begin to matter, on the loop; it may be told so more than once. */
    public void onBusy(Runnable action) {
        onBusy = action;
    }

    /** Takes one message for one group; does not release the payload. Messages for groups not open here are ignored. */
    public void receive(int from, GroupId id, RaftMessage message, ByteBuf payload) {
        RaftGroup group = groups.get(id);
        if (group != null && nodesUp.contains(from)) {
            if (!untold.isEmpty()) {
                // Otherwise it would refuse its vote to the successor of a dead leader.
                untold.keySet().forEach(node -> tellDown(node, group));
            }
            group.receive(from, message, payload);
        }
    }

    /**
     * Takes a frame of kind {@link PeerFrame#GROUPS}; does not release it. What is open elsewhere and not here counts even before
     * its sender is known to be up: it does not say so again, and a replica that opens here may not know its members.
     *
     * @param belongsHere tells this shard's groups from those of others, which are in the same frame
     */
    public void receiveGroups(int from, ByteBuf frame, Predicate<GroupId> belongsHere) {
        frame.skipBytes(1);
        byte kind = frame.readByte();
        boolean isUp = nodesUp.contains(from);
        if (isUp && kind != CLOSED) {
            progressed(from);
        }
        List<GroupId> answers = new ArrayList<>();
        while (frame.isReadable()) {
            GroupId id = GroupId.read(frame);
            if (!belongsHere.test(id)) {
                continue;
            }
            RaftGroup group = groups.get(id);
            if (group == null) {
                openElsewhere.note(from, id, kind != CLOSED);
                continue;
            }
            if (!isUp) {
                continue; // Asked again when it is up.
            }
            if (kind == CLOSED) {
                group.peerDown(from, Kind.REPLICA_CLOSED);
                continue;
            }
            if (kind == OPEN) {
                answers.add(group.id());
                group.peerMissed(from);
            } else if (isStranger(from, group.core())) {
                // The answer may be to a replica that closed here since. Then the sender takes the group for closed.
                answers.add(group.id());
            }
            group.peerUp(from);
        }
        sendGroups(from, OPEN_TOO, answers);
    }

    /** True if a replica knows this node neither as a member nor as up, and so may never have announced itself there. */
    private static boolean isStranger(int node, RaftCore core) {
        return !core.peersUp().contains(node) && !core.configuration().members().contains(node);
    }

    /**
     * Calls back for each message in a frame of kind {@link PeerFrame#MESSAGES}; payloads are slices of the frame.
     *
     * @throws MalformedMessageException when the rest of the frame makes no sense
     */
    public static void forEachMessage(ByteBuf frame, MessageConsumer consumer) {
        frame.skipBytes(1);
        while (frame.isReadable()) {
            if (frame.readableBytes() < GroupId.BYTES + Integer.BYTES) {
                throw new MalformedMessageException(frame.readableBytes() + " bytes after the last message");
            }
            GroupId id = GroupId.read(frame);
            RaftMessage message = RaftMessageCodec.read(readPart(frame));
            consumer.accept(id, message, readPart(frame));
        }
    }

    /** Calls back for each group that a frame of kind {@link PeerFrame#GROUPS} names. */
    public static void forEachGroup(ByteBuf frame, Consumer<GroupId> consumer) {
        frame.skipBytes(2);
        while (frame.isReadable()) {
            consumer.accept(GroupId.read(frame));
        }
    }

    /** Whether an unread frame of kind {@link PeerFrame#GROUPS} says that its groups are open, and not that they were closed. */
    public static boolean saysOpen(ByteBuf frame) {
        return frame.getByte(frame.readerIndex() + 1) != CLOSED;
    }

    private static ByteBuf readPart(ByteBuf frame) {
        int length = frame.readableBytes() < Integer.BYTES ? -1 : frame.readInt();
        if (length < 0 || length > frame.readableBytes()) {
            throw new MalformedMessageException("length " + length + ", " + frame.readableBytes() + " bytes left");
        }
        return frame.readSlice(length);
    }

    /** Takes one decoded message. */
    public interface MessageConsumer {
        void accept(GroupId id, RaftMessage message, ByteBuf payload);
    }

    int nodeId() {
        return nodeId;
    }

    /** Limits the copying of logs to new replicas from now on. */
    public void limitCopying(CopyRate rate) {
        copies.setRate(rate);
    }

    /** Limits what the replicas that are moving here receive from now on. {@code isMoving} is called on this host's loop. */
    public void limitIncomingCopies(CopyRate rate, Predicate<GroupId> isMoving) {
        incomingCopies.setRate(rate);
        isMovingHere = isMoving;
    }

    boolean isMovingHere(GroupId id) {
        return isMovingHere.test(id);
    }

    CommitTimer commitTimer() {
        return commitTimer;
    }

    CopyQueue incomingCopies() {
        return incomingCopies;
    }

    CopyQueue copies() {
        return copies;
    }

    Executor loop() {
        return loop;
    }

    LinkThrottle linkThrottle() {
        return linkThrottle;
    }

    /**
     * Names the brokers whose followers serve no consumers, and let others stand first when a leader is gone. They still vote, and stand
     * when their timers expire.
     */
    public void setUnfit(NodeSet nodes) {
        unfit = nodes;
        List.copyOf(groups.values()).forEach(RaftGroup::brokersChanged);
    }

    NodeSet unfit() {
        return unfit;
    }

    /** Has the replicas of the best rank stand first when a group has no leader. Any thread. */
    public void setLeaderRanks(LeaderRanks ranks) {
        leaderRanks = ranks;
    }

    LeaderRanks leaderRanks() {
        return leaderRanks;
    }

    /** Names the brokers whose messages take seconds. No follower serves consumers across such a link, on either end. */
    public void setCongested(NodeSet nodes) {
        congested = nodes;
        List.copyOf(groups.values()).forEach(RaftGroup::brokersChanged);
    }

    boolean isCongested(int node) {
        return congested.contains(node);
    }

    boolean isUp(int node) {
        return nodesUp.contains(node);
    }

    void needsTicks(RaftGroup group) {
        boolean wasIdle = ticking.isEmpty();
        ticking.add(group);
        if (wasIdle) {
            onBusy.run();
        }
    }

    DeferredSends deferred() {
        return deferred;
    }

    ByteBufAllocator allocator() {
        return allocator;
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }

    /** A group begins to stand for election, or ends it. */
    void stands(RaftGroup group, boolean does) {
        if (does) {
            elections.begin(group);
        } else {
            elections.end(group);
            if (!turnsScheduled && ticking.hasTurns()) {
                turnsScheduled = true;
                loop.execute(this::startTurns);
            }
        }
    }

    private void startTurns() {
        turnsScheduled = false;
        ticking.startTurns(elections);
    }

    /** The number of ticks so far. */
    long ticks() {
        return elections.now();
    }

    /** A broker has opened a group, or won a group's first election. */
    void progressed(int node) {
        progress.put(node, ticks());
    }

    /** {@link Long#MAX_VALUE} for a broker that is down. */
    long ticksSinceProgress(int node) {
        Long last = progress.get(node);
        return last == null ? Long.MAX_VALUE : ticks() - last;
    }

    /** A group is taken in: brokers that have it open already hear that it is open here too. */
    void started(RaftGroup group) {
        NodeSet known = openElsewhere.take(group.id());
        announce(group, OPEN, known.minus(group.core().configuration().members()));
    }

    /** Says to these nodes that the group is open here, as far as they are up. The others hear when they are. */
    void announceOpen(RaftGroup group, NodeSet nodes) {
        announce(group, OPEN, nodes);
    }

    void remove(RaftGroup group) {
        if (groups.remove(group.id(), group)) {
            ticking.remove(group);
            elections.end(group);
            closed.add(group.id());
            if (closed.size() > MAX_CLOSED) {
                closed.remove();
            }
            // Members that seem down count too: they may never ask again, and a re-created replica knows no members.
            NodeSet peers =
                    group.core().peersUp().union(group.core().configuration().members());
            peers.without(nodeId).forEach(node -> openElsewhere.note(node, group.id(), true));
            int leader = group.core().leaderId();
            if (leader != RaftCore.NO_NODE && leader != nodeId) {
                // Its entries can overtake its answer that the group is open.
                openElsewhere.note(leader, group.id(), true);
            }
            announce(group, CLOSED, peers);
        }
    }

    private void announce(RaftGroup group, byte kind, NodeSet nodes) {
        nodes.forEach(node -> {
            if (nodesUp.contains(node)) {
                outbox.announce(node, kind, group.id());
            }
        });
    }

    private void sendGroups(int node, byte kind, List<GroupId> ids) {
        ids.forEach(id -> outbox.announce(node, kind, id));
    }
}
