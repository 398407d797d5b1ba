package io.flotilla.broker.cut;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.model.PartitionId;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a cut must reach in a cluster. Immutable.
 *
 * @param covered the topics whose logs it marks; never a mirror, whose transactions another cluster decides
 * @param offsetTopics the internal topics whose coordinators read their offsets
 */
public record CutScope(MetadataImage image, List<TopicInfo> covered, List<TopicInfo> offsetTopics) {
    /** The scope of a mirror link's cut. Links copy the progress of share groups in another way. */
    static CutScope forLinks(MetadataImage image, boolean withOffsets) {
        return new CutScope(
                image,
                copyable(image).filter(topic -> !isMirror(image, topic)).toList(),
                withOffsets ? named(image, TopicNames.CONSUMER_OFFSETS) : List.of());
    }

    /** The topics that a link could copy. */
    static Stream<TopicInfo> copyable(MetadataImage image) {
        return image.topics().stream().filter(topic -> !TopicNames.isInternal(topic.name()));
    }

    private static List<TopicInfo> named(MetadataImage image, String name) {
        return Stream.ofNullable(image.topic(name)).toList();
    }

    public static boolean isMirror(MetadataImage image, TopicInfo topic) {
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
        return partitions(named(image, TopicNames.TRANSACTION_STATE));
    }

    List<PartitionId> groupCoordinators() {
        return partitions(offsetTopics);
    }

    List<PartitionId> logs() {
        return partitions(covered);
    }

    /** The failure of a cut because of one partition. */
    VoidCutException voidedBy(PartitionId partition, String reason) {
        TopicInfo topic = image.topic(partition.topicId());
        return new VoidCutException(
                topic == null ? partition.topicId().toString() : topic.name(), partition.partition(), reason);
    }
}
