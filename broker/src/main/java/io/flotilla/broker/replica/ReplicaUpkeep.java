package io.flotilla.broker.replica;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.produce.ProducerLimit;
import io.flotilla.broker.replica.upkeep.Duty;
import io.flotilla.broker.replica.upkeep.Slices;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The periodic work of one shard's replicas: rolling old segments, expiring producers, retention. A replica with nothing due rests in a
 * queue until its next deadline or its next change, so idle partitions cost nothing. Used on the shard's loop, except where it says any
 * thread.
 */
@NullMarked
final class ReplicaUpkeep {
    static final long PASS_NANOS = 5_000_000_000L;

    /** Bounds how long a replica reports an old size after a change that it does not hear of, such as a repair. */
    private static final long MAX_REST_MS = 3_600_000;

    /** The estimated heap of an empty replica with its Raft group and its partition's metadata. */
    private static final int REPLICA_BYTES = 7 << 10;

    /**
     * A resting replica.
     *
     * @param dueMs by the wall clock, like all deadlines of a log
     * @param number orders equal deadlines
     */
    record Rest(Replica replica, long dueMs, long number) {}

    private final EventLoop loop;
    private final Clock clock;
    private final MemoryPool replicaPool;
    private final MemoryPool producerPool;
    private final ProducerLimit producerLimit;
    private final Map<Duty, Map<PartitionId, Replica>> duties = new EnumMap<>(Duty.class);

    // Each open replica is in exactly one of these.
    private final Set<Replica> awake = new LinkedHashSet<>();
    private final NavigableSet<Rest> resting =
            new TreeSet<>(Comparator.comparingLong(Rest::dueMs).thenComparingLong(Rest::number));

    private long lastMs = Long.MIN_VALUE;
    private boolean passing;
    private long visits;

    ReplicaUpkeep(EventLoop loop, Clock clock, MemoryPlan memory, ProducerLimit producerLimit) {
        this.loop = loop;
        this.clock = clock;
        this.replicaPool = memory.pool(Pool.REPLICAS);
        this.producerPool = memory.pool(Pool.PRODUCERS);
        this.producerLimit = producerLimit;
        for (Duty duty : Duty.values()) {
            duties.put(duty, new ConcurrentHashMap<>());
        }
    }

    void add(Replica replica) {
        awake.add(replica);
        count(replica);
    }

    void remove(Replica replica) {
        wake(replica);
        awake.remove(replica);
        count(replica, 0, 0);
        duties.values().forEach(enlisted -> enlisted.remove(replica.id(), replica));
    }

    /** The replica has changed, so the next pass visits it. */
    void wake(Replica replica) {
        Rest rest = replica.rest;
        if (rest != null) {
            replica.rest = null;
            resting.remove(rest);
            awake.add(replica);
        }
    }

    void setDuty(Replica replica, Duty duty, boolean has) {
        if (has) {
            enlisted(duty).put(replica.id(), replica);
        } else {
            enlisted(duty).remove(replica.id(), replica);
        }
    }

    /** Any thread. */
    Collection<Replica> with(Duty duty) {
        return enlisted(duty).values();
    }

    private Map<PartitionId, Replica> enlisted(Duty duty) {
        return Objects.requireNonNull(duties.get(duty));
    }

    /** Counts the replicas that passes and retention have visited. */
    long visits() {
        return visits;
    }

    /** To be called at least every {@link #PASS_NANOS}. */
    void pass() {
        if (!passing) {
            passing = true;
            visitDue(this::tick, () -> {
                passing = false;
                producerLimit.enforce();
            });
        }
    }

    /** A leader with something to delete does not rest, so this misses none. */
    void enforceRetention(PartitionReaders readers) {
        Predicate<Replica> enforce = replica -> {
            replica.retention().enforceRetention(readers);
            return false;
        };
        visitDue(enforce, () -> {});
    }

    /** Runs {@link Slices#forEachInSteps} over the replicas that are awake or due. */
    private void visitDue(Predicate<Replica> step, Runnable then) {
        long nowMs = clock.millis();
        // When the clock is set back, logs must pull in the times that now lie in the future.
        long dueByMs = nowMs < lastMs ? Long.MAX_VALUE : nowMs;
        lastMs = nowMs;
        while (!resting.isEmpty() && resting.first().dueMs() <= dueByMs) {
            wake(resting.first().replica());
        }
        Predicate<Replica> stepIfAwake = replica -> {
            if (!awake.contains(replica)) {
                return false;
            }
            visits++;
            return step.test(replica);
        };
        Slices.forEachInSteps(loop, List.copyOf(awake), stepIfAwake, then);
    }

    /** Returns true if it needs another step. */
    private boolean tick(Replica replica) {
        long nowMs = clock.millis();
        // The log's own tick forgets only one slice of producers, and they may come faster than that.
        if (forgetProducers(replica, replica.config().producerIdExpirationMs())) {
            return true;
        }
        lastMs = Math.max(lastMs, nowMs);
        long dueMs = Math.min(replica.tick(nowMs), nowMs + MAX_REST_MS);
        count(replica);
        if (dueMs > nowMs && awake.remove(replica)) {
            Rest rest = new Rest(replica, dueMs, visits);
            replica.rest = rest;
            resting.add(rest);
        }
        return false;
    }

    /** Makes every log forget the producers that were idle for this long. Completes on the loop, once the pool shows the result. */
    CompletableFuture<Void> expireProducers(long idleMs) {
        List<Replica> replicas = Stream.concat(awake.stream(), resting.stream().map(Rest::replica))
                .toList();
        Predicate<Replica> step = replica -> {
            // This also skips a replica that has closed since the first step.
            if (replica.countedProducerBytes == 0) {
                return false;
            }
            boolean more = forgetProducers(replica, idleMs);
            count(replica);
            return more;
        };
        CompletableFuture<Void> done = new CompletableFuture<>();
        Slices.forEachInSteps(loop, replicas, step, () -> done.complete(null));
        return done;
    }

    private boolean forgetProducers(Replica replica, long idleMs) {
        return replica.log().retention().forgetProducers(clock.millis(), idleMs);
    }

    /** Updates the memory pools. A pass does this for each replica that has changed, which keeps it off the produce path. */
    private void count(Replica replica) {
        count(
                replica,
                REPLICA_BYTES + replica.log().heapBytes(),
                replica.log().producers().heapBytes());
    }

    private void count(Replica replica, long bytes, long producerBytes) {
        replicaPool.add(bytes - replica.countedBytes);
        producerPool.add(producerBytes - replica.countedProducerBytes);
        replica.countedBytes = bytes;
        replica.countedProducerBytes = producerBytes;
    }
}
