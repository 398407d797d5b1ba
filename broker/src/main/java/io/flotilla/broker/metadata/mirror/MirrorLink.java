package io.flotilla.broker.metadata.mirror;

import io.flotilla.wire.message.ClusterMirrorLinkRecord;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

/**
 * What the cluster copies from one source. The address and credentials are broker properties. Immutable.
 *
 * @param topics a regular expression for whole names
 * @param groups likewise; null copies no group offsets
 * @param bytesPerSecond for each broker, or {@link #UNLIMITED}
 * @param retiredTopics names that the link never copies: promoted topics that were deleted here, and topics of this cluster that
 *     {@code mirror return} took to the source
 * @param trial null unless {@code mirror return --follow} has started, and the trial has not ended since
 * @param topicsToClose the ids of mirrors that failed over while the source was away, until the link has closed the source's topics
 */
@NullMarked
public record MirrorLink(
        String name,
        String sourceClusterId,
        String topics,
        @Nullable String groups,
        boolean acls,
        long bytesPerSecond,
        boolean paused,
        TreePSet<String> retiredTopics,
        @Nullable Trial trial,
        TreePSet<UUID> topicsToClose) {
    public static final long UNLIMITED = -1;

    /** The pattern that matches every group. */
    public static final String ALL_GROUPS = ".*";

    /**
     * The time in which the operator counts on the way back to the source.
     *
     * @param problem why the source was not up to date when the metadata leader last stored this
     */
    public record Trial(@Nullable String problem) {}

    public static MirrorLink of(ClusterMirrorLinkRecord record) {
        return new MirrorLink(
                record.name(),
                record.sourceClusterId(),
                record.topics(),
                record.groups(),
                record.acls(),
                record.bytesPerSecond(),
                record.paused(),
                TreePSet.from(record.retiredTopics()),
                record.followed() ? new Trial(record.returnProblem()) : null,
                TreePSet.from(record.topicsToClose()));
    }

    public ClusterMirrorLinkRecord toRecord() {
        return new ClusterMirrorLinkRecord(
                name,
                sourceClusterId,
                topics,
                groups,
                acls,
                bytesPerSecond,
                paused,
                List.copyOf(retiredTopics),
                trial != null,
                trial == null ? null : trial.problem(),
                List.copyOf(topicsToClose));
    }

    public MirrorLink withPaused(boolean now) {
        return new MirrorLink(
                name, sourceClusterId, topics, groups, acls, bytesPerSecond, now, retiredTopics, trial, topicsToClose);
    }

    public MirrorLink withTrial(@Nullable Trial now) {
        return new MirrorLink(
                name, sourceClusterId, topics, groups, acls, bytesPerSecond, paused, retiredTopics, now, topicsToClose);
    }

    public MirrorLink withRetired(String topic) {
        return new MirrorLink(
                name,
                sourceClusterId,
                topics,
                groups,
                acls,
                bytesPerSecond,
                paused,
                retiredTopics.plus(topic),
                trial,
                topicsToClose);
    }

    public MirrorLink withTopicsToClose(TreePSet<UUID> now) {
        return new MirrorLink(
                name, sourceClusterId, topics, groups, acls, bytesPerSecond, paused, retiredTopics, trial, now);
    }
}
