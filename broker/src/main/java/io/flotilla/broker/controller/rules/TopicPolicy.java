package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.Tiering;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.topicrules.AllowedValues;
import io.flotilla.broker.config.topicrules.TopicRule;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.FeatureLevels;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Enforces {@code topic.rules}: the first rule that matches a topic judges the values that a request changes. Checks take settings that
 * {@link ConfigRules} accepted, and throw {@link Refusal}. Immutable.
 */
@NullMarked
public final class TopicPolicy {
    /** For restores, mirrors and the balancer. */
    public static final TopicPolicy NONE = new TopicPolicy(List.of());

    private static final String SETTING = BrokerProperties.TOPIC_RULES.name();

    private final List<TopicRule> rules;

    private TopicPolicy(List<TopicRule> rules) {
        this.rules = rules;
    }

    public static TopicPolicy of(MetadataState state) {
        String json = state.clusterConfigs.get(SETTING);
        return json == null ? NONE : new TopicPolicy(TopicRule.parseAll(json));
    }

    /** Checks the rules themselves, if these settings of brokers have any. */
    public static void checkRules(ConfigResource brokers, Map<String, String> settings, FeatureLevels features) {
        String json = settings.get(SETTING);
        if (json == null) {
            return;
        }
        try {
            List<TopicRule> rules = TopicRule.parseAll(json);
            if (rules.stream().anyMatch(rule -> rule.table() != null)) {
                Refusal.unlessFormat("A rule with " + TopicRule.TABLE, FormatGate.TOPIC_RULE_EXTENSIONS, features);
            }
            if (!rules.isEmpty() && !brokers.isAllBrokers()) {
                throw new Refusal(ErrorCode.INVALID_REQUEST, SETTING + " can only be set for all brokers");
            }
        } catch (IllegalArgumentException e) {
            throw new Refusal(ErrorCode.INVALID_REQUEST, SETTING + ": " + e.getMessage());
        }
    }

    public void checkNew(
            String topic, int partitions, int replicationFactor, Map<String, String> settings, ConfigLayers layers) {
        check(
                topic,
                rule -> rule.refusal() != null
                        ? Stream.of(rule.refusal())
                        : Stream.of(
                                        judgeShape(rule, TopicRule.PARTITIONS, partitions),
                                        judgeShape(rule, TopicRule.REPLICATION_FACTOR, replicationFactor),
                                        rule.settings().stream()
                                                .flatMap(allowed -> judgeSetting(allowed, settings, layers)))
                                .flatMap(violations -> violations));
    }

    public void checkPartitions(String topic, int partitions) {
        check(topic, rule -> judgeShape(rule, TopicRule.PARTITIONS, partitions));
    }

    public void checkReplicationFactor(String topic, int factor) {
        check(topic, rule -> judgeShape(rule, TopicRule.REPLICATION_FACTOR, factor));
    }

    public void checkSettings(
            String topic, Map<String, String> before, Map<String, String> after, ConfigLayers layers) {
        check(topic, rule -> rule.settings().stream()
                .filter(allowed -> !allowed.isSame(
                        effective(allowed.name(), before, layers), effective(allowed.name(), after, layers)))
                .flatMap(allowed -> judgeSetting(allowed, after, layers)));
    }

    /** Checks the table that a new or changed topic claims. */
    public void checkTable(String topic, Map<String, String> before, Map<String, String> after, ConfigLayers layers) {
        TableClaims.newClaim(topic, before, after, layers)
                .ifPresent(table -> check(topic, rule -> Stream.ofNullable(rule.table())
                        .filter(allowed -> !allowed.regex().matches(table))
                        .map(allowed -> "its Iceberg table must match '%s', not %s; set iceberg.table"
                                .formatted(allowed.match(), table))));
    }

    private void check(String topic, Function<TopicRule, Stream<String>> judge) {
        if (TopicNames.isInternal(topic) || topic.equals(TopicNames.SCHEMAS)) {
            return;
        }
        rules.stream().filter(rule -> rule.regex().matches(topic)).findFirst().ifPresent(rule -> {
            List<String> violations = judge.apply(rule).toList();
            if (!violations.isEmpty()) {
                throw new Refusal(
                        ErrorCode.POLICY_VIOLATION,
                        "Topic '%s' breaks the topic rule for '%s': %s"
                                .formatted(topic, rule.match(), String.join("; ", violations)));
            }
        });
    }

    private static Stream<String> judgeShape(TopicRule rule, String name, int count) {
        return rule.shape().stream()
                .filter(allowed -> allowed.name().equals(name))
                .flatMap(allowed -> judge(allowed, Integer.toString(count)));
    }

    private static Stream<String> judgeSetting(
            AllowedValues allowed, Map<String, String> settings, ConfigLayers layers) {
        return judge(allowed, effective(allowed.name(), settings, layers))
                .map(violation -> settings.containsKey(allowed.name()) ? violation : violation + " (the default)");
    }

    private static Stream<String> judge(AllowedValues allowed, String value) {
        return allowed.allows(value)
                ? Stream.empty()
                : Stream.of("%s must be %s, not %s"
                        .formatted(
                                allowed.name(),
                                String.join(" or ", allowed.choices()),
                                value.isBlank() ? "empty" : value.strip()));
    }

    /** A local retention of -2 stands for the topic's retention. */
    private static String effective(String name, Map<String, String> settings, ConfigLayers layers) {
        if (name.equals(TopicProperties.LOCAL_RETENTION_MS.name())) {
            return Long.toString(Tiering.of(settings, layers).localRetentionMs());
        }
        if (name.equals(TopicProperties.LOCAL_RETENTION_BYTES.name())) {
            return Long.toString(Tiering.of(settings, layers).localRetentionBytes());
        }
        return TopicProperties.find(name).effective(settings, layers).value();
    }
}
