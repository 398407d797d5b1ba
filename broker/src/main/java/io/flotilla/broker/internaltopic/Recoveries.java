package io.flotilla.broker.internaltopic;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.OffsetForLeaderEpochRequest;
import io.flotilla.wire.message.OffsetForLeaderEpochResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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
            () -> MetadataImage.EMPTY, new Leaders(), broker -> false, Recoveries::fail, timeMs -> false);

    /** The term of a position whose coordinator knew none, or ran release 0.8.0 or older. */
    private static final int NO_TERM = 0;

    private final Supplier<MetadataImage> metadata;
    private final Leaders leaders;
    private final IntPredicate isAlive;
    private final BrokerChannel channel;
    private final LongPredicate wasStoredBeforeStart;

    /**
     * A question for a partition's leader: where does the history end in which a position was stored?
     *
     * @param lastTerm the highest term that this history can have in the log
     * @param term the partition's present {@link #term(PartitionId) term}
     */
    public record Check(PartitionId partition, int lastTerm, int term) {
        /** Returns the term for a position that has passed. It is negative, so that only a recovery causes another check. */
        public int passedTerm() {
            return -Math.abs(term);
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
        this.channel = channel;
        this.wasStoredBeforeStart = wasStoredBeforeStart;
    }

    /** Returns the term to store with a position. It is negative if its leader is gone, because a later term may then have begun. */
    public int term(PartitionId partition) {
        Assignment assignment = assignment(partition);
        if (assignment == null) {
            return NO_TERM;
        }
        Leaders.Leadership known = leaders.leadership(partition);
        if (known == null || known.leader().term() < assignment.recoveryTerm()) {
            return -assignment.recoveryTerm();
        }
        boolean leads = !known.isOver() && isAlive.test(known.leader().brokerId());
        return leads ? known.leader().term() : -known.leader().term();
    }

    /**
     * Returns the check that a position needs before anyone reads from it, or null.
     *
     * @param storedMs when the position was stored, in milliseconds since the epoch
     * @param term the partition's present {@link #term(PartitionId) term}
     */
    public @Nullable Check check(PartitionId partition, int storedTerm, long storedMs, int term) {
        int lastTerm =
                storedTerm == NO_TERM ? RecoveryTerms.at(storedMs) : RecoveryTerms.lastBeforeGap(Math.abs(storedTerm));
        if (term > 0 && storedTerm >= 0 && wasStoredBeforeStart.test(storedMs)) {
            lastTerm = storedTerm == NO_TERM ? lastTerm : lastBeforeRestart(partition, storedTerm);
            // A restored log may repeat a term. Only a sole broker knows that the present term began after the
            // position.
            lastTerm = metadata.get().brokers().size() == 1 ? Math.min(lastTerm, term - 1) : lastTerm;
        }
        return Math.abs(term) > lastTerm ? new Check(partition, lastTerm, term) : null;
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

    /** Asks the leaders for the offsets at which the histories end. Completes on any thread, without the checks that got no answer. */
    CompletableFuture<Map<Check, Long>> ends(Collection<Check> checks) {
        MetadataImage image = metadata.get();
        Map<Integer, List<Question>> byLeader = new TreeMap<>();
        for (Check check : checks) {
            LeaderTable.Leader leader = leaders.leader(check.partition());
            TopicInfo topic = image.topic(check.partition().topicId());
            if (leader != null && topic != null && isAlive.test(leader.brokerId())) {
                byLeader.computeIfAbsent(leader.brokerId(), id -> new ArrayList<>())
                        .add(new Question(check, topic.name()));
            }
        }
        Map<Check, Long> ends = new ConcurrentHashMap<>();
        return Futures.gather(byLeader.entrySet(), led -> ask(led.getKey(), led.getValue(), ends))
                .thenApply(done -> ends);
    }

    private record Question(Check check, String topic) {
        OffsetForLeaderEpochRequest.Topic encode() {
            var partition = OffsetForLeaderEpochRequest.Partition.builder()
                    .partition(check.partition().partition())
                    .leaderEpoch(check.lastTerm());
            return new OffsetForLeaderEpochRequest.Topic(topic, List.of(partition.build()));
        }
    }

    /** A leader from before the recovery finds no end, because it has not reached the term. */
    private CompletableFuture<Boolean> ask(int broker, List<Question> questions, Map<Check, Long> ends) {
        var request = OffsetForLeaderEpochRequest.builder()
                .topics(questions.stream().map(Question::encode).toList())
                .build();
        return channel.<OffsetForLeaderEpochResponse>call(broker, ApiKey.OFFSET_FOR_LEADER_EPOCH, request)
                .thenAccept(response -> {
                    for (int i = 0; i < questions.size(); i++) {
                        var answer = response.topics().get(i).partitions().get(0);
                        if (answer.errorCode() == ErrorCode.NONE.code() && answer.endOffset() >= 0) {
                            ends.put(questions.get(i).check(), answer.endOffset());
                        }
                    }
                })
                .handle((done, failure) -> failure == null);
    }

    private static <R> CompletableFuture<R> fail(int broker, ApiKey api, Object request) {
        return CompletableFuture.failedFuture(new IllegalStateException("there is no broker " + broker));
    }
}
