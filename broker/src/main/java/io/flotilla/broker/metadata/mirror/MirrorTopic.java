package io.flotilla.broker.metadata.mirror;

import io.flotilla.wire.message.ClusterMirrorTopicRecord;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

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
 * @param cut null unless it follows its source's cuts. While it opens, the cut at which it ends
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
        boolean held,
        @Nullable MirrorCut cut) {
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
                record.held(),
                MirrorCut.of(record));
    }

    public ClusterMirrorTopicRecord toRecord() {
        ClusterMirrorTopicRecord.Builder record = ClusterMirrorTopicRecord.builder()
                .topicId(topicId)
                .link(link)
                .sourceClusterId(sourceClusterId)
                .sourceTopicId(sourceTopicId)
                .generation(generation)
                .stage(stage.code())
                .partitions(partitions)
                .adoptedAt(adoptedAt)
                .allowsSplitGroups(allowsSplitGroups)
                .held(held);
        if (cut != null) {
            cut.addTo(record);
        }
        return record.build();
    }

    /** Whether a failover can end at its cut. */
    public boolean hasReachedCut() {
        return cut != null && cut.reached();
    }

    /** Whether the other differs at most in its cut, which changes every few seconds. */
    public boolean isLike(@Nullable MirrorTopic other) {
        return other != null && withCut(other.cut).equals(other);
    }

    public MirrorTopic withCut(@Nullable MirrorCut next) {
        return new MirrorTopic(
                topicId,
                link,
                sourceClusterId,
                sourceTopicId,
                generation,
                stage,
                partitions,
                adoptedAt,
                allowsSplitGroups,
                held,
                next);
    }

    /** The cut ends with the copy. */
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
                hold && next == MirrorStage.DRAINING,
                next == stage || next.copies() ? cut : null);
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
                held,
                cut);
    }
}
