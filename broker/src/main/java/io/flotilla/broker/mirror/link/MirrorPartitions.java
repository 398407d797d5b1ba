package io.flotilla.broker.mirror.link;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the brokers of a cluster report about its mirrors, merged. */
final class MirrorPartitions {
    static final byte COPYING = 1;
    static final byte STOPPED = 4;
    static final byte PROMOTED = 5;

    private final Map<UUID, DescribeMirrorsResponse.Topic> topics = new HashMap<>();
    private final Map<PartitionId, DescribeMirrorsResponse.Partition> partitions = new HashMap<>();

    /** Takes the responses without error, and of their topics those that pass the filter. */
    MirrorPartitions(List<DescribeMirrorsResponse> responses, Predicate<DescribeMirrorsResponse.Topic> filter) {
        responses.stream()
                .flatMap(response -> response.links().stream())
                .flatMap(link -> link.topics().stream())
                .filter(filter)
                .forEach(this::add);
    }

    /** Asks the living brokers of this cluster. One whose metadata is at another point of a topic's promotion does not count for it. */
    static CompletableFuture<MirrorPartitions> local(LinkServices services, @Nullable String link) {
        MetadataImage image = services.image();
        Predicate<DescribeMirrorsResponse.Topic> current = topic -> {
            MirrorTopic mirror = image.mirrors().topic(topic.topicId());
            return mirror != null
                    && (mirror.stage().copies()
                            ? topic.stage() < MirrorStage.OPENING.code()
                            : topic.stage() == mirror.stage().code());
        };
        return Futures.gather(
                        services.view().aliveBrokers(image),
                        broker -> services.ask(broker.id(), new DescribeMirrorsRequest(link, false)))
                .thenApply(responses -> new MirrorPartitions(
                        responses.stream().flatMap(Optional::stream).toList(), current));
    }

    DescribeMirrorsResponse.@Nullable Topic topic(UUID topicId) {
        return topics.get(topicId);
    }

    /** Whether the topic is no copy of one in that cluster. */
    boolean isIndependent(UUID topicId, String clusterId) {
        DescribeMirrorsResponse.Topic topic = topics.get(topicId);
        return topic == null || !topic.sourceClusterId().equals(clusterId);
    }

    /** Returns the report of the partition's newest leader; null if none answered. */
    DescribeMirrorsResponse.@Nullable Partition partition(UUID topicId, int partition) {
        return partitions.get(new PartitionId(topicId, partition));
    }

    /** Returns the reports of a mirror's partitions that have one. */
    Stream<DescribeMirrorsResponse.Partition> partitionsOf(MirrorTopic mirror) {
        return IntStream.range(0, mirror.partitions())
                .boxed()
                .flatMap(number -> Stream.ofNullable(partition(mirror.topicId(), number)));
    }

    private void add(DescribeMirrorsResponse.Topic topic) {
        topics.putIfAbsent(topic.topicId(), topic);
        topic.partitions()
                .forEach(partition -> partitions.merge(
                        new PartitionId(topic.topicId(), partition.partition()),
                        partition,
                        (one, other) -> one.leaderEpoch() >= other.leaderEpoch() ? one : other));
    }
}
