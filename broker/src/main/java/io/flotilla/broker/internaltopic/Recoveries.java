package io.flotilla.broker.internaltopic;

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
import java.util.function.IntPredicate;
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
    public static final Recoveries NONE =
            new Recoveries(() -> MetadataImage.EMPTY, new Leaders(), broker -> false, Recoveries::fail, Long.MIN_VALUE);

    /** The term of a position whose coordinator knew none, or ran release 0.8.0 or older. */
    private static final int NO_TERM = 0;

    private final Supplier<MetadataImage> metadata;
    private final Leaders leaders;
    private final IntPredicate isAlive;
    private final BrokerChannel channel;
    private final long startedMs;

    /**
     * A question for a partition's leader: where does the history end in which a position was stored?
     *
     * @param lastTerm the highest term that this history can have in the log
     * @param term the partition's present {@link #term(PartitionId) term}, which the position carries once it is checked
     */
    public record Check(PartitionId partition, int lastTerm, int term) {}

    /** Takes when this broker started, in milliseconds since the epoch. */
    public Recoveries(
            Supplier<MetadataImage> metadata,
            Leaders leaders,
            IntPredicate isAlive,
            BrokerChannel channel,
            long startedMs) {
        this.metadata = metadata;
        this.leaders = leaders;
        this.isAlive = isAlive;
        this.channel = channel;
        this.startedMs = startedMs;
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
        if (storedMs <= startedMs && storedTerm > 0 && term > 0 && term != storedTerm) {
            if (term > storedTerm) {
                return new Check(partition, storedTerm, term);
            }
            // The leader of a lower term is usually deposed, but nobody deposes the only replica.
            Assignment assignment = assignment(partition);
            return assignment != null && assignment.replicas().size() == 1
                    ? new Check(partition, term - 1, term)
                    : null;
        }
        int lastTerm =
                storedTerm == NO_TERM ? RecoveryTerms.at(storedMs) : RecoveryTerms.lastBeforeGap(Math.abs(storedTerm));
        return Math.abs(term) > lastTerm ? new Check(partition, lastTerm, term) : null;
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
