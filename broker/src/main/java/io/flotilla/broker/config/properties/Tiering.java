package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.ConfigLayers;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * A topic's settings for tiered storage.
 *
 * @param uploads new records go to the object store, and local retention applies
 * @param discards tiering is switched off, and the objects are to be deleted
 * @param localRetentionMs {@code local.retention.ms}, or {@code retention.ms} where it defers to that
 * @param localRetentionBytes the same for bytes
 */
@NullMarked
public record Tiering(boolean uploads, boolean discards, long localRetentionMs, long localRetentionBytes) {
    /** The value by which a local retention defers to the topic's retention. */
    public static final long AS_RETENTION = -2;

    public static Tiering of(Map<String, String> topic, ConfigLayers layers) {
        boolean enabled = TopicProperties.REMOTE_STORAGE.value(topic, layers);
        // The brokers' default can make a topic compacted after its own settings were checked.
        boolean compacted = TopicProperties.CLEANUP_POLICY.value(topic, layers).contains("compact");
        long localMs = TopicProperties.LOCAL_RETENTION_MS.value(topic, layers);
        long localBytes = TopicProperties.LOCAL_RETENTION_BYTES.value(topic, layers);
        return new Tiering(
                enabled && !compacted && !TopicProperties.REMOTE_COPY_DISABLE.value(topic, layers),
                !enabled && TopicProperties.REMOTE_DELETE_ON_DISABLE.value(topic, layers),
                localMs == AS_RETENTION ? TopicProperties.RETENTION_MS.value(topic, layers) : localMs,
                localBytes == AS_RETENTION ? TopicProperties.RETENTION_BYTES.value(topic, layers) : localBytes);
    }
}
