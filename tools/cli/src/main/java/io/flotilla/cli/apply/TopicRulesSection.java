package io.flotilla.cli.apply;

import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.topicrules.AllowedValues;
import io.flotilla.broker.config.topicrules.TopicRule;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Json;
import io.flotilla.client.SettingUnits;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.connection.KafkaClient;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The {@code topic-rules} of a file. The cluster stores the same list as JSON, without units. */
final class TopicRulesSection {
    static final String KEY = "topic-rules";

    private static final String SETTING = BrokerProperties.TOPIC_RULES.name();
    private static final int MAX_RULES = 1_000;
    private static final int MAX_DETAILS = 100;

    private TopicRulesSection() {}

    static List<TopicRule> read(YamlValue section) {
        if (section.isBlank()) {
            throw section.error("the rules are missing; to remove all, write " + KEY + ": []");
        }
        return section.items(MAX_RULES).stream().map(TopicRulesSection::rule).toList();
    }

    private static TopicRule rule(YamlValue entry) {
        Map<String, Object> fields = new HashMap<>();
        try {
            entry.fields(TopicRule.KEYS)
                    .forEach((key, value) -> fields.put(
                            key,
                            switch (key) {
                                case TopicRule.MATCH, TopicRule.REFUSE, TopicRule.TABLE -> value.text();
                                case TopicRule.TOTAL_PARTITIONS, TopicRule.TOTAL_SIZE ->
                                    SettingUnits.plain(key, value.text());
                                case TopicRule.SETTINGS ->
                                    value.entries(MAX_DETAILS).entrySet().stream()
                                            .collect(Collectors.toMap(
                                                    Map.Entry::getKey,
                                                    limit -> choices(limit.getKey(), limit.getValue())));
                                default -> choices(key, value);
                            }));
            return TopicRule.of(fields);
        } catch (IllegalArgumentException e) {
            throw entry.error(String.valueOf(e.getMessage()));
        }
    }

    private static List<String> choices(String name, YamlValue value) {
        return value.items(MAX_DETAILS).stream()
                .map(choice -> convert(name, choice.text(), SettingUnits::plain))
                .toList();
    }

    /** Converts a value, or both bounds of a range. */
    private static String convert(String name, String choice, BinaryOperator<String> units) {
        return Arrays.stream(choice.split(Pattern.quote(AllowedValues.RANGE), -1))
                .map(bound -> units.apply(name, bound.strip()))
                .collect(Collectors.joining(AllowedValues.RANGE));
    }

    /** Returns the rules as a file has them. */
    static List<Map<String, Object>> tree(List<TopicRule> rules) {
        return rules.stream().map(rule -> fields(rule, SettingValues::withUnit)).toList();
    }

    private static Map<String, Object> fields(TopicRule rule, BinaryOperator<String> units) {
        Map<String, Object> fields = new LinkedHashMap<>(Map.of(TopicRule.MATCH, rule.match()));
        if (rule.refusal() != null) {
            fields.put(TopicRule.REFUSE, rule.refusal());
        }
        fields.putAll(limits(rule.shape(), units));
        if (rule.table() != null) {
            fields.put(TopicRule.TABLE, rule.table().match());
        }
        if (rule.totalPartitions() != null) {
            fields.put(TopicRule.TOTAL_PARTITIONS, rule.totalPartitions());
        }
        if (rule.totalSize() != null) {
            fields.put(
                    TopicRule.TOTAL_SIZE,
                    units.apply(TopicRule.TOTAL_SIZE, rule.totalSize().toString()));
        }
        if (!rule.settings().isEmpty()) {
            fields.put(TopicRule.SETTINGS, limits(rule.settings(), units));
        }
        return fields;
    }

    private static Map<String, Object> limits(List<AllowedValues> limits, BinaryOperator<String> units) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (AllowedValues allowed : limits) {
            List<String> choices = allowed.choices().stream()
                    .map(choice -> convert(allowed.name(), choice, units))
                    .toList();
            boolean isRange = choices.size() == 1 && choices.get(0).contains(AllowedValues.RANGE);
            fields.put(allowed.name(), isRange ? choices.get(0) : choices);
        }
        return fields;
    }

    /** Returns the cluster's rules, which needs DESCRIBE_CONFIGS on it. */
    static List<TopicRule> live(KafkaClient client) {
        try {
            return TopicRule.parseAll(
                    new Configs(client).values(Configs.Resource.ALL_BROKERS, "").getOrDefault(SETTING, "[]"));
        } catch (IllegalArgumentException e) {
            throw new CommandException(
                    "cannot read " + SETTING + "; use the brokers' release of flotilla: " + e.getMessage());
        }
    }

    /** Returns the change that replaces the cluster's rules, if they differ. */
    static Optional<Change> difference(KafkaClient client, List<TopicRule> wanted) {
        List<String> before = tree(live(client)).stream().map(Json::line).toList();
        List<String> after = tree(wanted).stream().map(Json::line).toList();
        if (before.equals(after)) {
            return Optional.empty();
        }
        List<Change.Detail> details = IntStream.range(0, Math.max(before.size(), after.size()))
                .mapToObj(i -> new Change.Detail(
                        "rule " + (i + 1),
                        i < before.size() ? before.get(i) : null,
                        i < after.size() ? after.get(i) : "(none)"))
                .filter(detail -> !Objects.equals(detail.from(), detail.to()))
                .toList();
        String json = Json.line(wanted.stream()
                .map(rule -> fields(rule, (name, value) -> value))
                .toList());
        Configs.Change change = new Configs.Change(Map.of(SETTING, json), List.of());
        return Optional.of(new Change(
                Change.Step.SET_TOPIC_RULES,
                KEY,
                details,
                List.of(),
                validateOnly -> new Configs(client).alter(Configs.Resource.ALL_BROKERS, "", change, validateOnly)));
    }
}
