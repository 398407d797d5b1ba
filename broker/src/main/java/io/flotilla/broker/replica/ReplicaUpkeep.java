package io.flotilla.broker.replica;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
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

    /**
     * A resting replica.
     *
     * @param dueMs by the wall clock, like all deadlines of a log
     * @param number orders equal deadlines
     * @param producers how many its log remembered when it began to rest
     */
    record Rest(Replica replica, long dueMs, long number, int producers) {}

    private final EventLoop loop;
    private final Clock clock;
    private final ProducerLimit producerLimit;
    private final Map<Duty, Map<PartitionId, Replica>> duties = new EnumMap<>(Duty.class);

    // Each open replica is in exactly one of these.
    private final Set<Replica> awake = new LinkedHashSet<>();
    private final NavigableSet<Rest> resting =
            new TreeSet<>(Comparator.comparingLong(Rest::dueMs).thenComparingLong(Rest::number));

    /** The sum of {@link Rest#producers}. */
    private long restingProducers;

    private long lastMs = Long.MIN_VALUE;
    private boolean passing;
    private long visits;

    ReplicaUpkeep(EventLoop loop, Clock clock, ProducerLimit producerLimit) {
        this.loop = loop;
        this.clock = clock;
        this.producerLimit = producerLimit;
        for (Duty duty : Duty.values()) {
            duties.put(duty, new ConcurrentHashMap<>());
        }
    }

    void add(Replica replica) {
        awake.add(replica);
    }

    void remove(Replica replica) {
        wake(replica);
        awake.remove(replica);
        duties.values().forEach(enlisted -> enlisted.remove(replica.id(), replica));
    }

    /** The replica has changed, so the next pass visits it. */
    void wake(Replica replica) {
        Rest rest = replica.rest;
        if (rest != null) {
            replica.rest = null;
            resting.remove(rest);
            restingProducers -= rest.producers();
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
                limitProducers();
            });
        }
    }

    /** A leader with something to delete does not rest, so this misses none. */
    void enforceRetention() {
        visitDue(Replica::enforceRetention, () -> {});
    }

    private void visitDue(Consumer<Replica> visit, Runnable then) {
        long nowMs = clock.millis();
        // When the clock is set back, logs must pull in the times that now lie in the future.
        long dueByMs = nowMs < lastMs ? Long.MAX_VALUE : nowMs;
        lastMs = nowMs;
        while (!resting.isEmpty() && resting.first().dueMs() <= dueByMs) {
            wake(resting.first().replica());
        }
        Consumer<Replica> visitIfAwake = replica -> {
            if (awake.contains(replica)) {
                visits++;
                visit.accept(replica);
            }
        };
        Slices.forEach(loop, List.copyOf(awake), visitIfAwake, then);
    }

    private void tick(Replica replica) {
        long nowMs = clock.millis();
        lastMs = Math.max(lastMs, nowMs);
        long dueMs = Math.min(replica.tick(nowMs), nowMs + MAX_REST_MS);
        if (dueMs > nowMs && awake.remove(replica)) {
            Rest rest = new Rest(replica, dueMs, visits, producers(replica));
            replica.rest = rest;
            resting.add(rest);
            restingProducers += rest.producers();
        }
    }

    private void limitProducers() {
        long awakeProducers = awake.stream().mapToLong(ReplicaUpkeep::producers).sum();
        if (producerLimit.isExceededBy(restingProducers + awakeProducers)) {
            List.copyOf(resting).stream().filter(rest -> rest.producers() > 0).forEach(rest -> wake(rest.replica()));
            producerLimit.enforce(awake.stream().map(Replica::log).toList(), clock.millis());
        }
    }

    private static int producers(Replica replica) {
        return replica.log().producers().size();
    }
}
