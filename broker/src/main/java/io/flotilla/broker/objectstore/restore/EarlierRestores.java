package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.request.ApiException;
import io.flotilla.wire.message.ClusterRestoreRecord;
import java.util.Set;
import java.util.UUID;

/** Keeps the topics that return from one backup under their own names at one time, or their transactions would be split. */
final class EarlierRestores {
    private EarlierRestores() {}

    /**
     * Throws {@link ApiException} if this cluster has a topic that it restored from the backup to another time.
     *
     * @param cutMs of the chosen cut; 0 for the newest state
     * @param topicIds of the backup, for the restores of releases that did not record their backup
     */
    static void requireSameTime(MetadataImage image, UUID backupId, long cutMs, Set<UUID> topicIds) {
        for (TopicInfo topic : image.topics()) {
            ClusterRestoreRecord earlier = image.restoreOf(topic.id());
            if (earlier != null
                    && earlier.cutMs() != cutMs
                    && !topic.name().equals(TopicNames.SCHEMAS)
                    && (earlier.backupId().equals(backupId) || topicIds.contains(earlier.sourceTopicId()))) {
                throw ChosenCut.refusal(describe(topic.name(), earlier.cutMs()));
            }
        }
    }

    private static String describe(String topic, long cutMs) {
        String choice = cutMs == 0
                ? "its newest state. Leave out --until-time"
                : "the cut of %1$s. Use --until-time %1$s".formatted(ChosenCut.time(cutMs));
        return "Topic '%s' was restored from this backup to %s, or delete the restored topics first"
                .formatted(topic, choice);
    }
}
