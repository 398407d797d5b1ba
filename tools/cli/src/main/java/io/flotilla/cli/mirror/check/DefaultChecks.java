package io.flotilla.cli.mirror.check;

import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.properties.TopicProperty;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.metadata.mirror.MirroredSettings;
import io.flotilla.cli.mirror.check.Findings.Level;
import io.flotilla.wire.message.DescribeConfigsResponse.Config;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the source's defaults that clients notice, that a link does not copy, and that differ from Flotilla's. */
final class DefaultChecks {
    private static final Pattern NOTICED_BY_CLIENTS = Pattern.compile(
            "auto.create.topics.enable|delete.topic.enable|num.partitions|message.max.bytes|socket.request.max.bytes"
                    + "|log.(cleanup.policy|message.timestamp.type|retention.(ms|minutes|hours|bytes))"
                    + "|offsets.retention.minutes|offset.metadata.max.bytes"
                    + "|transaction.max.timeout.ms|(transactional|producer).id.expiration.ms"
                    + "|group.*(session.timeout.ms|lock.duration.ms|delivery.count.limit|record.locks|standby.replicas)");

    private static final String UNBOUNDED = Long.toString(Long.MAX_VALUE);

    private DefaultChecks() {}

    static void checkTopic(String topic, List<Config> configs, MirroredSettings settings, Findings findings) {
        Map<String, String> values = new HashMap<>();
        configs.stream()
                .filter(config -> config.value() != null)
                .forEach(config -> values.put(config.name(), config.value()));
        // Before Kafka 4, one setting bounds timestamps in both directions, unless the newer two do.
        String bound = values.get("message.timestamp.difference.max.ms");
        if (bound != null) {
            Stream.of(TopicProperties.TIMESTAMP_BEFORE_MAX_MS, TopicProperties.TIMESTAMP_AFTER_MAX_MS)
                    .forEach(side ->
                            values.merge(side.name(), bound, (own, both) -> own.equals(UNBOUNDED) ? both : own));
        }
        values.keySet().removeAll(settings.copied().keySet());
        settings.refused().forEach(setting -> values.remove(setting.name()));
        values.forEach((name, value) -> {
            TopicProperty<?> setting = TopicProperties.find(name);
            if (MirroredSettings.isFollowed(name)
                    && !setting.synonyms().isEmpty()
                    && differs(setting.property(), value)) {
                findings.add(
                        Level.WARNING,
                        "topic-default-differs",
                        "These topics have %s=%s from the source's defaults, and would get %s here."
                                .formatted(name, value, setting.property().defaultText()),
                        "To keep it, set %s=%s on Flotilla's brokers."
                                .formatted(setting.synonyms().get(0).property().name(), value),
                        topic);
            }
        });
    }

    static void checkBroker(Config config, Findings findings) {
        Property<?> property = BrokerProperties.all().get(config.name());
        if (property != null
                && config.value() != null
                && NOTICED_BY_CLIENTS.matcher(config.name()).matches()
                && differs(property, config.value())) {
            findings.add(
                    Level.WARNING,
                    "broker-default-differs",
                    "Clients and new topics depend on these broker settings, and Flotilla's defaults differ.",
                    "To keep them, add them to Flotilla's properties.",
                    "%s=%s (here %s)"
                            .formatted(
                                    config.name(),
                                    config.value(),
                                    Objects.requireNonNullElse(property.defaultText(), "unset")));
        }
    }

    /** A value that Flotilla refuses cannot be kept; the check of broker settings names it. */
    private static boolean differs(Property<?> property, String value) {
        try {
            return !Objects.equals(property.parse(value), property.defaultValue());
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
