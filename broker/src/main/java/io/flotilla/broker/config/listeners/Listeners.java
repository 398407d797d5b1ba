package io.flotilla.broker.config.listeners;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The listeners of this broker. Immutable.
 *
 * @param all in the order of {@code listeners}, with distinct names
 * @param interBroker the one of them that this broker registers for other brokers; it serves clients too
 * @param toVoters the listener whose protocol and settings this broker uses for the addresses in {@code controller.quorum.voters}; a broker
 *     that does not vote need not bind it
 * @param brokersAuthenticate whether another broker must prove that it is one
 */
@NullMarked
public record Listeners(
        List<ListenerConfig> all, ListenerConfig interBroker, ListenerSettings toVoters, boolean brokersAuthenticate) {
    /** Returns the listeners that need a certificate. */
    public List<ListenerSettings> withTls() {
        return Stream.concat(all.stream().map(ListenerConfig::settings), Stream.of(toVoters))
                .distinct()
                .filter(listener -> listener.protocol().usesTls())
                .toList();
    }

    /** Returns the advertised address of each listener that serves clients. */
    public List<Endpoint> advertised() {
        return all.stream()
                .filter(ListenerConfig::servesClients)
                .map(listener -> new Endpoint(listener.name(), listener.advertised()))
                .toList();
    }
}
