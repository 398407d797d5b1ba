package io.flotilla.broker.config;

import static io.flotilla.broker.config.properties.TopicProperties.KEY_SCHEMA_VALIDATION;
import static io.flotilla.broker.config.properties.TopicProperties.KEY_SUBJECT_STRATEGY;
import static io.flotilla.broker.config.properties.TopicProperties.SCHEMA_VALIDATION_MODE;
import static io.flotilla.broker.config.properties.TopicProperties.VALUE_SCHEMA_VALIDATION;
import static io.flotilla.broker.config.properties.TopicProperties.VALUE_SUBJECT_STRATEGY;

import io.flotilla.broker.config.properties.SubjectStrategy;
import io.flotilla.broker.config.properties.TopicProperty;
import io.flotilla.broker.config.read.ConfigLayers;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a topic asks of the schemas of produced records.
 *
 * @param keys null if keys are not validated
 * @param values null if values are not validated
 * @param payloads whether the data must match its schema, besides naming a registered one
 */
@NullMarked
public record SchemaValidation(
        @Nullable SubjectStrategy keys, @Nullable SubjectStrategy values, boolean payloads) {
    public static final List<TopicProperty<?>> PROPERTIES = List.of(
            KEY_SCHEMA_VALIDATION,
            VALUE_SCHEMA_VALIDATION,
            KEY_SUBJECT_STRATEGY,
            VALUE_SUBJECT_STRATEGY,
            SCHEMA_VALIDATION_MODE);

    public static SchemaValidation of(Map<String, String> topic, ConfigLayers layers) {
        return new SchemaValidation(
                KEY_SCHEMA_VALIDATION.value(topic, layers) ? KEY_SUBJECT_STRATEGY.value(topic, layers) : null,
                VALUE_SCHEMA_VALIDATION.value(topic, layers) ? VALUE_SUBJECT_STRATEGY.value(topic, layers) : null,
                SCHEMA_VALIDATION_MODE.value(topic, layers).equals("payload"));
    }

    public boolean isOn() {
        return keys != null || values != null;
    }
}
