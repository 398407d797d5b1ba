package io.flotilla.broker.internaltopic;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.internaltopic.LogBounds.LogUntil;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.raft.core.RecoveryTerms;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells a coordinator whether a log may have lost records since a group stored its position there, and where the log continued. A position
 * carries its partition's term, and no position lies beyond the end of its term unless the log has lost records. So the answer needs no state
 * of its own, and holds whichever volumes went back.
 *
 * <p>A position needs that check after two events. A recovery leaves a {@linkplain RecoveryTerms gap} in the terms. A restore that no broker
 * detects leaves no trace, but it restarts every broker. Thread-safe.
 */
@NullMarked
public final class Recoveries {
    /** For a coordinator that knows no partitions. */
    public static final Recoveries NONE = new Recoveries(
            () -> MetadataImage.EMPTY, new Leaders(), broker -> false, BrokerChannel.NONE, timeMs -> false);

    private final Supplier<MetadataImage> metadata;
    private final Leaders leaders;
    private final IntPredicate isAlive;
    private final LogBounds logs;
    private final LongPredicate wasStoredBeforeStart;

    /**
     * A question for a partition's leader: where does the history end in which a position was stored?
     *
     * @param lastTerm the highest term that this history can have in the log
     * @param term the partition's present {@link #term(PartitionId) term}
     */
    public record Check(PartitionId partition, int lastTerm, PositionTerm term) {
        LogUntil history() {
            return new LogUntil(partition, PositionTerm.orLater(lastTerm));
        }
    }

    /** Takes the result of {@link #precedesNow} from when this broker started. */
    public Recoveries(
            Supplier<MetadataImage> metadata,
            Leaders leaders,
            IntPredicate isAlive,
            BrokerChannel channel,
            LongPredicate wasStoredBeforeStart) {
        this.metadata = metadata;
        this.leaders = leaders;
        this.isAlive = isAlive;
        this.logs = new LogBounds(metadata, leaders, isAlive, channel);
        this.wasStoredBeforeStart = wasStoredBeforeStart;
    }

    /** Returns the term to store with a position. */
    public PositionTerm term(PartitionId partition) {
        Assignment assignment = assignment(partition);
        if (assignment == null) {
            return PositionTerm.unknown();
        }
        Leaders.Leadership known = leaders.leadership(partition);
        if (known == null || known.leader().term() < assignment.recoveryTerm()) {
            return PositionTerm.orLater(assignment.recoveryTerm());
        }
        int term = known.leader().term();
        boolean leads =
                term > 0 && !known.isOver() && isAlive.test(known.leader().brokerId());
        return leads ? new PositionTerm.Led(term) : PositionTerm.orLater(term);
    }

    /**
     * Returns the check that a position needs before anyone reads from it, or null.
     *
     * @param storedMs when the position was stored, in milliseconds since the epoch
     * @param present the partition's {@link #term(PartitionId) term}
     */
    public @Nullable Check check(PartitionId partition, PositionTerm stored, long storedMs, PositionTerm present) {
        int lastTerm = stored instanceof PositionTerm.Unknown
                ? RecoveryTerms.at(storedMs)
                : RecoveryTerms.lastBeforeGap(stored.number());
        if (present instanceof PositionTerm.Led
                && !(stored instanceof PositionTerm.OrLater)
                && wasStoredBeforeStart.test(storedMs)) {
            lastTerm = stored instanceof PositionTerm.Led(int led) ? lastBeforeRestart(partition, led) : lastTerm;
            // A restored log may repeat a term. Only a sole broker knows that the present term began after the
            // position.
            lastTerm = metadata.get().brokers().size() == 1 ? Math.min(lastTerm, present.number() - 1) : lastTerm;
        }
        return present.number() > lastTerm ? new Check(partition, lastTerm, present) : null;
    }

    /** A coordinator hears late of a handover, so a position may have been read in a slightly later term than the one that it carries. */
    private int lastBeforeRestart(PartitionId partition, int storedTerm) {
        Assignment assignment = assignment(partition);
        return assignment != null && assignment.replicas().size() > 1
                ? RecoveryTerms.lastBeforeRestart(storedTerm)
                : storedTerm;
    }

    /** Returns the test for whether a time in milliseconds since the epoch precedes this call, even if the clock is set back later. */
    public static LongPredicate precedesNow(Clock clock) {
        long nowMs = clock.millis();
        long nowNanos = clock.nanoTime();
        return timeMs -> timeMs <= nowMs
                && timeMs <= clock.millis() - TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - nowNanos);
    }

    private @Nullable Assignment assignment(PartitionId partition) {
        TopicInfo topic = metadata.get().topic(partition.topicId());
        return topic == null || !topic.hasPartition(partition.partition())
                ? null
                : topic.assignments().get(partition.partition());
    }

    /**
     * Asks the leaders for the offsets at which the histories end. Completes on any thread, without the checks that got no answer. A leader
     * from before the recovery finds no end, because it has not reached the term.
     */
    CompletableFuture<Map<Check, Long>> ends(Collection<Check> checks) {
        return logs.termEnds(checks.stream().map(Check::history).toList()).thenApply(found -> {
            Map<Check, Long> ends = new HashMap<>();
            checks.forEach(check -> ends.compute(check, (same, none) -> found.get(check.history())));
            return ends;
        });
    }
}
