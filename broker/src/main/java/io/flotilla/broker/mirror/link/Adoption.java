package io.flotilla.broker.mirror.link;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.MeasureLagRequest;
import io.flotilla.wire.message.MeasureLagResponse;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Finds the local topics that can mirror back: the source's topic was promoted from this very topic, and this one ends where that copy did.
 * Only an operator's request adopts a topic, because it stops taking writes.
 */
final class Adoption {
    private Adoption() {}

    /** Returns the mirror that the local topic would become, if the source's topic was promoted from it and its leaders tell where. */
    static Optional<MirrorTopic> candidate(
            MetadataImage image, String link, SourceView source, String name, MirrorPartitions theirs) {
        TopicInfo local = image.topic(name);
        UUID sourceId = source.topic(name).id();
        DescribeMirrorsResponse.Topic atSource = theirs.topic(sourceId);
        if (local == null
                || atSource == null
                || atSource.stage() != MirrorStage.PROMOTED.code()
                || !atSource.sourceClusterId().equals(image.clusterId())
                || !atSource.sourceTopicId().equals(local.id())) {
            return Optional.empty();
        }
        MirrorTopic before = image.mirrors().topic(local.id());
        if (before != null && before.stage() != MirrorStage.PROMOTED) {
            return Optional.empty();
        }
        List<Long> promotedAt = IntStream.range(0, atSource.partitionCount())
                .mapToObj(partition -> theirs.partition(sourceId, partition))
                .map(partition -> partition == null ? -1L : partition.promotedAt())
                .toList();
        int generation = before == null ? 1 : before.generation() + 1;
        return Optional.of(new MirrorTopic(
                local.id(),
                link,
                source.clusterId(),
                sourceId,
                generation,
                MirrorStage.MIRRORING,
                promotedAt.size(),
                promotedAt,
                false,
                false));
    }

    /** Returns why the local topic cannot become this mirror. Its leaders check their ends again once they refuse writes. */
    static CompletableFuture<Optional<String>> obstacle(LinkServices services, TopicInfo local, MirrorTopic mirror) {
        if (local.partitions() != mirror.partitions()) {
            return CompletableFuture.completedFuture(
                    Optional.of("it has gained partitions since the source copied it; delete it to copy it again"));
        }
        // The lag behind offset 0 is the high watermark.
        MeasureLagRequest request = new MeasureLagRequest(IntStream.range(0, local.partitions())
                .mapToObj(partition -> MeasureLagRequest.Position.builder()
                        .topicId(local.id())
                        .partition(partition)
                        .build())
                .toList());
        return Futures.gather(
                        services.view().aliveBrokers(services.image()), broker -> services.ask(broker.id(), request))
                .thenApply(responses -> IntStream.range(0, local.partitions())
                        .mapToObj(partition -> compare(
                                partition,
                                end(responses, partition),
                                mirror.adoptedAt().get(partition)))
                        .flatMap(Optional::stream)
                        .findFirst());
    }

    private static long end(List<Optional<MeasureLagResponse>> responses, int partition) {
        return responses.stream()
                .flatMap(Optional::stream)
                .filter(response -> partition < response.lags().size())
                .mapToLong(response -> response.lags().get(partition).records())
                .max()
                .orElse(-1);
    }

    private static Optional<String> compare(int partition, long end, long promotedAt) {
        if (end < 0 || promotedAt < 0) {
            return Optional.of("partition " + partition
                    + " has no leader here or at the source; update the link's topics when it has");
        }
        return end == promotedAt
                ? Optional.empty()
                : Optional.of("partition " + partition + " ends at offset " + end + ", but the source was promoted at "
                        + promotedAt + "; save what you need, and delete the topic to copy it again");
    }
}
