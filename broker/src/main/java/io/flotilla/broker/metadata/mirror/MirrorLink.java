package io.flotilla.broker.metadata.mirror;

import io.flotilla.wire.message.ClusterMirrorLinkRecord;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

/**
 * What the cluster copies from one source. The address and credentials are broker properties. Immutable.
 *
 * @param topics a regular expression for whole names
 * @param groups likewise; null copies no group offsets
 * @param bytesPerSecond for each broker, or {@link #UNLIMITED}
 * @param retiredTopics promoted topics that were deleted here, and that the link does not copy again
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
        TreePSet<String> retiredTopics) {
    public static final long UNLIMITED = -1;

    public static MirrorLink of(ClusterMirrorLinkRecord record) {
        return new MirrorLink(
                record.name(),
                record.sourceClusterId(),
                record.topics(),
                record.groups(),
                record.acls(),
                record.bytesPerSecond(),
                record.paused(),
                TreePSet.from(record.retiredTopics()));
    }

    public ClusterMirrorLinkRecord toRecord() {
        return new ClusterMirrorLinkRecord(
                name, sourceClusterId, topics, groups, acls, bytesPerSecond, paused, List.copyOf(retiredTopics));
    }

    public MirrorLink withPaused(boolean now) {
        return new MirrorLink(name, sourceClusterId, topics, groups, acls, bytesPerSecond, now, retiredTopics);
    }

    MirrorLink withRetired(String topic) {
        return new MirrorLink(
                name, sourceClusterId, topics, groups, acls, bytesPerSecond, paused, retiredTopics.plus(topic));
    }
}
