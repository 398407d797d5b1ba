package io.flotilla.broker.objectstore.backup;

import io.flotilla.broker.config.properties.Tiering;
import io.flotilla.broker.config.properties.UploadProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;

/** How a cluster with an object store saves a topic's records. */
public enum BackupMode {
    /** It does not save them. */
    NONE,
    /** The objects of tiered storage are the backup. */
    TIERED,
    /** Leaders keep copies of their logs in the store, which only a restore reads. */
    COPIED;

    public static BackupMode of(TopicInfo topic, ConfigLayers layers) {
        return of(topic.name(), Tiering.of(topic.configs(), layers));
    }

    public static BackupMode of(String topic, Tiering settings) {
        if (settings.enabled()) {
            return TIERED;
        }
        boolean wanted = topic.equals(TopicNames.SCHEMAS) || (settings.backup() && !isExcluded(topic));
        return wanted ? COPIED : NONE;
    }

    /** Whether a topic never has a copy. The metadata log holds the users' keys, which only backup.users.enable may put into the store. */
    public static boolean isExcluded(String topic) {
        return TopicNames.isInternal(topic) || topic.equals(TopicNames.CLUSTER_METADATA);
    }

    /** Whether a topic needs no copy: it never has one, or somebody has set {@code backup.enable} or its default to false. */
    public static boolean isDeclined(TopicInfo topic, ConfigLayers layers) {
        Tiering settings = Tiering.of(topic.configs(), layers);
        boolean isSet = settings.setsBackup()
                || layers.explicitValue(UploadProperties.BACKUP).isPresent();
        return isExcluded(topic.name()) || (isSet && !settings.backup());
    }

    public boolean isSaved() {
        return this != NONE;
    }
}
