package io.flotilla.broker.replica;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.LogBursts;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.env.Scheduler;
import io.flotilla.broker.fitness.Announcements;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.metadata.leaders.Liveness;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.read.RemoteReads;
import io.flotilla.broker.objectstore.read.StoreHealth;
import io.flotilla.broker.peer.Peers;
import io.flotilla.broker.replica.produce.BatchWorkers;
import io.flotilla.broker.replica.produce.ProducerLimit;
import io.flotilla.broker.replica.report.PeerLog;
import io.flotilla.broker.replica.report.ReplicaMetrics;
import io.flotilla.broker.replica.upkeep.Duty;
import io.flotilla.log.loop.TaskBatch;
import io.flotilla.log.rate.RateLimiter;
import io.flotilla.raft.host.GroupHost;
import io.flotilla.raft.host.GroupId;
import io.flotilla.raft.host.LeaderRanks;
import io.flotilla.raft.host.NodeMonitor;
import io.flotilla.raft.host.OpenElsewhere;
import io.flotilla.raft.host.Outbox;
import io.flotilla.raft.host.PeerFrame;
import io.flotilla.raft.host.PeerTransport;
import io.flotilla.raft.message.MalformedMessageException;
import io.flotilla.raft.pacing.CopyRate;
import io.flotilla.raft.quorum.NodeSet;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All shards of a broker, and what they share: the watch over other brokers' lives, and the way of a frame from a link to
 * the groups it is for. Any thread.
 */
public final class Shards implements Peers.Listener, NodeMonitor.Listener, Liveness {
    private static final Logger LOG = LoggerFactory.getLogger(Shards.class);

    /** A paused shard resumes only at a tick, and may make up for the time that it lost by that. */
    private static final long COPY_BURST_MS = 2L * Shard.TICK_MS;

    /** A link with a longer round trip counts as congested. */
    private static final long CONGESTED_MS = 2_000;

    private final int nodeId;
    private final Clock clock;
    private final long heartbeatMs;
    private final EventLoop monitorLoop;
    private final long timeoutMs;
    private final NodeMonitor monitor;
    private final PeerLog peerLog;
    private final PeriodicTask heartbeats;
    private final List<Shard> shards = new ArrayList<>();
    private final PartitionLoops partitionLoops;
    private final OpenElsewhere openElsewhere;
    private final Set<Integer> alive = ConcurrentHashMap.newKeySet();
    private final Set<Integer> everAlive = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Long> incarnations = new ConcurrentHashMap<>();
    private final LeaderAnnouncer announcer;
    private final LogThrottle logThrottle;
    private final LogBursts logBursts;
    private final @Nullable RemoteReads remoteReads;
    private final ReplicaMetrics metrics;
    private long lastBeatMs;
    private NodeSet congested = NodeSet.EMPTY;
    private long copyBytesPerSecond = Long.MAX_VALUE;
    private long incomingCopyBytesPerSecond = Long.MAX_VALUE;

    /** The links as the users of one lane see them. */
    private record Transport(Peers peers, int lane) implements PeerTransport {
        @Override
        public boolean send(int node, ByteBuf frame) {
            return peers.send(node, lane, frame);
        }

        @Override
        public boolean sendAhead(int node, ByteBuf frame) {
            return peers.send(node, Peers.MAIN, frame);
        }

        @Override
        public long pendingBytes(int node) {
            return peers.pendingBytes(node);
        }
    }

    /**
     * @param incarnation differs each time this broker starts
     * @param heartbeatMs time between heartbeats
     * @param timeoutMs a broker that acknowledges nothing for this long counts as dead
     * @param leaders learns who leads what, here and elsewhere
     * @param remoteReads null unless tiered storage is on
     */
    public Shards(
            int nodeId,
            long incarnation,
            long heartbeatMs,
            long timeoutMs,
            Scheduler scheduler,
            Clock clock,
            ByteBufAllocator allocator,
            MemoryPlan memory,
            Peers peers,
            Leaders leaders,
            ReplicaMetrics metrics,
            @Nullable RemoteReads remoteReads) {
        this.metrics = metrics;
        this.nodeId = nodeId;
        this.clock = clock;
        this.logThrottle = new LogThrottle(clock);
        this.logBursts = new LogBursts(clock);
        this.remoteReads = remoteReads;
        this.heartbeatMs = heartbeatMs;
        this.timeoutMs = timeoutMs;
        this.peerLog = new PeerLog(LOG, leaders::leadershipsLeft);
        incarnations.put(nodeId, incarnation);
        this.monitorLoop = scheduler.loop(0);
        this.heartbeats = PeriodicTask.every(monitorLoop, heartbeatMs, this::beat);
        PeerTransport transport = new Transport(peers, Peers.MAIN);
        this.monitor = new NodeMonitor(incarnation, timeoutMs, transport, allocator, this);
        this.announcer = new LeaderAnnouncer(
                nodeId, leaders, new Outbox(transport, monitorLoop, allocator, this::framesLost), monitorLoop);
        ProducerLimit producerLimit =
                new ProducerLimit(memory.pool(Pool.PRODUCERS), this::expireProducers, logThrottle);
        BatchWorkers workers = new BatchWorkers(scheduler);
        this.partitionLoops = new PartitionLoops(scheduler.loops());
        this.openElsewhere = new OpenElsewhere(scheduler.loops());
        for (int i = 0; i < scheduler.loops(); i++) {
            shards.add(new Shard(
                    nodeId,
                    scheduler.loop(i),
                    clock,
                    allocator,
                    new Transport(peers, i),
                    openElsewhere,
                    announcer,
                    memory,
                    producerLimit,
                    workers,
                    metrics,
                    remoteReads,
                    logBursts,
                    this::framesLost));
        }
    }

    private CompletableFuture<Void> expireProducers(long idleMs) {
        return CompletableFuture.allOf(shards.stream()
                .map(shard -> shard.loop().call(() -> shard.upkeep().expireProducers(idleMs)))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Empty on a broker without an object store. */
    public Optional<StoreHealth> storeHealth() {
        return Optional.ofNullable(remoteReads).map(RemoteReads::health);
    }

    /** Empty on a broker without an object store. */
    public Optional<RemoteReads> remoteReads() {
        return Optional.ofNullable(remoteReads);
    }

    /** The shards write its summaries. */
    public LogBursts logBursts() {
        return logBursts;
    }

    public ReplicaMetrics metrics() {
        return metrics;
    }

    /** While the supplier returns true, stalled partitions give request memory back early. It is called on every loop. */
    public void watchRequestBudget(BooleanSupplier exhausted) {
        shards.forEach(shard -> shard.budgetExhausted = exhausted);
    }

    /** Makes the upkeep frequent enough that producers do not outlive a short {@code producer.id.expiration.ms} by as much again. */
    public void expireProducersAfter(long expirationMs) {
        long nanos = Math.min(ReplicaUpkeep.PASS_NANOS, expirationMs * 1_000_000 / 5);
        shards.forEach(shard -> shard.upkeepNanos = Math.max(nanos, ReplicaUpkeep.PASS_NANOS / 5));
    }

    /** The watcher gets a mirror's replica, on its loop, after its leadership or its topic's mirror record may have changed. */
    public void watchMirrors(Consumer<ReplicaView> watcher) {
        shards.forEach(shard -> shard.mirrorChanged = watcher);
    }

    /** Begins to beat and to listen. */
    public void start() {
        shards.forEach(Shard::start);
        lastBeatMs = nowMs();
        heartbeats.start();
    }

    /** Announces whether this broker fails to open its replica of a partition. */
    public void setOffline(PartitionId id, boolean offline) {
        announcer.offline(id, offline);
    }

    /** Falls silent. */
    public void stop() {
        heartbeats.stop();
        shards.forEach(Shard::stop);
    }

    /** The loop on which a partition's replica on this broker lives. Any thread. */
    public EventLoop loopOf(PartitionId id) {
        return shardOf(id).loop();
    }

    public PartitionLoops partitionLoops() {
        return partitionLoops;
    }

    /** The shard a partition belongs to, always the same one while {@link #partitionLoops} has its topic. */
    public Shard shardOf(PartitionId id) {
        return shardOf(id.topicId(), id.partition());
    }

    /** The open replicas that have a duty now. */
    public List<Replica> replicasWith(Duty duty) {
        return shards.stream()
                .flatMap(shard -> shard.upkeep().with(duty).stream())
                .toList();
    }

    /** Has every partition led here delete what its retention no longer keeps. */
    public void enforceRetention(PartitionReaders readers) {
        shards.forEach(shard -> shard.loop().execute(() -> shard.upkeep().enforceRetention(readers)));
    }

    /** Grows whenever a replica opens, or gets another role, leader, term or members. */
    public long groupChanges() {
        return shards.stream().mapToLong(Shard::groupChanges).sum();
    }

    /** Counts the replicas that periodic upkeep has visited. Exact only while the loops stand still, as in a simulation. */
    public long upkeepVisits() {
        return shards.stream().mapToLong(shard -> shard.upkeep().visits()).sum();
    }

    /** Limits what this broker sends in all, per second, to new replicas that copy a log. Runs on the metadata loop. */
    public void limitCopying(long bytesPerSecond) {
        if (bytesPerSecond != copyBytesPerSecond) {
            copyBytesPerSecond = bytesPerSecond;
            shareRate(bytesPerSecond, GroupHost::limitCopying);
        }
    }

    /** Limits what the replicas that are moving here receive in all, per second. Runs on the metadata loop; any loop calls the test. */
    public void limitIncomingCopies(long bytesPerSecond, Predicate<GroupId> isMoving) {
        if (bytesPerSecond != incomingCopyBytesPerSecond) {
            incomingCopyBytesPerSecond = bytesPerSecond;
            shareRate(bytesPerSecond, (host, rate) -> host.limitIncomingCopies(rate, isMoving));
        }
    }

    private void shareRate(long bytesPerSecond, BiConsumer<GroupHost, CopyRate> limit) {
        // A new bucket, so that debts at a low rate do not outlast it.
        RateLimiter bucket = new RateLimiter(() -> (double) bytesPerSecond, COPY_BURST_MS, clock::nanoTime);
        CopyRate rate = new CopyRate(bytesPerSecond, bucket::record);
        shards.forEach(shard -> shard.loop().execute(() -> limit.accept(shard.host(), rate)));
    }

    private Shard shardOf(GroupId id) {
        return shardOf(id.topicId(), id.partition());
    }

    /** An unknown partition has no replica in use, so any shard can drop its messages. */
    private Shard shardOf(UUID topicId, int partition) {
        int index = partitionLoops.indexOf(topicId, partition);
        return shards.get(index == PartitionLoops.UNKNOWN ? 0 : index);
    }

    @Override
    public boolean isAlive(int brokerId) {
        return brokerId == nodeId || alive.contains(brokerId);
    }

    @Override
    public boolean isAlive(int brokerId, long incarnation) {
        return isAlive(brokerId) && incarnations.getOrDefault(brokerId, -1L) == incarnation;
    }

    @Override
    public boolean hasFailed(int brokerId) {
        return everAlive.contains(brokerId) && !isAlive(brokerId);
    }

    /** For each other broker heard of, the milliseconds since it was known to have received something; -1: never. */
    public CompletableFuture<SortedMap<Integer, Long>> silences() {
        return CompletableFuture.supplyAsync(() -> monitor.silences(nowMs()), monitorLoop);
    }

    /** See {@link NodeMonitor#interruptions}. */
    public CompletableFuture<Map<Integer, Integer>> interruptions() {
        return CompletableFuture.supplyAsync(monitor::interruptions, monitorLoop);
    }

    public Announcements announcements() {
        return announcer;
    }

    /** See {@link GroupHost#setUnfit}. */
    public void setUnfit(NodeSet brokers) {
        shards.forEach(shard -> shard.loop().execute(() -> shard.host().setUnfit(brokers)));
    }

    /** See {@link GroupHost#setLeaderRanks}. */
    public void setLeaderRanks(LeaderRanks ranks) {
        shards.forEach(shard -> shard.host().setLeaderRanks(ranks));
    }

    // ---- other brokers' lives

    private void beat() {
        long now = nowMs();
        // What others sent meanwhile may not have been read yet: were it not for this, brokers short of processors
        // would take each other for dead, and the elections would keep them short of processors.
        long lateMs = now - lastBeatMs - heartbeatMs;
        if (lateMs > heartbeatMs) {
            monitor.stalled(lateMs);
        }
        lastBeatMs = now;
        monitor.tick(now);
        NodeSet late = monitor.slowerThan(timeoutMs / 2, now);
        for (int node : alive) {
            if (!late.contains(node)) {
                peerLog.heard(node);
            }
        }
        // A heartbeat waits up to one interval for its acknowledgement, which stays the latest for another.
        NodeSet slow = monitor.slowerThan(CONGESTED_MS + 2 * heartbeatMs, now);
        if (!slow.equals(congested)) {
            congested = slow;
            shards.forEach(shard -> shard.loop().execute(() -> shard.host().setCongested(slow)));
        }
    }

    private long nowMs() {
        return clock.nanoTime() / 1_000_000;
    }

    private void framesLost(int node) {
        monitorLoop.execute(() -> monitor.framesLost(node));
    }

    @Override
    public void nodeUp(int node) {
        peerLog.alive(node, incarnations.getOrDefault(node, -1L), nowMs());
        alive.add(node);
        everAlive.add(node);
        shards.forEach(shard -> shard.loop().execute(() -> shard.host().nodeUp(node)));
        announcer.repeatTo(node);
    }

    @Override
    public void nodeDown(int node) {
        long now = nowMs();
        long silenceMs = monitor.silences(now).getOrDefault(node, 0L);
        String why = monitor.isSilent(node)
                ? "it answered no heartbeat for " + silenceMs + " ms"
                : monitor.isLinked(node) ? "its link was overloaded or replaced" : "its connection closed";
        peerLog.lost(node, why, now - silenceMs);
        alive.remove(node);
        ObjIntConsumer<GroupHost> report = monitor.isSilent(node) ? GroupHost::nodeSilent : GroupHost::nodeDown;
        shards.forEach(shard -> shard.loop().execute(() -> report.accept(shard.host(), node)));
    }

    // ---- links

    @Override
    public void connected(int node, long incarnation) {
        incarnations.put(node, incarnation);
        monitorLoop.execute(() -> monitor.linkUp(node, nowMs()));
    }

    @Override
    public void disconnected(int node, boolean refused) {
        monitorLoop.execute(() -> monitor.linkDown(node));
    }

    @Override
    public void rejected(int node, String message) {
        // The link says so itself, and only once.
    }

    @Override
    public void frame(int node, long incarnation, ByteBuf frame) {
        switch (PeerFrame.kind(frame)) {
            case PeerFrame.MESSAGES -> messages(node, frame);
            case PeerFrame.HEARTBEAT ->
                monitorLoop.dispatch(() -> {
                    announcer.heardFrom(node, incarnation);
                    take(node, frame, beat -> monitor.receive(node, beat, nowMs()));
                });
            case PeerFrame.GROUPS -> groups(node, frame);
            case LeaderAnnouncer.FRAME, LeaderAnnouncer.REPORTS ->
                monitorLoop.dispatch(() -> {
                    announcer.heardFrom(node, incarnation);
                    take(node, frame, news -> announcer.receive(node, news));
                });
            default -> frame.release();
        }
    }

    private void groups(int node, ByteBuf frame) {
        Map<Shard, Set<GroupId>> named = new LinkedHashMap<>();
        take(node, frame.retainedDuplicate(), copy -> {
            boolean open = GroupHost.saysOpen(copy);
            GroupHost.forEachGroup(copy, id -> {
                if (!hasShard(id)) {
                    openElsewhere.note(node, id, open);
                }
                // Asks again, because a replica that has opened in between may have missed the note.
                if (hasShard(id)) {
                    named.computeIfAbsent(shardOf(id), shard -> new HashSet<>()).add(id);
                }
            });
        });
        named.forEach((shard, ids) -> {
            ByteBuf own = frame.retainedDuplicate();
            shard.loop().dispatch(() -> take(node, own, copy -> shard.host().receiveGroups(node, copy, ids::contains)));
        });
        frame.release();
    }

    private boolean hasShard(GroupId id) {
        return partitionLoops.indexOf(id.topicId(), id.partition()) != PartitionLoops.UNKNOWN;
    }

    /** Each other loop that the frame has messages for gets one task. */
    private void messages(int node, ByteBuf frame) {
        TaskBatch elsewhere = new TaskBatch();
        try {
            take(
                    node,
                    frame,
                    all -> GroupHost.forEachMessage(all, (id, message, payload) -> {
                        Shard shard = shardOf(id);
                        if (shard.loop().inEventLoop()) {
                            shard.host().receive(node, id, message, payload);
                        } else {
                            payload.retain();
                            elsewhere.add(
                                    shard.loop(),
                                    () -> take(
                                            node, payload, own -> shard.host().receive(node, id, message, own)));
                        }
                    }));
        } finally {
            elsewhere.post();
        }
    }

    /** Takes a frame, or a part of one, and releases it. What cannot be understood is as good as lost. */
    private void take(int node, ByteBuf frame, Consumer<ByteBuf> taker) {
        try {
            taker.accept(frame);
        } catch (MalformedMessageException | IndexOutOfBoundsException e) {
            logThrottle.log(LOG.atWarn(), "Broker {} sent a malformed frame: {}", node, e.toString());
            framesLost(node);
        } finally {
            frame.release();
        }
    }
}
