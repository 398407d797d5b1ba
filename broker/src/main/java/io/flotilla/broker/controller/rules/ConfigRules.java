package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.BrokerSettings;
import io.flotilla.broker.config.SettingScope;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.ConnectionLimitProperties;
import io.flotilla.broker.config.properties.GroupKey;
import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.config.properties.RetentionHold;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.properties.TopicProperty;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.wire.frame.ErrorCode;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;

/** Which dynamic configuration is accepted. Checked before it is stored, so that whoever reads it need not. Made for one request. */
public final class ConfigRules {
    private final UnknownSettings unknown = new UnknownSettings();

    /**
     * Checks everything that is to be set on one topic.
     *
     * @throws Refusal when any of it is unknown, malformed, or contradicts the rest
     */
    public void checkTopic(SortedMap<String, String> configs, ConfigLayers layers) {
        configs.forEach((name, value) -> {
            Property<?> property = topicProperty(name).property();
            parse(property, () -> property.parse(value), ErrorCode.INVALID_CONFIG);
        });
        if (RetentionHold.of(configs).isOn()
                && TopicProperties.CLEANUP_POLICY.value(configs, layers).equals(List.of("compact"))) {
            throw new Refusal(
                    ErrorCode.INVALID_CONFIG,
                    "retention.hold.groups has no effect with cleanup.policy=compact, because compaction does not wait for groups."
                            + " Use min.compaction.lag.ms and delete.retention.ms instead");
        }
        long least = TopicProperties.MIN_COMPACTION_LAG_MS.value(configs, layers);
        long most = TopicProperties.MAX_COMPACTION_LAG_MS.value(configs, layers);
        if (least > most) {
            throw new Refusal(
                    ErrorCode.INVALID_CONFIG,
                    "%s=%d is larger than %s=%d"
                            .formatted(
                                    TopicProperties.MIN_COMPACTION_LAG_MS.name(),
                                    least,
                                    TopicProperties.MAX_COMPACTION_LAG_MS.name(),
                                    most));
        }
    }

    /**
     * Checks everything that is to be set on brokers; see {@link #checkTopic}. A value that an older release stored blocks no change.
     *
     * @param isRestore whether all values were stored before
     */
    public void checkBroker(SortedMap<String, String> before, SortedMap<String, String> configs, boolean isRestore) {
        configs.forEach((name, value) -> {
            Property<?> property = brokerProperty(name);
            if (property.perListener() && value != null && value.equals(before.get(name))) {
                // Older releases stored sasl.kerberos.* settings. Listeners ignore them, and they must block no change.
                return;
            }
            // Kafka has this code for brokers, and INVALID_CONFIG for all else.
            if (isRestore || value.equals(before.get(name))) {
                parse(property, () -> property.parseStored(value), ErrorCode.INVALID_REQUEST);
            } else {
                parse(property, () -> property.parse(value), ErrorCode.INVALID_REQUEST);
                requireLowerCaseListener(name);
            }
            if (!BrokerSettings.isAlterable(property)) {
                throw new Refusal(
                        ErrorCode.INVALID_REQUEST,
                        name + " cannot be changed while brokers run; set it in the properties file and restart");
            }
        });
    }

    private static void requireLowerCaseListener(String name) {
        String lowerCase = name.toLowerCase(Locale.ROOT);
        if (ConnectionLimitProperties.find(name) != null && !name.equals(lowerCase)) {
            throw new Refusal(ErrorCode.INVALID_REQUEST, name + " would have no effect; write " + lowerCase);
        }
    }

    /** Refuses limits that admit no host, since nobody could connect to undo them. */
    public static void checkHostLimits(ConfigLayers after) {
        if (after.value(BrokerProperties.MAX_CONNECTIONS_PER_IP) == 0
                && after.value(BrokerProperties.MAX_CONNECTIONS_OVERRIDES).values().stream()
                        .allMatch(max -> max == 0)) {
            throw new Refusal(
                    ErrorCode.INVALID_REQUEST,
                    BrokerProperties.MAX_CONNECTIONS_PER_IP + ": " + ConnectionLimitProperties.BLOCKS_EVERY_CLIENT);
        }
    }

    /** Checks everything that is to be set on one group; see {@link #checkTopic}. */
    public void checkGroup(SortedMap<String, String> configs, ConfigLayers layers) {
        configs.forEach((name, value) -> groupKey(name).problem(value, layers).ifPresent(problem -> {
            throw new Refusal(ErrorCode.INVALID_CONFIG, problem);
        }));
        for (GroupKeys.Timing timing : GroupKeys.TIMINGS) {
            GroupKey<Integer> session = timing.sessionTimeoutMs();
            GroupKey<Integer> heartbeat = timing.heartbeatIntervalMs();
            if (session.value(configs, layers) <= heartbeat.value(configs, layers)) {
                throw new Refusal(
                        ErrorCode.INVALID_CONFIG, session.name() + " must be greater than " + heartbeat.name());
            }
        }
        checkBackoff(configs, layers);
        String deadLetters = GroupKeys.DEAD_LETTER_TOPIC.value(configs, layers);
        if (!deadLetters.isEmpty()) {
            String problem = deadLetters.startsWith("__") ? "must not start with __" : TopicNames.problem(deadLetters);
            if (problem != null) {
                throw new Refusal(ErrorCode.INVALID_CONFIG, GroupKeys.DEAD_LETTER_TOPIC.name() + ": " + problem);
            }
        }
    }

    private static void checkBackoff(SortedMap<String, String> configs, ConfigLayers layers) {
        GroupKey<Integer> first = GroupKeys.SHARE_BACKOFF_MS;
        GroupKey<Integer> longest = GroupKeys.SHARE_MAX_BACKOFF_MS;
        int firstMs = first.value(configs, layers);
        int longestMs = longest.value(configs, layers);
        if (firstMs > longestMs) {
            throw new Refusal(
                    ErrorCode.INVALID_CONFIG,
                    "%s=%d is less than %s=%d; must be %d to %d"
                            .formatted(
                                    longest.name(),
                                    longestMs,
                                    first.name(),
                                    firstMs,
                                    firstMs,
                                    GroupKeys.MAX_BACKOFF_MS));
        }
    }

    /** Returns the property of this name that a type of resource has. */
    public Property<?> property(byte resourceType, String name) {
        return switch (resourceType) {
            case ConfigResource.TOPIC -> topicProperty(name).property();
            case ConfigResource.GROUP -> groupKey(name).property();
            case ConfigResource.CLIENT_METRICS -> SubscriptionRules.property(name);
            default -> brokerProperty(name);
        };
    }

    private GroupKey<?> groupKey(String name) {
        GroupKey<?> key = GroupKeys.find(name);
        if (key == null) {
            throw unknown.refusal("group", name, SettingScope.GROUP::nearest);
        }
        return key;
    }

    public TopicProperty<?> topicProperty(String name) {
        TopicProperty<?> property = TopicProperties.find(name);
        if (property == null) {
            throw unknown.refusal("topic", name, SettingScope.TOPIC::nearest);
        }
        return property;
    }

    private Property<?> brokerProperty(String name) {
        Property<?> property = BrokerSettings.find(name);
        if (property == null) {
            throw unknown.refusal("broker", name, BrokerSettings::nearest);
        }
        return property;
    }

    private static void parse(Property<?> property, Runnable parsing, ErrorCode error) {
        try {
            parsing.run();
        } catch (IllegalArgumentException e) {
            throw new Refusal(error, property.name() + ": " + e.getMessage());
        }
    }
}
