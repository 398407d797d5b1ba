package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.DeletionProtection;
import io.flotilla.broker.config.ImplicitSettings;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.metadata.FeatureLevels;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.names.StateTopics;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Which topics get {@link DeletionProtection}. */
@NullMarked
public final class ProtectionRules {
    private ProtectionRules() {}

    /** Throws {@link Refusal} if the settings of a topic or broker name protection before every broker enforces it. */
    public static void check(Map<String, String> configs, FeatureLevels features) {
        for (Property<Boolean> setting :
                List.of(TopicProperties.DELETION_PROTECTION.property(), BrokerProperties.DEFAULT_DELETION_PROTECTION)) {
            if (configs.containsKey(setting.name())) {
                Refusal.unlessFormat(setting, features);
            }
        }
    }

    /** Adds the cluster's default to the settings of a new topic. It would fill the disks with the topics that Kafka Streams or a redrive purges. */
    public static void addDefault(
            String topic, Map<String, String> configs, ConfigLayers layers, FeatureLevels features) {
        if (layers.value(BrokerProperties.DEFAULT_DELETION_PROTECTION)
                && features.allows(FormatGate.DELETION_PROTECTION)
                && !configs.containsKey(DeletionProtection.NAME)
                && !TopicNames.isInternal(topic)
                && !BuiltInDeadLetterTopic.includes(topic)
                && !StateTopics.isPurgedByStreams(topic)) {
            configs.put(DeletionProtection.NAME, "true");
            if (features.allows(FormatGate.SETTINGS_OF_FORMAT_6)) {
                ImplicitSettings.add(configs, List.of(DeletionProtection.NAME));
            }
        }
    }
}
