package io.flotilla.broker.replica;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.LogBursts;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.read.RemoteReads;
import io.flotilla.broker.replica.produce.BatchWorkers;
import io.flotilla.broker.replica.produce.ProducerLimit;
import io.flotilla.broker.replica.report.ElectionLog;
import io.flotilla.broker.replica.report.ReplicaMetrics;
import io.flotilla.raft.host.GroupHost;
import io.flotilla.raft.host.OpenElsewhere;
import io.flotilla.raft.host.Outbox;
import io.flotilla.raft.host.PeerTransport;
import io.flotilla.raft.quorum.NodeSet;
import io.netty.buffer.ByteBufAllocator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** The replicas of one event loop: their groups' host, and the loop's share of passing time. */
public final class Shard {
    /** One tick of a group's clock. */
    static final int TICK_MS = 20;

    /** A group without a leader stands for election after 10 to 20 ticks; its broker was found dead before that. */
    public static final int ELECTION_TICKS = 10;

    /** How often waiters' deadlines are looked at, where there are any. */
    private static final int TICKS_PER_UPKEEP = 5;

    /** Where there is nothing to do a tick comes as seldom: to wake up costs an idle broker more than what it does then. */
    private static final int MOST_TICKS_AT_ONCE = 50;

    private final EventLoop loop;
    private final Clock clock;
    private final ByteBufAllocator allocator;
    private final ReplicaMetrics metrics;
    private final @Nullable RemoteReads remoteReads;
    private final BatchWorkers workers;
    private final GroupHost host;
    private final LeaderSink leaders;
    private final LogThrottle logThrottle;
    private final LogBursts logBursts;
    private final ReplicaUpkeep upkeep;
    private final TailRemovals tailRemovals;
    private final Set<Replica> waited = new LinkedHashSet<>();
    private EventLoop.Timer timer;
    private long ticks;
    /** How many ticks pass when the timer next goes off. */
    private int ticksAtOnce;

    private long lastLogUpkeep;
    private boolean stopped;
    private final AtomicLong groupChanges = new AtomicLong();

    /** Between two passes of the upkeep. Set from any thread. */
    volatile long upkeepNanos = ReplicaUpkeep.PASS_NANOS;
    /** Set from any thread. */
    volatile BooleanSupplier budgetExhausted = () -> false;

    /** Set from any thread; see {@link Shards#watchMirrors}. */
    volatile Consumer<ReplicaView> mirrorChanged = replica -> {};

    /** Told what other brokers must know of a replica. Any thread. */
    interface LeaderSink {

        /** @param inSync of the replica as leader of this term; empty when it does not lead */
        void inSync(PartitionId partition, int term, NodeSet inSync);

        /** Returns what the leader of this term reports as in sync; empty if it has resigned or reports nothing. */
        NodeSet reportedInSync(PartitionId partition, int term);

        /** @param offline whether the replica has stopped or cannot be opened */
        void offline(PartitionId partition, boolean offline);
    }

    /**
     * @param lost told that frames to a node were lost
     */
    Shard(
            int nodeId,
            EventLoop loop,
            Clock clock,
            ByteBufAllocator allocator,
            PeerTransport transport,
            OpenElsewhere openElsewhere,
            LeaderSink leaders,
            MemoryPlan memory,
            ProducerLimit producerLimit,
            BatchWorkers workers,
            ReplicaMetrics metrics,
            @Nullable RemoteReads remoteReads,
            LogBursts logBursts,
            IntConsumer lost) {
        this.loop = loop;
        this.clock = clock;
        this.allocator = allocator;
        this.metrics = metrics;
        this.workers = workers;
        this.logBursts = logBursts;
        this.remoteReads = remoteReads;
        this.leaders = leaders;
        this.logThrottle = new LogThrottle(clock);
        this.upkeep = new ReplicaUpkeep(loop, clock, memory, producerLimit);
        this.tailRemovals = new TailRemovals(loop);
        this.host = new GroupHost(
                nodeId,
                new Outbox(transport, loop, allocator, lost),
                openElsewhere,
                loop,
                (task, delayMs) -> loop.schedule(task, delayMs)::cancel,
                allocator,
                clock::nanoTime);
    }

    TailRemovals tailRemovals() {
        return tailRemovals;
    }

    BatchWorkers workers() {
        return workers;
    }

    /** Null unless tiered storage is on. */
    @Nullable
    RemoteReads remoteReads() {
        return remoteReads;
    }

    void start() {
        loop.execute(() -> {
            host.onBusy(this::hasWork);
            lastLogUpkeep = clock.nanoTime();
            scheduleTick();
        });
    }

    void stop() {
        loop.execute(() -> {
            stopped = true;
            logBursts.flush();
            if (timer != null) {
                timer.cancel();
            }
        });
    }

    public EventLoop loop() {
        return loop;
    }

    ReplicaMetrics metrics() {
        return metrics;
    }

    Clock clock() {
        return clock;
    }

    ByteBufAllocator allocator() {
        return allocator;
    }

    /** For what is logged of replicas again and again, or because of other brokers. */
    LogThrottle logThrottle() {
        return logThrottle;
    }

    ElectionLog electionLog() {
        return new ElectionLog(logBursts);
    }

    LogBursts logBursts() {
        return logBursts;
    }

    ReplicaUpkeep upkeep() {
        return upkeep;
    }

    public GroupHost host() {
        return host;
    }

    void add(Replica replica) {
        upkeep.add(replica);
        groupChanged();
    }

    /** A replica has opened, or has another role, leader, term or members. */
    void groupChanged() {
        groupChanges.incrementAndGet();
    }

    /** Counts the calls of {@link #groupChanged}. Any thread. */
    long groupChanges() {
        return groupChanges.get();
    }

    void remove(Replica replica) {
        upkeep.remove(replica);
        waited.remove(replica);
    }

    /** Somebody waits on this replica: deadlines are to be watched. */
    void hasWaiters(Replica replica) {
        if (waited.add(replica)) {
            hasWork();
        }
    }

    LeaderSink announcer() {
        return leaders;
    }

    private void scheduleTick() {
        if (!stopped) {
            ticksAtOnce = ticksUntilWork();
            timer = loop.schedule(this::tick, (long) ticksAtOnce * TICK_MS);
        }
    }

    private int ticksUntilWork() {
        int interval = !host.isIdle() ? 1 : waited.isEmpty() ? MOST_TICKS_AT_ONCE : TICKS_PER_UPKEEP;
        return interval - (int) (ticks % interval);
    }

    /** There may be work for an earlier tick than the one that was to come next. */
    private void hasWork() {
        if (!stopped && ticksUntilWork() < ticksAtOnce) {
            timer.cancel();
            scheduleTick();
        }
    }

    private void tick() {
        ticks += ticksAtOnce;
        scheduleTick();
        host.tick();
        long now = clock.nanoTime();
        if (ticks % TICKS_PER_UPKEEP == 0) {
            // Asked once, so that all stalled partitions give their memory back together.
            boolean exhausted = budgetExhausted.getAsBoolean();
            // Who is told may wait anew, here or elsewhere.
            List.copyOf(waited).forEach(replica -> {
                if (!replica.waiters().expire(now, exhausted)) {
                    waited.remove(replica);
                }
            });
        }
        if (now - lastLogUpkeep >= upkeepNanos) {
            lastLogUpkeep = now;
            upkeep.pass();
            logBursts.summarize();
        }
    }
}
