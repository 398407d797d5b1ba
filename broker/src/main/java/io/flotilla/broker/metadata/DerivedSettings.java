package io.flotilla.broker.metadata;

import static io.flotilla.broker.config.properties.TopicProperties.BACKUP;
import static io.flotilla.broker.config.properties.TopicProperties.CLEANUP_POLICY;
import static io.flotilla.broker.config.properties.TopicProperties.COMPRESSION_TYPE;
import static io.flotilla.broker.config.properties.TopicProperties.FILE_DELETE_DELAY_MS;
import static io.flotilla.broker.config.properties.TopicProperties.FLUSH_MESSAGES;
import static io.flotilla.broker.config.properties.TopicProperties.FLUSH_MS;
import static io.flotilla.broker.config.properties.TopicProperties.LEADERS_PREFERENCE;
import static io.flotilla.broker.config.properties.TopicProperties.MAX_DECOMPRESSED_BYTES;
import static io.flotilla.broker.config.properties.TopicProperties.MAX_MESSAGE_BYTES;
import static io.flotilla.broker.config.properties.TopicProperties.MIN_INSYNC_REPLICAS;
import static io.flotilla.broker.config.properties.TopicProperties.REMOTE_STORAGE;
import static io.flotilla.broker.config.properties.TopicProperties.RETENTION_BYTES;
import static io.flotilla.broker.config.properties.TopicProperties.RETENTION_MS;
import static io.flotilla.broker.config.properties.TopicProperties.SEGMENT_BYTES;
import static io.flotilla.broker.config.properties.TopicProperties.WRITE_CACHING;

import io.flotilla.broker.config.ClosedTopic;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** The settings of a topic that {@linkplain TopicKind#followsSource follows its source}. */
@NullMarked
public final class DerivedSettings {
    /** No built-in dead-letter topic grows beyond this. */
    public static final long MAX_BYTES = 1L << 30;

    private static final String MAX_LETTER_BYTES = Integer.toString(128 << 20);

    /** Whatever the brokers' defaults are, such a topic takes any job and keeps it. */
    private static final TreePMap<String, String> FIXED = TreePMap.from(Map.of(
            CLEANUP_POLICY.name(), "delete",
            RETENTION_MS.name(), "-1",
            RETENTION_BYTES.name(), "-1",
            COMPRESSION_TYPE.name(), "producer",
            MAX_MESSAGE_BYTES.name(), MAX_LETTER_BYTES,
            MAX_DECOMPRESSED_BYTES.name(), MAX_LETTER_BYTES,
            SEGMENT_BYTES.name(), MAX_LETTER_BYTES));

    /** A job is as safe in its letter as in its source. */
    private static final List<String> FROM_SOURCE = List.of(
            BACKUP.name(),
            MIN_INSYNC_REPLICAS.name(),
            WRITE_CACHING.name(),
            FLUSH_MESSAGES.name(),
            FLUSH_MS.name(),
            FILE_DELETE_DELAY_MS.name(),
            LEADERS_PREFERENCE.name());

    /** A failover closes each topic by itself. If 0.9.0 has tiered the topic, only the object store may have its letters. */
    private static final List<String> STATE = List.of(ClosedTopic.NAME, REMOTE_STORAGE.name());

    private DerivedSettings() {}

    /**
     * Computes them.
     *
     * @param stored what the metadata log holds for the topic itself
     * @param source null while a restore or a mirror link has yet to create it
     */
    public static SortedMap<String, String> of(TopicKind kind, Map<String, String> stored, @Nullable TopicInfo source) {
        Map<String, String> inherited = source == null ? stored : source.configs();
        TreePMap<String, String> settings = plus(plus(FIXED, inherited, FROM_SOURCE), stored, STATE);
        if (REMOTE_STORAGE.property().valueIn(inherited)) {
            settings = settings.plus(BACKUP.name(), "true");
        }
        if (kind == TopicKind.REJECTIONS) {
            // Pointers are small, so the source's segments take them, and free their space as early.
            settings = plus(settings, inherited, List.of(SEGMENT_BYTES.name()))
                    .plus(RETENTION_BYTES.name(), Long.toString(MAX_BYTES));
        }
        return settings;
    }

    private static TreePMap<String, String> plus(
            TreePMap<String, String> settings, Map<String, String> from, List<String> names) {
        TreePMap<String, String> result = settings;
        for (String name : names) {
            String value = from.get(name);
            result = value == null ? result : result.plus(name, value);
        }
        return result;
    }

    /** Tells a user why such a topic takes no setting. */
    public static String refusal(String topic) {
        return "Topic '%s' has no settings of its own, because it follows topic '%s'. To discard its letters, trim it"
                .formatted(topic, TopicKind.ownerOf(topic));
    }
}
