package io.flotilla.broker.mirror.link;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Finds the local topics that can mirror back: the source's topic was promoted from this very topic, and this one ends where that copy did.
 * Only an operator's request adopts a topic, because it stops taking writes. Its leaders check their ends again once they refuse writes.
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
                false,
                null));
    }
}
