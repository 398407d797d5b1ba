package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.Property;
import io.flotilla.wire.format.FormatGate;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The topic settings that brokers store, but leave out of the table of {@link TopicProperties}. */
@NullMarked
public final class UnlistedTopicProperties {
    public static final TopicProperty<String> IMPLICIT = unlisted(Property.text("internal.implicit.settings")
            .doc("The names of the topic's settings that brokers describe as defaults."));

    public static final TopicProperty<Long> TIMESTAMP_DIFFERENCE_MAX_MS = new TopicProperty<>(
            Property.longInteger("message.timestamp.difference.max.ms")
                    .range(0, Long.MAX_VALUE)
                    .byDefault("9223372036854775807")
                    .doc("Lowers message.timestamp.before.max.ms and message.timestamp.after.max.ms to this value."),
            List.of(),
            MirrorPolicy.IF_SET);

    /** Described only where set, so that a reconciler finds what it has written. */
    public static final List<TopicProperty<?>> OF_KAFKA_3 = List.of(
            unlisted(Property.text("message.format.version")
                    .doc(Property.NO_EFFECT + "records always have the format of Kafka 0.11 and later.")),
            unlisted(Property.bool("message.downconversion.enable")
                    .doc(Property.NO_EFFECT + "brokers never convert records to an older format.")),
            TIMESTAMP_DIFFERENCE_MAX_MS);

    /** Described only where set. */
    public static final TopicProperty<Boolean> CLOSED = new TopicProperty<>(
            Property.bool("failover.closed")
                    .byDefault("false")
                    .since(FormatGate.CLOSED_TOPICS)
                    .guardsData()
                    .doc("Refuse producers, because a standby has taken the topic over. The standby's link sets it."),
            List.of(),
            MirrorPolicy.OWN_FAILOVER);

    /** Internal in Kafka too. */
    private static final TopicProperty<Integer> SEGMENT_BYTES = unlisted(Property.integer("internal.segment.bytes")
            .doc(Property.NO_EFFECT + "segment.bytes can be as small as 16384."));

    static final Map<String, TopicProperty<?>> BY_NAME = Stream.concat(
                    OF_KAFKA_3.stream(), Stream.of(IMPLICIT, CLOSED, SEGMENT_BYTES))
            .collect(Collectors.toUnmodifiableMap(TopicProperty::name, property -> property));

    private UnlistedTopicProperties() {}

    private static <T> TopicProperty<T> unlisted(Property<T> property) {
        return new TopicProperty<>(property, List.of(), MirrorPolicy.NO_EFFECT);
    }
}
