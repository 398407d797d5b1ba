package io.flotilla.raft.host;

import io.flotilla.raft.core.ConfigurationAt;
import io.flotilla.raft.core.DurableState;
import io.flotilla.raft.core.HardState;
import io.flotilla.raft.core.MembersNews;
import io.flotilla.raft.core.ProposeResult;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.RaftOptions;
import io.flotilla.raft.core.Role;
import io.flotilla.raft.message.EntryKind;
import io.flotilla.raft.pacing.IntakeBudget;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.ConfigurationPlan;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.trust.Trust;
import io.flotilla.raft.trust.Verdict;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** Hosts that share one thread: a queue is every loop and every link, and a test decides when time passes. */
final class HostCluster {
    static final int ELECTION_TICKS = 10;

    private final Queue<Runnable> queue = new ArrayDeque<>();
    private final ByteBufAllocator allocator;
    private final Map<Integer, Node> nodes = new TreeMap<>();
    private final Set<Integer> cut = new TreeSet<>();
    private final Map<Long, List<Runnable>> delayed = new TreeMap<>();
    private long ticks;
    /** Frames handed over since the test last looked. */
    int frames;
    /** What they came to, and the largest of them. */
    long bytes;

    int largestFrame;
    /** Bytes that may wait on a link before it refuses more. */
    long linkCapacity = Long.MAX_VALUE;
    /** What all clocks say. */
    long nanoTime;

    HostCluster(ByteBufAllocator allocator, int size) {
        this.allocator = allocator;
        for (int id = 1; id <= size; id++) {
            nodes.put(id, new Node(id));
        }
    }

    static GroupId groupId(int number) {
        return new GroupId(new UUID(0, 9), number);
    }

    Node node(int id) {
        return nodes.get(id);
    }

    /** Opens a group on every node. */
    void openEverywhere(int group) {
        nodes.values().forEach(node -> node.open(group));
        run();
    }

    /** Everybody who is not cut off sees everybody else as up. */
    void connectAll() {
        cut.clear();
        for (int from : nodes.keySet()) {
            for (int to : nodes.keySet()) {
                if (from != to) {
                    node(from).host.nodeUp(to);
                }
            }
        }
        run();
    }

    /** One node sees another as up, over a link that works. */
    void connect(int from, int to) {
        cut.remove(to);
        node(from).host.nodeUp(to);
        run();
    }

    /** Breaks the links of a node; nobody has noticed yet. */
    void breakLinks(int id) {
        cut.add(id);
    }

    /** Breaks the links of a node; both sides notice. */
    void cutOff(int id) {
        breakLinks(id);
        for (int other : nodes.keySet()) {
            if (other != id) {
                node(other).host.nodeDown(id);
                node(id).host.nodeDown(other);
            }
        }
        run();
    }

    void run() {
        runUntil(() -> false);
    }

    /** Stops early, with frames under way, once something is so. */
    void runUntil(BooleanSupplier isEnough) {
        while (!queue.isEmpty() && !isEnough.getAsBoolean()) {
            queue.remove().run();
        }
    }

    /** Runs at most this many tasks, and leaves the other frames under way. */
    void runTasks(int count) {
        for (int i = 0; i < count && !queue.isEmpty(); i++) {
            queue.remove().run();
        }
    }

    record Timed(long dueNanos, Runnable task) {}

    final List<Timed> timers = new ArrayList<>();

    /** Runs each task so many ticks later. */
    Executor after(int delayTicks) {
        return delayTicks == 0
                ? queue::add
                : task -> delayed.computeIfAbsent(ticks + delayTicks, due -> new ArrayList<>())
                        .add(task);
    }

    void tick(int count) {
        for (int i = 0; i < count; i++) {
            queue.addAll(delayed.getOrDefault(++ticks, List.of()));
            nodes.values().forEach(Node::tick);
            run();
        }
    }

    private Scheduler.Timer schedule(Runnable task, long delayMs) {
        Timed timed = new Timed(nanoTime + delayMs * 1_000_000, task);
        timers.add(timed);
        return () -> timers.remove(timed);
    }

    /** Lets milliseconds pass without a tick, and runs the timers that expire. */
    void pass(int millis) {
        for (int i = 0; i < millis; i++) {
            nanoTime += 1_000_000;
            for (Timed timed : List.copyOf(timers)) {
                if (timed.dueNanos() <= nanoTime && timers.remove(timed)) {
                    timed.task().run();
                }
            }
            run();
        }
    }

    /** Lets the deferred messages become overdue, and ticks once. */
    void sendDeferred() {
        nanoTime += DeferredSends.OVERDUE_NANOS;
        tick(1);
    }

    /** The node that leads a group, as far as it knows itself; null if none does. */
    Node leader(int group) {
        Node leader = null;
        for (Node node : nodes.values()) {
            Member member = node.members.get(group);
            if (member != null && member.role == Role.LEADER && member.failure == null) {
                leader = node;
            }
        }
        return leader;
    }

    /** One broker: a shard, and the groups on it. */
    final class Node implements PeerTransport {
        final int id;
        final GroupHost host;
        final Map<Integer, Member> members = new LinkedHashMap<>();
        final List<Integer> lost = new ArrayList<>();
        /** How long the leases are that its groups ask for; 0 for none. */
        long leaseNanos;
        /** Whether its host asks for ticks. It gets none while it does not, as from a shard. */
        boolean isAwake;
        /** Groups that belong to another shard of this broker. */
        final Set<GroupId> elsewhere = new HashSet<>();

        /** For the groups that it opens from now on. */
        IntakeBudget budget = new IntakeBudget(() -> 1 << 30, change -> {}, nanos -> {});

        /** Delivers the frames that others send to it. */
        Executor inbound = queue::add;

        private final Map<Integer, Long> pendingBytes = new TreeMap<>();

        Node(int id) {
            this.id = id;
            this.host = new GroupHost(
                    id,
                    new Outbox(this, queue::add, allocator, lost::add),
                    queue::add,
                    HostCluster.this::schedule,
                    allocator,
                    () -> nanoTime);
            host.onBusy(() -> isAwake = true);
        }

        private void tick() {
            if (isAwake) {
                host.tick();
                isAwake = !host.isIdle();
            }
        }

        /** Opens a group that node 1 is to lead first. */
        Member open(int number) {
            return open(number, true);
        }

        Member open(int number, boolean promptCommits) {
            return open(
                    number,
                    new RaftGroup.Options(
                            false,
                            promptCommits,
                            id == 1 ? RaftGroup.FirstElection.STAND : RaftGroup.FirstElection.HOLD_BACK));
        }

        Member open(int number, RaftGroup.Options options) {
            int[] ids = nodes.keySet().stream().mapToInt(Integer::intValue).toArray();
            return open(number, options, DurableState.fresh(Configuration.of(ids)));
        }

        /** Opens a group whose members this node has yet to learn. */
        Member openKnowingNobody(int number) {
            return open(number, DurableState.fresh(Configuration.NONE));
        }

        /** Opens a group with what was found on disk. */
        Member open(int number, DurableState found) {
            return open(number, new RaftGroup.Options(false, true, RaftGroup.FirstElection.HOLD_BACK), found);
        }

        Member open(int number, RaftGroup.Options options, DurableState found) {
            Member member = new Member(new MemoryStorage(queue::add, allocator, budget));
            RaftOptions limits = new RaftOptions(id, ELECTION_TICKS, 64, 1 << 24, 1 << 26, leaseNanos, 0);
            RaftCore core = new RaftCore(limits, found, new Random(id * 31L + number));
            member.group = host.open(groupId(number), core, member.storage, member, options);
            member.storage.attach(member.group);
            members.put(number, member);
            member.group.start();
            return member;
        }

        @Override
        public boolean send(int to, ByteBuf frame) {
            if (cut.contains(id) || cut.contains(to) || pendingBytes(to) > linkCapacity) {
                frame.release();
                return false;
            }
            int size = frame.readableBytes();
            frames++;
            bytes += size;
            largestFrame = Math.max(largestFrame, size);
            pendingBytes.merge(to, (long) size, Long::sum);
            node(to).inbound.execute(() -> {
                pendingBytes.merge(to, (long) -size, Long::sum);
                node(to).receive(id, frame);
            });
            return true;
        }

        @Override
        public long pendingBytes(int to) {
            return pendingBytes.getOrDefault(to, 0L);
        }

        private void receive(int from, ByteBuf frame) {
            try {
                if (PeerFrame.kind(frame) == PeerFrame.GROUPS) {
                    host.receiveGroups(from, frame, group -> !elsewhere.contains(group));
                } else {
                    GroupHost.forEachMessage(
                            frame, (group, message, payload) -> host.receive(from, group, message, payload));
                }
            } finally {
                frame.release();
            }
        }
    }

    /** A replica of one group, and what it was told. */
    final class Member implements GroupListener {
        final MemoryStorage storage;
        RaftGroup group;
        Role role = Role.FOLLOWER;
        int leader = RaftCore.NO_NODE;
        long committed;
        boolean redirects;
        final List<String> refusals = new ArrayList<>();

        /** The voters that this replica works towards while it leads, or null. */
        NodeSet target;

        /** The last verdict on its log, or null. */
        Verdict verdict;

        Throwable failure;
        int failures;

        Member(MemoryStorage storage) {
            this.storage = storage;
        }

        ProposeResult propose(String content) {
            ByteBuf bytes = ByteBufUtil.writeUtf8(allocator, content);
            return group.propose(EntryKind.RECORDS, 1, bytes);
        }

        @Override
        public void roleChanged(Role newRole, int newLeader, int term) {
            role = newRole;
            leader = newLeader;
        }

        @Override
        public void committed(long commitIndex) {
            if (commitIndex <= committed) {
                throw new AssertionError("commit index " + commitIndex + " after " + committed);
            }
            committed = commitIndex;
        }

        @Override
        public void membersChanged(MembersNews news) {
            step();
        }

        /** Proposes the next step towards the target. */
        void step() {
            Configuration next = role != Role.LEADER || target == null
                    ? null
                    : ConfigurationPlan.next(
                            group.core().configuration(),
                            target,
                            group.core().forgetfulPeers(),
                            group.core()::isCaughtUp);
            if (next != null) {
                group.proposeConfiguration(next);
            }
        }

        @Override
        public void cannotFollow(Verdict given) {
            verdict = given;
        }

        @Override
        public void redirectsConsumers(boolean isRedirecting) {
            redirects = isRedirecting;
        }

        @Override
        public void refused(int from, String reason) {
            refusals.add(reason);
        }

        @Override
        public void failed(Throwable cause) {
            if (cause instanceof AssertionError wrong) {
                throw wrong;
            }
            failure = cause;
            failures++;
        }
    }

    /** The state of a replica that finds nothing, but had been a member before: it learns from its leader who the others are. */
    static DurableState lostState() {
        return new DurableState(
                HardState.INITIAL,
                0,
                0,
                List.of(),
                0,
                0,
                List.of(new ConfigurationAt(0, Configuration.NONE)),
                Trust.INTACT.after(Trust.Event.STATE_LOST));
    }
}
