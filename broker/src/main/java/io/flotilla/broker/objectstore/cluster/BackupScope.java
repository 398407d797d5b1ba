package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.config.properties.UploadProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.cut.CutScope;
import io.flotilla.broker.cut.OffsetReader;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.wire.format.FormatGate;
import java.util.stream.Stream;

/** Whether a backup has cuts, and what they cover: the saved topics, except mirrors. */
final class BackupScope {
    private BackupScope() {}

    static CutScope of(BackupContext context) {
        return new CutScope(context.image(), coveredTopics(context).toList(), OffsetReader.topics(context.image()));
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
                .filter(topic -> BackupMode.of(topic, layers).isSaved() && !CutScope.isMirror(image, topic));
    }
}
