package io.flotilla.broker.telemetry.subscription;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.ValueType;
import io.flotilla.broker.regex.ClientRegex;
import io.flotilla.wire.frame.ErrorCode;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One configuration resource of type CLIENT_METRICS. Immutable. */
public final class Subscription {
    public static final Property<List<String>> METRICS = Property.parsed(
                    "metrics", ValueType.LIST, "a comma-separated list", Subscription::items)
            .byDefault("")
            .doc("Prefixes of the names of the metrics that clients push, or * for all.");

    public static final Property<Integer> INTERVAL_MS = Property.integer("interval.ms")
            .byDefault("300000")
            .doc("Milliseconds between two pushes, from 100 to 3600000.");

    public static final Property<List<String>> MATCH = Property.parsed(
                    "match", ValueType.LIST, "a comma-separated list", Subscription::items)
            .byDefault("")
            .doc(
                    "Conditions such as client_id=billing-.*, all of which a client must meet. Without any, all clients match.");

    /** By name. */
    public static final List<Property<?>> PROPERTIES = List.of(INTERVAL_MS, MATCH, METRICS);

    private static final int MIN_INTERVAL_MS = 100;
    private static final int MAX_INTERVAL_MS = 3_600_000;
    private static final int MAX_VALUE_LENGTH = 16_384;
    /** For each character of a client's name. Every new client instance meets every pattern. */
    private static final int MAX_PATTERN_STEPS = 2_000;

    private final List<String> metrics;
    private final int intervalMs;
    private final Map<Selector, ClientRegex> conditions = new EnumMap<>(Selector.class);

    /** Settings that make no subscription. */
    public static final class InvalidException extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        private final ErrorCode error;

        private InvalidException(ErrorCode error, String message) {
            super(message);
            this.error = error;
        }

        /** The code that Kafka answers with. */
        public ErrorCode error() {
            return error;
        }
    }

    /** @throws InvalidException if a setting is unknown or malformed */
    public Subscription(Map<String, String> settings) {
        for (String name : settings.keySet()) {
            if (property(name) == null) {
                throw new InvalidException(ErrorCode.INVALID_REQUEST, unknown(name));
            }
        }
        this.metrics = value(METRICS, settings);
        List<String> match = value(MATCH, settings);
        this.intervalMs = value(INTERVAL_MS, settings);
        if (intervalMs < MIN_INTERVAL_MS || intervalMs > MAX_INTERVAL_MS) {
            throw new InvalidException(
                    ErrorCode.INVALID_REQUEST,
                    "interval.ms: '%d' is not allowed; must be %d to %d"
                            .formatted(intervalMs, MIN_INTERVAL_MS, MAX_INTERVAL_MS));
        }
        match.forEach(this::addCondition);
    }

    public static @Nullable Property<?> property(String name) {
        return PROPERTIES.stream()
                .filter(property -> property.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    /** The message for a setting that subscriptions do not have. */
    public static String unknown(String name) {
        return "Unknown client metrics configuration '" + name + "'; use metrics, interval.ms or match";
    }

    /** Returns a stored value as Kafka describes it: parsed, and written again. */
    public static String normalized(Property<?> property, String value) {
        return property.type() == ValueType.LIST
                ? String.join(",", items(value.trim()))
                : String.valueOf(property.parse(value));
    }

    private static <T> T value(Property<T> property, Map<String, String> settings) {
        try {
            return property.valueIn(settings);
        } catch (IllegalArgumentException e) {
            throw new InvalidException(ErrorCode.INVALID_CONFIG, property.name() + ": " + e.getMessage());
        }
    }

    private static List<String> items(String list) {
        if (list.length() > MAX_VALUE_LENGTH) {
            throw new IllegalArgumentException("may have at most " + MAX_VALUE_LENGTH + " characters");
        }
        if (list.isEmpty()) {
            return List.of();
        }
        List<String> items =
                Arrays.stream(list.split(",", -1)).map(String::trim).distinct().toList();
        if (items.contains("")) {
            throw new IllegalArgumentException("'" + list + "' has an empty item");
        }
        return items;
    }

    /** As in Kafka, a pattern cannot contain an equals sign, and the last condition on a selector counts. */
    @SuppressWarnings("StringSplitter")
    private void addCondition(String condition) {
        String[] parts = condition.split("=");
        Selector selector = parts.length == 2 ? Selector.named(parts[0].trim()) : null;
        if (selector == null) {
            throw new InvalidException(
                    ErrorCode.INVALID_CONFIG,
                    "match: '%s' is not allowed; must be SELECTOR=PATTERN with one of the selectors %s"
                            .formatted(condition, Selector.titles()));
        }
        try {
            ClientRegex pattern = ClientRegex.compile(parts[1].trim());
            if (pattern.steps("") > MAX_PATTERN_STEPS) {
                throw new IllegalArgumentException("is too large; simplify it");
            }
            conditions.put(selector, pattern);
        } catch (IllegalArgumentException e) {
            throw new InvalidException(
                    ErrorCode.INVALID_CONFIG, "match: the pattern of " + selector.title() + " " + e.getMessage());
        }
    }

    List<String> metrics() {
        return metrics;
    }

    int intervalMs() {
        return intervalMs;
    }

    boolean hasConditions() {
        return !conditions.isEmpty();
    }

    boolean matches(ClientIdentity client) {
        return conditions.entrySet().stream()
                .allMatch(condition ->
                        condition.getValue().matches(condition.getKey().of(client)));
    }
}
