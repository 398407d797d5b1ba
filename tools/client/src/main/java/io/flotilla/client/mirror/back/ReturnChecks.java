package io.flotilla.client.mirror.back;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.mirror.verify.ReturnComparison;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Decides whether Kafka's partitions agree with ours, and blocks those that do not. For one thread.
 *
 * <p>It keeps a commit for each partition in a group on Kafka. The offset is the <em>claim</em>, up to which the command may have written.
 * The metadata is the {@link SavedProgress}, so a restart compares only what Kafka has not confirmed. The copy resumes at Kafka's end,
 * plus the saved shift. That is exact, because a new shift is saved after the last write without it, and before the first with it.
 */
final class ReturnChecks {
    private static final String OTHER_TOPIC =
            "the topic was created or re-created here, and Kafka has an earlier topic of this name; delete that one if you do not need its records, or leave the topic out with --topics";

    private final ClusterView here;
    private final ClusterView kafka;
    private final String group;

    /** Comparisons in the background run one after another. */
    private CompletableFuture<?> lastComparison = CompletableFuture.completedFuture(null);

    ReturnChecks(ClusterView here, ClusterView kafka, String group) {
        this.here = here;
        this.kafka = kafka;
        this.group = group;
    }

    /** Finds where each partition resumes. */
    void locate(List<ReturnPartition> partitions, Predicate<TopicPartition> isOnKafka) {
        if (partitions.isEmpty()) {
            return;
        }
        List<ReturnPartition> existing =
                partitions.stream().filter(each -> isOnKafka.test(each.id)).toList();
        Map<ReturnPartition, Long> kafkaEnds = kafka.settledEnds(existing);
        Map<TopicPartition, ClusterView.Commit> claims = claims();
        claims.keySet().removeIf(isOnKafka.negate());
        Map<ReturnPartition, Long> kafkaStarts = kafka.starts(existing, ReturnPartition::fail);
        Map<ReturnPartition, Long> starts = here.starts(partitions, ReturnPartition::fail);
        Map<ReturnPartition, Long> ends = here.stableEnds(partitions);
        for (ReturnPartition partition : partitions) {
            ClusterView.Commit claim = claims.getOrDefault(partition.id, new ClusterView.Commit(0, ""));
            Optional<SavedProgress> saved = SavedProgress.parse(claim.metadata(), partition.topic.id());
            SavedProgress progress = saved.orElse(new SavedProgress(0, 0, 0));
            partition.shift = progress.shift();
            partition.purgedTo = progress.purgedTo();
            partition.confirmed = Math.max(partition.promotedAt, progress.confirmed());
            partition.position = kafkaEnds.containsKey(partition) || !isOnKafka.test(partition.id)
                    ? kafkaEnds.getOrDefault(partition, 0L) + partition.shift
                    : partition.confirmed;
            partition.start = starts.getOrDefault(partition, 0L);
            partition.end = ends.getOrDefault(partition, partition.confirmed);
            if (partition.isOpen()) {
                partition.confirmed = Math.min(partition.confirmed, partition.position);
                checkBounds(partition, isOnKafka.test(partition.id), saved.isPresent());
            }
            if (partition.isOpen()) {
                long kafkaStart = kafkaStarts.getOrDefault(partition, 0L) + partition.shift;
                long claimed = saved.isPresent() ? claim.offset() + partition.shift : 0;
                compareUnconfirmed(partition, Math.max(partition.start, kafkaStart), claimed, saved.isPresent());
            }
            partition.isLocated = true;
            partition.isChecked = partition.isOpen();
        }
    }

    private static void checkBounds(ReturnPartition partition, boolean isOnKafka, boolean isClaimed) {
        long floor = Math.max(partition.promotedAt, partition.purgedTo);
        if (partition.position < floor) {
            partition.block(
                    isOnKafka
                            ? "Kafka ends at offset %d, but had reached %d: it has lost records, or the topic was re-created"
                                    .formatted(partition.kafkaEnd(), floor - partition.shift)
                            : "Kafka no longer has the partition, or this user may not describe it");
        } else if (partition.position > partition.end) {
            blockForForeignRecords(
                    partition,
                    isClaimed,
                    "it ends at offset %d, and this cluster at %d".formatted(partition.kafkaEnd(), partition.end));
        } else if (partition.start > partition.position && !partition.topic.isPurged()) {
            partition.block(ReturnPartition.expired(partition.position, partition.start));
        }
    }

    private void compareUnconfirmed(ReturnPartition partition, long commonStart, long claimed, boolean isClaimed) {
        long ours = Math.max(claimed, partition.promotedAt);
        if (Math.min(commonStart, partition.position) > ours) {
            partition.block(
                    isOtherTopic(partition, isClaimed)
                            ? OTHER_TOPIC
                            : "another producer may have written to Kafka from offset %d, and one cluster has deleted the records that would tell"
                                    .formatted(ours - partition.shift));
            return;
        }
        try {
            new Range(partition, partition.confirmed)
                    .difference(here.client, kafka.client, () -> {})
                    .ifPresent(difference -> blockForForeignRecords(partition, isClaimed, difference));
        } catch (ClientException e) {
            partition.fail(e);
        }
    }

    private static void blockForForeignRecords(ReturnPartition partition, boolean isClaimed, String evidence) {
        if (isOtherTopic(partition, isClaimed)) {
            partition.block(OTHER_TOPIC);
        } else {
            partition.blockForStrayProducer(evidence);
        }
    }

    /** Whether Kafka's topic is neither the source of ours nor a copy of it. */
    private static boolean isOtherTopic(ReturnPartition partition, boolean isClaimed) {
        return !partition.topic.wasMirror() && !isClaimed;
    }

    /** Compares all that has returned. A compacted partition is compared whole, which finds keys that only Kafka still has. */
    void verify(ReturnPartition partition, Runnable progress) {
        conclude(partition, Range.returned(partition).difference(here.client, kafka.client, progress));
    }

    /**
     * Like {@link #verify}, on another thread with its own connections. The partition must get no write until the caller has run the
     * result, which throws nothing.
     */
    CompletableFuture<Runnable> verifyInBackground(ReturnPartition partition) {
        Range range = Range.returned(partition);
        KafkaClient ours = here.client.connectAs(group, here.client.timeoutMs());
        KafkaClient theirs = kafka.client.connectAs(group, kafka.client.timeoutMs());
        CompletableFuture<Runnable> result = lastComparison.handleAsync(
                (earlier, failure) -> {
                    try (ours;
                            theirs) {
                        Optional<String> difference = range.difference(ours, theirs, () -> {});
                        return () -> conclude(partition, difference);
                    } catch (ClientException e) {
                        return () -> partition.fail(e);
                    }
                },
                Thread::startVirtualThread);
        lastComparison = result;
        return result;
    }

    private static void conclude(ReturnPartition partition, Optional<String> difference) {
        difference.ifPresent(text -> {
            partition.isChecked = false;
            partition.confirmed = 0;
            partition.block("Kafka differs from this cluster (" + text + ")"
                    + (partition.topic.compacted()
                            ? "; if a tombstone expired here before it was copied, Kafka would keep a deleted key"
                            : ""));
        });
    }

    /** Offsets to compare. Immutable, so that another thread can do it. */
    private record Range(TopicPartition id, ReturnTopic topic, long start, long end, long shift) {
        Range(ReturnPartition partition, long start) {
            this(
                    partition.id,
                    partition.topic,
                    Math.max(start, partition.purgedTo),
                    partition.position,
                    partition.shift);
        }

        static Range returned(ReturnPartition partition) {
            return new Range(partition, partition.topic.compacted() ? 0 : partition.promotedAt);
        }

        Optional<String> difference(KafkaClient here, KafkaClient kafka, Runnable progress) {
            return start >= end
                    ? Optional.empty()
                    : new ReturnComparison(here, kafka, id, topic.compacted(), topic.keepsTimestamps(), shift)
                            .firstDifference(start, end, progress);
        }
    }

    /** Saves how far the partitions are, and claims the offsets up to the given ones. */
    void claim(Map<ReturnPartition, Long> ends) {
        Map<TopicPartition, ClusterView.Commit> claims = new HashMap<>();
        ends.forEach((partition, end) -> claims.put(
                partition.id,
                new ClusterView.Commit(
                        end - partition.shift,
                        new SavedProgress(partition.position, partition.shift, partition.purgedTo)
                                .text(partition.topic.id()))));
        kafka.commit(group, claims);
    }

    /**
     * Announces group offsets up to these in partitions whose records do not return. Otherwise the link would conclude that the groups
     * have worked on Kafka, and refuse to promote their topics.
     */
    void claimGroupOffsets(Map<TopicPartition, Long> highest) {
        if (highest.isEmpty()) {
            return;
        }
        Map<TopicPartition, ClusterView.Commit> claims = claims();
        claims.keySet().retainAll(highest.keySet());
        highest.forEach((id, offset) -> claims.merge(
                id, new ClusterView.Commit(offset, ""), (saved, wanted) -> saved.offset() >= offset ? saved : wanted));
        kafka.commit(group, claims);
    }

    private Map<TopicPartition, ClusterView.Commit> claims() {
        return kafka.client.retrying(() -> kafka.commits(group, false));
    }
}
