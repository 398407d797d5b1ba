package io.flotilla.broker.balance;

import io.flotilla.broker.config.properties.LeaderPreference;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.fitness.Fitness;
import io.flotilla.broker.metadata.BalanceState;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.wire.message.BrokerState;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Hands the leadership of the cluster metadata over if this broker is not active, or if {@code default.leaders.preference} ranks another
 * voter higher. It never picks a voter that fewer brokers could follow. On the metadata loop.
 */
@NullMarked
public final class MetadataLeadership {
    private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(20);

    private final Supplier<Successors> successors;
    private final Fitness fitness;
    private final Clock clock;

    // The last hand-over to a better rack: for which preference, when, and how long the next one waits.
    private LeaderPreference followed = LeaderPreference.NONE;
    private long handedOverNanos;
    private long pauseNanos;

    public MetadataLeadership(Supplier<Successors> successors, Fitness fitness, Clock clock) {
        this.successors = successors;
        this.fitness = fitness;
        this.clock = clock;
    }

    /**
     * Returns whether a hand-over has begun.
     *
     * @param log the metadata's replica, which leads
     * @param followsRacks whether leaders move automatically
     */
    boolean handOver(ReplicaView log, boolean followsRacks) {
        Successors now = successors.get();
        BalanceState state = now.image().balance();
        IntPredicate linked = voter -> fitness.brokenLinksOf(voter) <= fitness.brokenLinksOf(log.leaderId());
        if (state.stateOf(log.leaderId()) == BrokerState.ACTIVE) {
            return followsRacks && toBetterRack(log, now, linked);
        }
        String reason = "it is being drained";
        return toBest(log, now, linked, reason)
                || log.leadership().handOver(linked.and(voter -> state.stateOf(voter) == BrokerState.ACTIVE), reason);
    }

    /**
     * Each quick repetition doubles the pause. Otherwise brokers whose files name different racks would pass the leadership around, and
     * no balancer would run for long.
     */
    private boolean toBetterRack(ReplicaView log, Successors now, IntPredicate linked) {
        LeaderPreference preference = now.preference(PartitionId.METADATA);
        long sinceNanos = clock.nanoTime() - handedOverNanos;
        boolean repeats = preference.equals(followed) && sinceNanos < 4 * pauseNanos;
        if (repeats && sinceNanos < pauseNanos) {
            return false;
        }
        IntUnaryOperator ranks = now.ranks(PartitionId.METADATA);
        int own = ranks.applyAsInt(log.leaderId());
        if (!toBest(log, now, linked.and(voter -> ranks.applyAsInt(voter) < own), "another rack should lead")) {
            return false;
        }
        followed = preference;
        handedOverNanos = clock.nanoTime();
        pauseNanos = repeats ? Math.min(2 * pauseNanos, MAX_PAUSE_NANOS) : MIN_PAUSE_NANOS;
        return true;
    }

    private static boolean toBest(ReplicaView log, Successors now, IntPredicate allowed, String reason) {
        return now.of(PartitionId.METADATA).stream()
                .anyMatch(voters -> log.leadership().handOver(allowed.and(voters::contains), reason));
    }
}
