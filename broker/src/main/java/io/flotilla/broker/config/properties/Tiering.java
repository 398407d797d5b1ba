package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.ConfigLayers;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * A topic's settings for the object store.
 *
 * @param enabled {@code remote.storage.enable}
 * @param backup {@code backup.enable}
 * @param setsBackup the topic has a value of its own for that, so it may have a backup to delete
 * @param uploads new records go to the object store, and local retention applies
 * @param discards tiering is switched off, and the objects are to be deleted
 * @param localRetentionMs {@code local.retention.ms}, or {@code retention.ms} where it defers to that
 * @param localRetentionBytes the same for bytes
 * @param copyLagMs how old a segment must be for its upload; negative if age never suffices. At most a limited local retention
 * @param copyLagBytes the same for the bytes that follow the segment. Reaching either lag suffices
 * @param deleteDelayMs {@code remote.storage.delete.delay.ms}
 */
@NullMarked
public record Tiering(
        boolean enabled,
        boolean backup,
        boolean setsBackup,
        boolean uploads,
        boolean discards,
        long localRetentionMs,
        long localRetentionBytes,
        long copyLagMs,
        long copyLagBytes,
        long deleteDelayMs) {
    /** The value by which a local retention defers to the topic's retention. */
    public static final long AS_RETENTION = -2;

    /** The value by which a copy lag defers to the local retention. */
    public static final long AS_LOCAL_RETENTION = -1;

    public static Tiering of(Map<String, String> topic, ConfigLayers layers) {
        boolean enabled = TopicProperties.REMOTE_STORAGE.value(topic, layers);
        // The brokers' default can make a topic compacted after its own settings were checked.
        boolean compacted = TopicProperties.CLEANUP_POLICY.value(topic, layers).contains("compact");
        long localMs = local(
                TopicProperties.LOCAL_RETENTION_MS.value(topic, layers),
                TopicProperties.RETENTION_MS.value(topic, layers));
        long localBytes = local(
                TopicProperties.LOCAL_RETENTION_BYTES.value(topic, layers),
                TopicProperties.RETENTION_BYTES.value(topic, layers));
        boolean backup = TopicProperties.BACKUP.value(topic, layers);
        return new Tiering(
                enabled,
                backup,
                topic.containsKey(TopicProperties.BACKUP.name()),
                enabled && !compacted && !TopicProperties.REMOTE_COPY_DISABLE.value(topic, layers),
                !enabled && TopicProperties.REMOTE_DELETE_ON_DISABLE.value(topic, layers),
                localMs,
                localBytes,
                backup ? 0 : lag(TopicProperties.COPY_LAG_MS.value(topic, layers), localMs),
                lag(TopicProperties.COPY_LAG_BYTES.value(topic, layers), localBytes),
                layers.value(UploadProperties.DELETE_DELAY_MS));
    }

    /** Whether deleted records stay in the store for a while. */
    public boolean delaysDeletion() {
        return deleteDelayMs > 0;
    }

    /** Whether a tiered topic delays or stops its uploads, and asks for no backup. */
    public boolean lagsByChoice() {
        return enabled && !backup && (!uploads || (copyLagMs != 0 && copyLagBytes != 0));
    }

    private static long local(long localRetention, long retention) {
        return localRetention == AS_RETENTION ? retention : localRetention;
    }

    /** The brokers' defaults can make a lag exceed the local retention, which would then wait for uploads while the disk fills. */
    private static long lag(long lag, long localRetention) {
        if (localRetention < 0) {
            return lag;
        }
        return lag == AS_LOCAL_RETENTION ? localRetention : Math.min(lag, localRetention);
    }
}
