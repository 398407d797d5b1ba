package io.flotilla.broker.config;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The listeners of this broker. Immutable.
 *
 * @param all in the order of {@code listeners}, with distinct names
 * @param interBroker the one of them that this broker registers for other brokers; it serves clients too
 */
@NullMarked
public record Listeners(List<ListenerConfig> all, ListenerConfig interBroker) {
    /** Returns the advertised address of each listener that serves clients. */
    public List<Endpoint> advertised() {
        return all.stream()
                .filter(ListenerConfig::servesClients)
                .map(listener -> new Endpoint(listener.name(), listener.advertised()))
                .toList();
    }
}
