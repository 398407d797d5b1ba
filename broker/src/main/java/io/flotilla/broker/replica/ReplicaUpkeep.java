package io.flotilla.broker.replica;

import io.flotilla.broker.replica.produce.ProducerLimit;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The periodic work of one shard's replicas, such as rolling old segments and expiring producers. A replica with nothing due rests
 * until it changes or the next full pass, so that idle partitions cost next to nothing. Used on the shard's loop only.
 */
@NullMarked
final class ReplicaUpkeep {
    static final long PASS_NANOS = 5_000_000_000L;
    private static final long FULL_PASS_NANOS = 60_000_000_000L;

    /** The longest rest, with a margin for passes that come late. */
    private static final long REST_MS = (FULL_PASS_NANOS + 2 * PASS_NANOS) / 1_000_000;

    private final ProducerLimit producerLimit;
    private final Set<Replica> all = new LinkedHashSet<>();

    /** Those of {@link #all} that do not rest. */
    private final Set<Replica> awake = new LinkedHashSet<>();

    /** At least the number of producers that resting replicas remember. */
    private long restingProducers;

    private long fullPassNanos;
    private long fullPassMs;

    ReplicaUpkeep(ProducerLimit producerLimit) {
        this.producerLimit = producerLimit;
    }

    void add(Replica replica) {
        all.add(replica);
        awake.add(replica);
    }

    void remove(Replica replica) {
        all.remove(replica);
        awake.remove(replica);
    }

    /** A resting replica has changed. */
    void wake(Replica replica) {
        if (all.contains(replica)) {
            awake.add(replica);
        }
    }

    /** To be called every {@link #PASS_NANOS}. */
    void pass(long nowNanos, long nowMs) {
        // Deadlines follow the wall clock, which may have been set.
        boolean isFull =
                nowNanos - fullPassNanos >= FULL_PASS_NANOS || nowMs < fullPassMs || nowMs - fullPassMs >= REST_MS;
        if (isFull) {
            fullPassNanos = nowNanos;
            fullPassMs = nowMs;
            restingProducers = 0;
        }
        List<Replica> due = List.copyOf(isFull ? all : awake);
        awake.clear();
        long awakeProducers = 0;
        for (Replica replica : due) {
            if (replica.tick(nowMs, REST_MS)) {
                restingProducers += replica.log().producers().size();
            } else {
                awake.add(replica);
                awakeProducers += replica.log().producers().size();
            }
        }
        if (producerLimit.isExceededBy(restingProducers + awakeProducers)) {
            producerLimit.enforce(all.stream().map(Replica::log).toList(), nowMs);
        }
    }
}
