package io.flotilla.broker.controller.rules;

import static io.flotilla.broker.config.properties.TopicProperties.CLEANUP_POLICY;
import static io.flotilla.broker.config.properties.TopicProperties.LOCAL_RETENTION_BYTES;
import static io.flotilla.broker.config.properties.TopicProperties.LOCAL_RETENTION_MS;
import static io.flotilla.broker.config.properties.TopicProperties.REMOTE_COPY_DISABLE;
import static io.flotilla.broker.config.properties.TopicProperties.REMOTE_DELETE_ON_DISABLE;
import static io.flotilla.broker.config.properties.TopicProperties.REMOTE_STORAGE;
import static io.flotilla.broker.config.properties.TopicProperties.RETENTION_BYTES;
import static io.flotilla.broker.config.properties.TopicProperties.RETENTION_MS;

import io.flotilla.broker.config.properties.RemoteStorageProperties;
import io.flotilla.broker.config.properties.Tiering;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.properties.TopicProperty;
import io.flotilla.broker.config.properties.UploadProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.wire.frame.ErrorCode;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Which settings for tiered storage a topic may have. The rules are Kafka's. */
@NullMarked
public final class TieringRules {
    private final ConfigLayers layers;

    public TieringRules(ConfigLayers layers) {
        this.layers = layers;
    }

    /**
     * Checks a change of a topic's settings, each of which {@link ConfigRules} has accepted.
     *
     * @param before empty for a new topic
     * @throws Refusal if they contradict each other or the cluster
     */
    public void check(String topic, Map<String, String> before, Map<String, String> after) {
        if (asksForBackup(after) && !asksForBackup(before)) {
            requireStore(TopicProperties.BACKUP.name());
            require(
                    !TopicNames.isInternal(topic),
                    "The internal topic " + topic
                            + " cannot have backup.enable=true. Groups' progress is saved without it");
        }
        boolean wasOn = REMOTE_STORAGE.value(before, layers);
        if (!REMOTE_STORAGE.value(after, layers)) {
            require(
                    !wasOn || REMOTE_DELETE_ON_DISABLE.value(after, layers),
                    "Switching remote.storage.enable off deletes the records that are only in the object store. To do that, also"
                            + " set remote.log.delete.on.disable=true. To keep them and stop uploading, set"
                            + " remote.log.copy.disable=true instead");
            return;
        }
        if (!wasOn) {
            checkAvailable(topic);
        }
        require(
                !CLEANUP_POLICY.value(after, layers).contains("compact"),
                "A compacted topic cannot use tiered storage: remote.storage.enable=true needs cleanup.policy=delete."
                        + " To save it for a restore, set backup.enable=true instead");
        checkLocalRetention(after, LOCAL_RETENTION_MS, RETENTION_MS);
        checkLocalRetention(after, LOCAL_RETENTION_BYTES, RETENTION_BYTES);
        Tiering tiering = Tiering.of(after, layers);
        checkCopyLag(after, TopicProperties.COPY_LAG_MS, LOCAL_RETENTION_MS, tiering.localRetentionMs());
        checkCopyLag(after, TopicProperties.COPY_LAG_BYTES, LOCAL_RETENTION_BYTES, tiering.localRetentionBytes());
    }

    /**
     * Checks a change of brokers' settings, each of which {@link ConfigRules} has accepted.
     *
     * @throws Refusal if it turns on backups that nothing would store
     */
    public void checkBrokers(Map<String, String> before, Map<String, String> after) {
        String name = UploadProperties.BACKUP.name();
        String value = after.get(name);
        if (value != null && !value.equals(before.get(name)) && UploadProperties.BACKUP.parse(value)) {
            requireStore(name);
        }
    }

    private void requireStore(String setting) {
        require(
                layers.value(RemoteStorageProperties.ENABLE),
                setting + "=true needs an object store. Set remote.log.storage.system.enable=true and"
                        + " remote.storage.url on every broker first");
    }

    private boolean asksForBackup(Map<String, String> topic) {
        return topic.containsKey(TopicProperties.BACKUP.name()) && TopicProperties.BACKUP.value(topic, layers);
    }

    private void checkCopyLag(
            Map<String, String> topic, TopicProperty<Long> lag, TopicProperty<Long> local, long localLimit) {
        long value = lag.value(topic, layers);
        require(
                localLimit < 0 || value <= localLimit,
                "%s=%d must not exceed %s, which is %d: only uploaded segments can leave the disk"
                        .formatted(lag.name(), value, local.name(), localLimit));
    }

    private void checkAvailable(String topic) {
        require(
                layers.value(RemoteStorageProperties.ENABLE),
                "Tiered storage is off in this cluster. Set remote.log.storage.system.enable=true and remote.storage.url on"
                        + " every broker first");
        require(!TopicNames.isInternal(topic), "The internal topic " + topic + " cannot use tiered storage");
    }

    private void checkLocalRetention(Map<String, String> topic, TopicProperty<Long> local, TopicProperty<Long> total) {
        long localLimit = local.value(topic, layers);
        long totalLimit = total.value(topic, layers);
        if (localLimit == Tiering.AS_RETENTION || localLimit == totalLimit) {
            return;
        }
        require(
                totalLimit < 0 || (localLimit >= 0 && localLimit <= totalLimit),
                "%s=%d keeps more than %s=%d".formatted(local.name(), localLimit, total.name(), totalLimit));
        require(
                !REMOTE_COPY_DISABLE.value(topic, layers),
                "With remote.log.copy.disable=true new records stay local, so %s must be -2 or equal to %s"
                        .formatted(local.name(), total.name()));
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new Refusal(ErrorCode.INVALID_CONFIG, otherwise);
        }
    }
}
