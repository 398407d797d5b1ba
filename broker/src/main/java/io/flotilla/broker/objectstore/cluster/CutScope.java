package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.config.properties.UploadProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.txn.TransactionCoordinators;
import io.flotilla.wire.format.FormatGate;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a cut must reach in a cluster.
 *
 * @param covered the topics whose logs it marks: the saved ones, except mirrors, whose transactions another cluster decides
 */
record CutScope(MetadataImage image, List<TopicInfo> covered) {
    static CutScope of(BackupContext context) {
        return new CutScope(context.image(), coveredTopics(context).toList());
    }

    /** Whether every restore needs a cut: the cluster has had a transactional producer, and saves records. */
    static boolean isNeeded(BackupContext context) {
        return context.tier().hasTransactions() && savesRecords(context);
    }

    /** Whether the cluster keeps its cuts for a restore to a time. */
    static boolean isKept(BackupContext context) {
        return context.tier().allows(FormatGate.CUT_HISTORY)
                && context.layers().apply(context.image()).value(UploadProperties.DELETE_DELAY_MS) > 0
                && savesRecords(context);
    }

    private static boolean savesRecords(BackupContext context) {
        return coveredTopics(context).anyMatch(topic -> !topic.name().equals(TopicNames.SCHEMAS));
    }

    private static Stream<TopicInfo> coveredTopics(BackupContext context) {
        MetadataImage image = context.image();
        ConfigLayers layers = context.layers().apply(image);
        return image.topics().stream()
                .filter(topic -> BackupMode.of(topic, layers).isSaved() && !isMirror(image, topic));
    }

    static boolean isMirror(MetadataImage image, TopicInfo topic) {
        MirrorTopic mirror = image.mirrors().topic(topic.id());
        return mirror != null && mirror.stage() != MirrorStage.PROMOTED;
    }

    static List<PartitionId> partitions(List<TopicInfo> topics) {
        return topics.stream()
                .flatMap(topic -> IntStream.range(0, topic.partitions())
                        .mapToObj(partition -> new PartitionId(topic.id(), partition)))
                .toList();
    }

    List<PartitionId> transactionCoordinators() {
        return transactionCoordinators(image);
    }

    static List<PartitionId> transactionCoordinators(MetadataImage image) {
        return partitions(
                Stream.ofNullable(image.topic(TransactionCoordinators.TOPIC)).toList());
    }

    List<PartitionId> groupCoordinators() {
        return partitions(GroupOffsets.topics(image));
    }

    List<PartitionId> logs() {
        return partitions(covered);
    }

    /** Such as {@code orders-0}. */
    String name(PartitionId partition) {
        TopicInfo topic = image.topic(partition.topicId());
        return (topic == null ? partition.topicId() : topic.name()) + "-" + partition.partition();
    }
}
