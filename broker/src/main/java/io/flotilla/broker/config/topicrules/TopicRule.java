package io.flotilla.broker.config.topicrules;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.util.JSONArrayUtils;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.properties.TopicProperty;
import io.flotilla.broker.config.read.NearestName;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.regex.ClientRegex;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The limits for topics whose whole name matches an expression. Immutable.
 *
 * @param refusal why no such topic may be created; null if one may
 * @param table what the whole name of such a topic's Iceberg table, {@code NAMESPACE.NAME}, must match; null for any name
 * @param shape the limits for {@link #PARTITIONS} and {@link #REPLICATION_FACTOR}, where the rule has them
 * @param settings ordered by name
 * @param totalPartitions the most partitions of all topics that the rule decides; null if there is no limit
 * @param totalSize the same for the bytes that their settings allow
 */
public record TopicRule(
        String match,
        ClientRegex regex,
        @Nullable String refusal,
        @Nullable Table table,
        List<AllowedValues> shape,
        List<AllowedValues> settings,
        @Nullable Long totalPartitions,
        @Nullable Long totalSize) {
    public static final String MATCH = "match";
    public static final String REFUSE = "refuse";
    public static final String PARTITIONS = "partitions";
    public static final String REPLICATION_FACTOR = "replication-factor";
    public static final String SETTINGS = "settings";
    public static final String TABLE = "iceberg-table";
    public static final String TOTAL_PARTITIONS = "total-partitions";
    public static final String TOTAL_SIZE = "total-size";
    public static final List<String> KEYS =
            List.of(MATCH, REFUSE, PARTITIONS, REPLICATION_FACTOR, TOTAL_PARTITIONS, TOTAL_SIZE, SETTINGS, TABLE);

    /** Fits a string in every version of DescribeConfigs. */
    private static final int MAX_BYTES = 32_000;

    /** For each character of a name, over all rules: the controller matches on an event loop. */
    private static final int MAX_STEPS = 20_000;

    /** An expression for the names of tables, as written and compiled. */
    public record Table(String match, ClientRegex regex) {
        static Table of(String match) {
            return new Table(match, ClientRegex.compile(match));
        }
    }

    /** Reads the value of {@code topic.rules}. Throws {@link IllegalArgumentException}, which names the first mistake. */
    public static List<TopicRule> parseAll(String json) {
        require(json.getBytes(UTF_8).length <= MAX_BYTES, "the rules may take at most " + MAX_BYTES + " bytes as JSON");
        List<TopicRule> rules = new ArrayList<>();
        long steps = 0;
        for (Object fields : array(json)) {
            TopicRule rule = within("rule " + (rules.size() + 1), () -> of(object(fields)));
            steps += rule.regex.steps("")
                    + (rule.table == null ? 0 : rule.table.regex().steps(""));
            require(steps <= MAX_STEPS, "the expressions are too large; use fewer rules, or + in place of {1,200}");
            rules.add(rule);
        }
        return List.copyOf(rules);
    }

    /** Reads one rule from its JSON object; see {@link #parseAll}. */
    public static TopicRule of(Map<?, ?> fields) {
        fields.keySet()
                .forEach(key -> require(
                        KEYS.contains(key.toString()), "unknown key '" + key + "'; use " + String.join(", ", KEYS)));
        require(fields.containsKey(MATCH), "a rule needs a match, such as '.*'");
        String match = within(MATCH, () -> text(fields.get(MATCH)));
        String refusal = fields.containsKey(REFUSE) ? within(REFUSE, () -> text(fields.get(REFUSE))) : null;
        require(
                refusal == null || !refusal.matches("(?i)\\s*|false|no"),
                "refuse takes a message; to allow these topics, leave it out");
        List<AllowedValues> shape = Stream.of(PARTITIONS, REPLICATION_FACTOR)
                .filter(fields::containsKey)
                .map(name -> allowed(
                        Property.integer(name).range(1, Integer.MAX_VALUE).doc(name), fields.get(name)))
                .toList();
        Map<?, ?> limits =
                fields.containsKey(SETTINGS) ? within(SETTINGS, () -> object(fields.get(SETTINGS))) : Map.of();
        List<AllowedValues> settings = limits.keySet().stream()
                .map(Object::toString)
                .sorted()
                .map(name -> allowed(setting(name), limits.get(name)))
                .toList();
        Table table = fields.containsKey(TABLE) ? within(TABLE, () -> Table.of(text(fields.get(TABLE)))) : null;
        return new TopicRule(
                match,
                within(MATCH, () -> ClientRegex.compile(match)),
                refusal,
                table,
                shape,
                settings,
                total(fields, TOTAL_PARTITIONS),
                total(fields, TOTAL_SIZE));
    }

    public boolean hasTotals() {
        return totalPartitions != null || totalSize != null;
    }

    private static @Nullable Long total(Map<?, ?> fields, String key) {
        if (!fields.containsKey(key)) {
            return null;
        }
        String text = within(key, () -> text(fields.get(key))).strip();
        require(
                text.matches("[0-9]{1,18}"),
                key + " must be one whole number of at most 18 digits, not '" + text + "'; for no limit, leave it out");
        return Long.valueOf(text);
    }

    private static Property<?> setting(String name) {
        TopicProperty<?> known = TopicProperties.all().get(name);
        if (known == null) {
            String nearest = NearestName.of(name, TopicProperties.all().keySet());
            throw new IllegalArgumentException("unknown topic setting '" + name + "'"
                    + (nearest == null ? "" : "; did you mean " + nearest + "?"));
        }
        return known.property();
    }

    private static AllowedValues allowed(Property<?> property, @Nullable Object value) {
        return within(
                property.name(),
                () -> new AllowedValues(
                        property,
                        value instanceof List<?> list
                                ? list.stream().map(TopicRule::text).toList()
                                : List.of(text(value))));
    }

    private static List<Object> array(String json) {
        String problem = "must be a JSON list of rules; `flotilla apply` writes it from YAML";
        require(json.strip().startsWith("["), problem);
        try {
            return JSONArrayUtils.parse(json);
        } catch (ParseException e) {
            throw new IllegalArgumentException(problem, e);
        }
    }

    private static Map<?, ?> object(@Nullable Object value) {
        if (value instanceof Map<?, ?> fields) {
            return fields;
        }
        throw new IllegalArgumentException("expected names with values");
    }

    private static String text(@Nullable Object value) {
        require(
                value instanceof String || value instanceof Number || value instanceof Boolean,
                "expected a single value");
        return String.valueOf(value);
    }

    private static <T> T within(String place, Supplier<T> reader) {
        try {
            return reader.get();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(place + ": " + e.getMessage(), e);
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
