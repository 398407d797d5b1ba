package io.flotilla.broker.telemetry.subscription;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All subscriptions of the cluster at one moment. Immutable. */
public final class Subscriptions {
    private static final Logger LOG = LoggerFactory.getLogger(Subscriptions.class);

    private final Map<String, ? extends Map<String, String>> settings;
    private final List<Subscription> all = new ArrayList<>();

    /** @param settings by the subscription's name, in the same order on every broker */
    public Subscriptions(Map<String, ? extends Map<String, String>> settings) {
        this.settings = settings;
        settings.forEach((name, values) -> {
            try {
                all.add(new Subscription(values));
            } catch (Subscription.InvalidException e) {
                // A newer metadata leader may accept more than this broker knows.
                LOG.warn("Ignoring the client metrics subscription {}: {}", name, e.getMessage());
            }
        });
    }

    public boolean hasSettings(Map<String, ? extends Map<String, String>> others) {
        return settings.equals(others);
    }

    /** Whether {@link #select} matches patterns, and so must not run on an event loop. */
    public boolean hasConditions() {
        return all.stream().anyMatch(Subscription::hasConditions);
    }

    /** As in Kafka, the default interval is also the longest. */
    public Selection select(ClientIdentity client) {
        // Strings hash alike on every broker, and in Kafka, whose subscription id depends on this set's order.
        Set<String> metrics = new HashSet<>();
        int intervalMs = Subscription.INTERVAL_MS.defaultValue();
        for (Subscription subscription : all) {
            if (subscription.matches(client)) {
                metrics.addAll(subscription.metrics());
                intervalMs = Math.min(intervalMs, subscription.intervalMs());
            }
        }
        return new Selection(
                metrics.contains(Selection.ALL) ? List.of(Selection.ALL) : List.copyOf(metrics), intervalMs);
    }
}
