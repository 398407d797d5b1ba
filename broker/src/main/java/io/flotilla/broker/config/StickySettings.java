package io.flotilla.broker.config;

import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.config.properties.LogProperties;
import io.flotilla.broker.config.properties.RetentionHold;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.properties.TopicProperty;
import io.flotilla.broker.config.properties.UploadProperties;
import io.flotilla.broker.config.read.Property;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The settings that guard data, and so survive a request that omits them: its author may never have heard of them. Only a new value or an
 * explicit reset changes one. The controller and {@code apply --prune} both follow this list.
 */
@NullMarked
public final class StickySettings {
    private static final Map<String, Property<?>> BY_NAME = Stream.<Stream<Property<?>>>of(
                    Stream.of(
                            TopicProperties.BACKUP.property(),
                            TopicProperties.DELETION_PROTECTION.property(),
                            RetentionHold.GROUPS,
                            RetentionHold.MS,
                            RetentionHold.BYTES,
                            TopicProperties.REMOTE_STORAGE.property()),
                    SchemaValidation.PROPERTIES.stream().map(TopicProperty::property),
                    IcebergTopic.NAMES.stream()
                            .map(name -> TopicProperties.find(name).property()),
                    Stream.of(
                            UploadProperties.BACKUP,
                            UploadProperties.DELETE_DELAY_MS,
                            LogProperties.CLEANUP_PAUSED,
                            GroupKeys.PAUSED.property(),
                            LogProperties.DEFAULT_DELETION_PROTECTION,
                            LogProperties.TOPIC_RULES))
            .flatMap(group -> group)
            .collect(Collectors.toUnmodifiableMap(Property::name, property -> property));

    private StickySettings() {}

    /** Whether this stored setting of a topic, a group or brokers survives. One at its built-in default guards nothing. */
    public static boolean sticks(String name, String value) {
        Property<?> property = BY_NAME.get(name);
        if (name.equals(UploadProperties.DELETE_DELAY_MS.name())) {
            // Setting even the default extends the delay to tiered topics.
            return true;
        }
        try {
            return property != null && !Objects.equals(property.parse(value), property.defaultValue());
        } catch (IllegalArgumentException ofAnotherRelease) {
            return true;
        }
    }
}
