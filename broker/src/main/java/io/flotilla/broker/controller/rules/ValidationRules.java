package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.SchemaValidation;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.properties.TopicProperty;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.FeatureSupport;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.wire.frame.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Which settings for schema validation a topic may have. Methods take settings that {@link ConfigRules} accepted, and throw {@link Refusal}. */
@NullMarked
public final class ValidationRules {
    private final MetadataState state;
    private final ConfigLayers layers;

    public ValidationRules(MetadataState state, ConfigLayers layers) {
        this.state = state;
        this.layers = layers;
    }

    public void check(Map<String, String> configs) {
        if (SchemaValidation.of(configs, layers).isOn() && TopicProperties.DEAD_LETTERS.value(configs, layers)) {
            throw new Refusal(
                    ErrorCode.INVALID_CONFIG,
                    "A dead-letter topic must take any record, so it cannot have schema validation. Turn that or "
                            + TopicProperties.DEAD_LETTERS.name() + " off");
        }
    }

    /** Checks only what changes to another value than its default, so that validation can always be turned off. */
    public void requireRegistry(Map<String, String> before, Map<String, String> after) {
        for (TopicProperty<?> property : SchemaValidation.PROPERTIES) {
            Object value = property.value(after, layers);
            if (!value.equals(property.value(before, layers)) && !value.equals(property.value(Map.of(), layers))) {
                requireRegistry(state, property.name());
            }
        }
    }

    static List<Integer> brokersWithout(MetadataState state, Predicate<FeatureSupport> ability) {
        return state.brokers.keySet().stream()
                .filter(id -> !ability.test(state.featureSupport.getOrDefault(id, FeatureSupport.NONE)))
                .toList();
    }

    static void requireRegistry(MetadataState state, String setting) {
        List<Integer> without = brokersWithout(state, FeatureSupport::servesSchemas);
        if (!without.isEmpty()) {
            throw new Refusal(
                    ErrorCode.INVALID_CONFIG,
                    "%s needs the schema registry on every broker, and it is off on %s. Set schema.registry.listener there first"
                            .formatted(setting, without));
        }
    }
}
