package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.DeletionProtection;
import io.flotilla.broker.config.ImplicitSettings;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.TopicKind;
import io.flotilla.wire.names.StateTopics;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Which topics get {@link DeletionProtection}. */
@NullMarked
public final class ProtectionRules {
    private ProtectionRules() {}

    /** Adds the cluster's default to the settings of a new topic. It would fill the disks with the topics that Kafka Streams or a redrive purges. */
    public static void addDefault(String topic, Map<String, String> configs, ConfigLayers layers) {
        if (layers.value(BrokerProperties.DEFAULT_DELETION_PROTECTION)
                && !configs.containsKey(DeletionProtection.NAME)
                && TopicKind.of(topic) == TopicKind.ORDINARY
                && !StateTopics.isPurgedByStreams(topic)) {
            configs.put(DeletionProtection.NAME, "true");
            ImplicitSettings.add(configs, List.of(DeletionProtection.NAME));
        }
    }
}
