package io.flotilla.broker.metadata.mirror;

import io.flotilla.wire.message.ClusterMirrorTopicRecord;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * A topic that is or was a copy of the topic with the same name in another cluster. Immutable.
 *
 * @param link may name a link that was deleted
 * @param sourceTopicId zero if the source has no topic ids
 * @param generation from 1; rises each time that the topic becomes a mirror
 * @param partitions how many are mirrors; later ones of a promoted topic are ordinary
 * @param adoptedAt for a topic that existed before, the offset at which each partition must end; empty for a new one. Partitions beyond
 *     this list were added since, and start empty.
 * @param allowsSplitGroups whether its promotion goes on although a group has worked on both clusters
 * @param held whether it stays draining until an operator promotes it again; false in other stages
 */
@NullMarked
public record MirrorTopic(
        UUID topicId,
        String link,
        String sourceClusterId,
        UUID sourceTopicId,
        int generation,
        MirrorStage stage,
        int partitions,
        List<Long> adoptedAt,
        boolean allowsSplitGroups,
        boolean held) {
    public MirrorTopic {
        adoptedAt = List.copyOf(adoptedAt);
    }

    public static MirrorTopic of(ClusterMirrorTopicRecord record) {
        return new MirrorTopic(
                record.topicId(),
                record.link(),
                record.sourceClusterId(),
                record.sourceTopicId(),
                record.generation(),
                MirrorStage.of(record.stage()),
                record.partitions(),
                record.adoptedAt(),
                record.allowsSplitGroups(),
                record.held());
    }

    public ClusterMirrorTopicRecord toRecord() {
        return new ClusterMirrorTopicRecord(
                topicId,
                link,
                sourceClusterId,
                sourceTopicId,
                generation,
                stage.code(),
                partitions,
                adoptedAt,
                allowsSplitGroups,
                held);
    }

    public MirrorTopic withStage(MirrorStage next) {
        return withStage(next, allowsSplitGroups, held);
    }

    public MirrorTopic withStage(MirrorStage next, boolean allowSplitGroups, boolean hold) {
        return new MirrorTopic(
                topicId,
                link,
                sourceClusterId,
                sourceTopicId,
                generation,
                next,
                partitions,
                adoptedAt,
                allowSplitGroups,
                hold && next == MirrorStage.DRAINING);
    }

    public MirrorTopic withPartitions(int count) {
        return new MirrorTopic(
                topicId,
                link,
                sourceClusterId,
                sourceTopicId,
                generation,
                stage,
                count,
                adoptedAt,
                allowsSplitGroups,
                held);
    }
}
