package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.ValueType;
import org.jspecify.annotations.NullMarked;

/** How serializers name the subject of a topic's keys or values. */
@NullMarked
public enum SubjectStrategy {
    /** {@code TOPIC-key} or {@code TOPIC-value}. */
    TOPIC_NAME("TopicNameStrategy"),
    /** The full name of the record type. */
    RECORD_NAME("RecordNameStrategy"),
    /** The topic, a hyphen, and the full name of the record type. */
    TOPIC_RECORD_NAME("TopicRecordNameStrategy");

    private static final String PACKAGE = "io.confluent.kafka.serializers.subject.";

    private final String className;

    SubjectStrategy(String className) {
        this.className = className;
    }

    static Property.Draft<SubjectStrategy> property(String name) {
        String allowed = "TopicNameStrategy, RecordNameStrategy or TopicRecordNameStrategy, alone or after " + PACKAGE;
        return Property.<SubjectStrategy>parsed(name, ValueType.STRING, allowed, text -> {
                    for (SubjectStrategy strategy : values()) {
                        if (text.equals(strategy.className) || text.equals(PACKAGE + strategy.className)) {
                            return strategy;
                        }
                    }
                    throw new IllegalArgumentException("'" + text + "' is not allowed; must be " + allowed);
                })
                .byDefault(PACKAGE + TOPIC_NAME.className);
    }
}
