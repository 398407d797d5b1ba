package io.flotilla.broker.config;

import io.flotilla.broker.config.properties.TopicProperties;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The topic setting that refuses DeleteTopics and DeleteRecords. Only the topic's own value counts, so all brokers agree on it. */
@NullMarked
public final class DeletionProtection {
    public static final String NAME = TopicProperties.DELETION_PROTECTION.name();

    private DeletionProtection() {}

    /** Whether a topic with these settings of its own is protected. */
    public static boolean isOn(Map<String, String> configs) {
        return Boolean.parseBoolean(configs.getOrDefault(NAME, "false").trim());
    }

    /** Says that a topic is protected, and how to lift the protection. */
    public static String refusal(String topic) {
        return "Topic '%s' is protected against deletion. To lift the protection, run `flotilla topic alter %s -c %s=false`"
                .formatted(topic, topic, NAME);
    }
}
