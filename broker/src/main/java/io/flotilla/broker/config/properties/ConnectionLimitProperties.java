package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.read.Property;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The connection limits of single listeners and hosts. A listener's limits apply in addition to the broker's. */
@NullMarked
public final class ConnectionLimitProperties {
    /** Why {@code max.connections.per.ip} cannot be 0 by itself. */
    public static final String BLOCKS_EVERY_CLIENT =
            "0 would block every client; name the hosts that may connect in max.connections.per.ip.overrides";

    private static final String MAX_CONNECTIONS = ".max.connections";
    private static final String MAX_RATE = ".max.connection.creation.rate";
    private static final Pattern OF_LISTENER =
            Pattern.compile("listener\\.name\\.[\\w-]+(\\.max\\.connections|\\.max\\.connection\\.creation\\.rate)");
    private static final Pattern OVERRIDE = Pattern.compile("\\[?([\\w.:%-]+?)]?\\s*:\\s*(\\d+)");
    private static final int MAX_OVERRIDES = 10_000;

    private ConnectionLimitProperties() {}

    /** Returns the property for the connections that a listener serves at once. */
    public static Property<Integer> maxConnections(String listener) {
        return limit(ListenerSettings.PREFIX + listener.toLowerCase(Locale.ROOT) + MAX_CONNECTIONS);
    }

    /** Returns the property for the new connections that a listener serves per second. */
    public static Property<Integer> maxCreationRate(String listener) {
        return limit(ListenerSettings.PREFIX + listener.toLowerCase(Locale.ROOT) + MAX_RATE);
    }

    /** Returns the listener's limit of this name, or null if the name is none. */
    public static @Nullable Property<Integer> find(String name) {
        return OF_LISTENER.matcher(name).matches() ? limit(name) : null;
    }

    /** With 0, nobody could connect to undo it. */
    private static Property<Integer> limit(String name) {
        return Property.integer(name)
                .range(1, Integer.MAX_VALUE)
                .byDefault("2147483647")
                .changeable()
                .onceIgnored()
                .doc("A limit of one listener, which applies in addition to the broker's.");
    }

    /** Parses {@code host:count,...}. As in Kafka, the count follows the last colon, and a host's last entry wins. */
    static Map<String, Integer> overrides(String text) {
        Map<String, Integer> byHost = new LinkedHashMap<>();
        for (String item : text.split(",", -1)) {
            Matcher matcher = OVERRIDE.matcher(item.trim());
            if (matcher.matches()) {
                byHost.put(matcher.group(1), Integer.valueOf(matcher.group(2)));
            } else if (!item.isBlank()) {
                throw new IllegalArgumentException(
                        "'" + item.trim() + "' must be one host and a count of 0 or more, such as 10.0.0.7:100");
            }
        }
        if (byHost.size() > MAX_OVERRIDES) {
            throw new IllegalArgumentException("may name at most " + MAX_OVERRIDES + " hosts");
        }
        return Collections.unmodifiableMap(byHost);
    }
}
