package io.flotilla.client.mirror.back;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.mirror.verify.ReturnComparison;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether Kafka's partitions agree with ours, and blocks those that do not. For one thread.
 *
 * <p>It keeps two offsets for each partition in a group on Kafka. The committed offset is the <em>claim</em>, up to which the command may
 * have written. The metadata holds our topic id and the offset up to which Kafka has confirmed the writes, so a restart compares only the
 * rest. Neither decides where the copy resumes: Kafka's end does.
 */
final class ReturnChecks {
    private final ClusterView here;
    private final ClusterView kafka;
    private final String group;

    ReturnChecks(ClusterView here, ClusterView kafka, String group) {
        this.here = here;
        this.kafka = kafka;
        this.group = group;
    }

    /** Finds where each partition resumes. Returns where they start here. */
    Map<TopicPartition, Long> locate(List<ReturnPartition> partitions, Predicate<TopicPartition> isOnKafka) {
        List<TopicPartition> ids = partitions.stream().map(each -> each.id).toList();
        List<TopicPartition> existing = ids.stream().filter(isOnKafka).toList();
        Map<TopicPartition, Long> kafkaEnds = kafka.settledEnds(existing);
        Map<TopicPartition, ClusterView.Commit> saved = kafka.client.retrying(() -> kafka.commits(group, false));
        Map<TopicPartition, Long> kafkaStarts = kafka.starts(existing);
        Map<TopicPartition, Long> starts = here.starts(ids);
        Map<TopicPartition, Long> ends = here.stableEnds(ids);
        for (ReturnPartition partition : partitions) {
            partition.position = kafkaEnds.getOrDefault(partition.id, 0L);
            partition.end = ends.getOrDefault(partition.id, 0L);
            long start = starts.getOrDefault(partition.id, 0L);
            if (partition.position < partition.promotedAt) {
                partition.block(
                        isOnKafka.test(partition.id)
                                ? "Kafka ends at offset %d, before the promotion at %d: it has lost records, or the topic was re-created"
                                        .formatted(partition.position, partition.promotedAt)
                                : "Kafka no longer has the partition, or this user may not describe it");
            } else if (partition.position > partition.end) {
                partition.blockForStrayProducer(
                        "it ends at offset %d, and this cluster at %d".formatted(partition.position, partition.end));
            } else if (start > partition.position && !partition.topic.isRepartition()) {
                partition.block(ReturnPartition.expired(partition.position, start));
            } else {
                compareUnconfirmed(
                        partition,
                        saved.get(partition.id),
                        Math.max(start, kafkaStarts.getOrDefault(partition.id, 0L)));
            }
            partition.isChecked = partition.isOpen();
        }
        return starts;
    }

    private void compareUnconfirmed(ReturnPartition partition, ClusterView.@Nullable Commit saved, long commonStart) {
        long confirmed = partition.promotedAt;
        long claimed = partition.promotedAt;
        long noted = saved == null ? -1 : confirmedOffset(saved.metadata(), partition.topic.id());
        if (saved != null && noted >= 0) {
            confirmed = Math.max(confirmed, noted);
            claimed = Math.max(claimed, saved.offset());
        }
        if (Math.min(commonStart, partition.position) > claimed) {
            partition.block(
                    "another producer may have written to Kafka from offset %d, and one cluster has deleted the records that would tell"
                            .formatted(claimed));
        } else {
            difference(partition, confirmed, () -> {}).ifPresent(partition::blockForStrayProducer);
        }
    }

    /** Returns -1 unless {@link #claim} wrote the metadata for this topic. */
    static long confirmedOffset(String metadata, UUID topicId) {
        return metadata.matches(topicId + " \\d{1,18}")
                ? Long.parseLong(metadata.substring(metadata.indexOf(' ') + 1))
                : -1;
    }

    /** Compares all that has returned. A compacted partition is compared whole, which finds keys that only Kafka still has. */
    void verify(ReturnPartition partition, Runnable progress) {
        boolean compacted = partition.topic.compacted();
        difference(partition, compacted ? 0 : partition.promotedAt, progress)
                .ifPresent(difference -> partition.block("Kafka differs from this cluster (" + difference + ")"
                        + (compacted
                                ? "; if a tombstone expired here before it was copied, Kafka would keep a deleted key"
                                : "")));
        partition.tombstonesCheckedTo = partition.end;
    }

    private Optional<String> difference(ReturnPartition partition, long start, Runnable progress) {
        if (start >= partition.position) {
            return Optional.empty();
        }
        return new ReturnComparison(
                        here.client,
                        kafka.client,
                        partition.id,
                        partition.topic.compacted(),
                        partition.topic.keepsTimestamps())
                .firstDifference(start, partition.position, progress);
    }

    /** Saves how far the partitions are, and claims the offsets of their pending writes. */
    void claim(List<PendingWrites> pending) {
        kafka.commit(
                group,
                pending.stream()
                        .collect(Collectors.toMap(
                                each -> each.partition.id,
                                each -> new ClusterView.Commit(
                                        each.end(), each.partition.topic.id() + " " + each.partition.position))));
    }
}
