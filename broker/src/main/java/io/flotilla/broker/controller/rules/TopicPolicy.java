package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.Tiering;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.topicrules.AllowedValues;
import io.flotilla.broker.config.topicrules.TopicRule;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicKind;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RefusalPhrases;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Enforces {@code topic.rules}: the first rule that matches a topic judges the values that a request changes. Checks take settings that
 * {@link ConfigRules} accepted, and throw {@link Refusal}. Made for one request, whose accepted changes count toward the totals.
 */
@NullMarked
public final class TopicPolicy {
    /** For administrators' restores, mirrors and the balancer. Their topics pass, and count from then on. */
    public static final TopicPolicy NONE = new TopicPolicy(null);

    private static final String SETTING = BrokerProperties.TOPIC_RULES.name();

    private final @Nullable RuleTotals totals;

    /** What this request has added, which the metadata lacks yet. */
    private final Map<RuleTotals.Account, TopicUse> accepted = new HashMap<>();

    /** A change that the rules allow. */
    public interface Approval {
        /** Counts the change toward the totals for the rest of the request. Call it once nothing else can refuse the change. */
        void accept();
    }

    /** @param totals must have followed the present metadata; null for no rules */
    public TopicPolicy(@Nullable RuleTotals totals) {
        this.totals = totals;
    }

    /** Checks the rules themselves, if these settings of brokers have any. */
    public static void checkRules(ConfigResource brokers, Map<String, String> settings) {
        List<TopicRule> rules;
        try {
            rules = TopicRule.parseAll(settings.getOrDefault(SETTING, "[]"));
        } catch (IllegalArgumentException e) {
            throw new Refusal(ErrorCode.INVALID_REQUEST, SETTING + ": " + e.getMessage());
        }
        if (!rules.isEmpty() && !brokers.isAllBrokers()) {
            throw new Refusal(ErrorCode.INVALID_REQUEST, SETTING + " can only be set for all brokers");
        }
    }

    /** Checks a new topic, given the replicas of each partition. A built-in dead-letter topic passes, or its queue would stop. */
    public Approval checkNew(String topic, List<List<Integer>> replicas, Map<String, String> settings) {
        if (replicas.size() == 1 && TopicKind.of(topic).followsSource()) {
            return () -> {};
        }
        int factor = replicas.get(0).size();
        return check(
                topic,
                layers -> TopicUse.of(replicas.size(), (long) replicas.size() * factor, settings, layers),
                (rule, layers) -> {
                    if (rule.refusal() != null) {
                        throw breach(topic, rule, List.of(rule.refusal()));
                    }
                    return Stream.of(
                                    judgeShape(rule, TopicRule.PARTITIONS, replicas.size()),
                                    judgeShape(rule, TopicRule.REPLICATION_FACTOR, factor),
                                    rule.settings().stream()
                                            .flatMap(allowed -> judgeSetting(allowed, settings, layers)))
                            .flatMap(violations -> violations);
                });
    }

    /** Checks a topic's new number of partitions. Each added one has as many replicas as the first. */
    public Approval checkPartitions(TopicInfo topic, int partitions) {
        long more = (long) partitions - topic.partitions();
        return check(
                topic.name(),
                layers -> TopicUse.of(more, more * topic.targets().get(0).size(), topic.configs(), layers),
                (rule, layers) -> judgeShape(rule, TopicRule.PARTITIONS, partitions));
    }

    public Approval checkReplicationFactor(TopicInfo topic, int partition, int factor) {
        int more = factor - topic.targets().get(partition).size();
        return check(
                topic.name(),
                layers -> TopicUse.of(0, more, topic.configs(), layers),
                (rule, layers) -> judgeShape(rule, TopicRule.REPLICATION_FACTOR, factor));
    }

    public Approval checkSettings(TopicInfo topic, Map<String, String> after) {
        Map<String, String> before = topic.configs();
        return check(
                topic.name(),
                layers -> TopicUse.of(topic, after, layers).minus(TopicUse.of(topic, before, layers)),
                (rule, layers) -> rule.settings().stream()
                        .filter(allowed -> !allowed.isSame(
                                effective(allowed.name(), before, layers), effective(allowed.name(), after, layers)))
                        .flatMap(allowed -> judgeSetting(allowed, after, layers)));
    }

    /** Checks the table that a new or changed topic claims. */
    public void checkTable(String topic, Map<String, String> before, Map<String, String> after, ConfigLayers layers) {
        TableClaims.newClaim(topic, before, after, layers)
                .ifPresent(table -> check(
                        topic,
                        defaults -> TopicUse.NONE,
                        (rule, defaults) -> Stream.ofNullable(rule.table())
                                .filter(allowed -> !allowed.regex().matches(table))
                                .map(allowed -> "its Iceberg table must match '%s', not %s; set iceberg.table"
                                        .formatted(allowed.match(), table))));
    }

    private Approval check(
            String topic,
            Function<ConfigLayers, TopicUse> growth,
            BiFunction<TopicRule, ConfigLayers, Stream<String>> judge) {
        RuleTotals.Account account =
                totals == null ? null : totals.accountOf(topic).orElse(null);
        if (totals == null || account == null) {
            return () -> {};
        }
        TopicRule rule = account.rule;
        List<String> violations =
                new ArrayList<>(judge.apply(rule, totals.layers()).toList());
        TopicUse added = growth.apply(totals.layers());
        if (rule.hasTotals()) {
            TopicUse used = totals.use(account).plus(accepted.getOrDefault(account, TopicUse.NONE));
            TotalsCheck.violations(rule, used, added).forEach(violations::add);
        }
        if (!violations.isEmpty()) {
            throw breach(topic, rule, violations);
        }
        return () -> accepted.merge(account, added, TopicUse::plus);
    }

    private static Refusal breach(String topic, TopicRule rule, List<String> violations) {
        return new Refusal(
                ErrorCode.POLICY_VIOLATION,
                "Topic '%s' %s for '%s': %s"
                        .formatted(topic, RefusalPhrases.BREAKS_RULE, rule.match(), String.join("; ", violations)));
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
