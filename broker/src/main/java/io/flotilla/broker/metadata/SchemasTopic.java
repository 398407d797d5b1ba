package io.flotilla.broker.metadata;

import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The rules that protect {@link TopicNames#SCHEMAS} while any registered broker serves the schema registry. */
@NullMarked
public final class SchemasTopic {
    /** The start of every refusal. */
    public static final String RESERVED = "Topic " + TopicNames.SCHEMAS
            + " belongs to the schema registry while a broker has schema.registry.listener";

    private SchemasTopic() {}

    /** Whether a name is the registry's, given what the brokers have registered. */
    public static boolean isReserved(String name, Collection<FeatureSupport> brokers) {
        return name.equals(TopicNames.SCHEMAS) && brokers.stream().anyMatch(FeatureSupport::servesSchemas);
    }

    /** Whether a topic is the registry's. It cannot use one with several partitions, so users must be able to delete that. */
    public static boolean isReserved(TopicInfo topic, Collection<FeatureSupport> brokers) {
        return isReserved(topic.name(), brokers) && topic.partitions() == 1;
    }

    /** Whether a topic's own settings keep every key for good, whatever the brokers' defaults become. */
    public static boolean isCompacted(Map<String, String> configs) {
        return configs.getOrDefault("cleanup.policy", "").trim().equalsIgnoreCase("compact");
    }
}
