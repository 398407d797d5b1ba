package io.flotilla.broker.features.connections;

import io.flotilla.broker.authn.Authenticator;
import io.flotilla.broker.authn.Authenticators;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.listeners.ListenerConfig;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.ConnectionLimitProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.dispatch.AddressTickets;
import io.flotilla.broker.dispatch.Dispatcher;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.ListenerSecurity;
import io.flotilla.broker.env.Network;
import io.flotilla.broker.peer.PeerLinks;
import io.flotilla.wire.frame.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listening sockets of a broker, one for each of its listeners. Thread-safe once it is bound. */
@NullMarked
final class BoundListeners {
    private static final Logger LOG = LoggerFactory.getLogger(BoundListeners.class);

    private final Map<String, Network.Listener> byName = new LinkedHashMap<>();
    private final String interBroker;

    private BoundListeners(String interBroker) {
        this.interBroker = interBroker;
    }

    /**
     * Binds all listeners.
     *
     * @throws IOException if one cannot be bound; the others are closed then
     */
    static BoundListeners bind(
            BrokerConfig config,
            ConfigLayers layers,
            Network network,
            Dispatcher dispatcher,
            PeerLinks peers,
            Authenticators authenticators,
            AddressTickets tickets,
            Function<ListenerConfig, @Nullable ListenerSecurity> securityOf)
            throws IOException {
        BoundListeners bound =
                new BoundListeners(config.listeners().interBroker().name());
        int maxRequestBytes = config.get(BrokerProperties.SOCKET_REQUEST_MAX_BYTES);
        try {
            for (ListenerConfig listener : config.listeners().all()) {
                InetSocketAddress address = socketAddress(listener.bind());
                Supplier<ConnectionHandler> handlers = handlers(listener, dispatcher, peers, authenticators, tickets);
                ListenerSecurity security = securityOf.apply(listener);
                Network.Listener socket = security == null
                        ? network.listen(address, maxRequestBytes, handlers)
                        : network.listen(address, maxRequestBytes, security, handlers);
                bound.byName.put(listener.name(), socket);
                bound.limit(listener, layers);
                LOG.info(
                        "Broker {} listens on {} ({}, {})",
                        config.nodeId(),
                        socket.address(),
                        listener.name(),
                        listener.servesClients() ? "advertised as " + listener.advertised() : "for brokers only");
            }
        } catch (IOException | RuntimeException e) {
            bound.close();
            throw e;
        }
        return bound;
    }

    /** Applies a listener's own {@code max.connections}. */
    void limit(ListenerConfig listener, ConfigLayers layers) {
        Objects.requireNonNull(byName.get(listener.name()))
                .limitConnections(
                        layers.value(ConnectionLimitProperties.maxConnections(listener.name())),
                        listener.servesBrokers());
    }

    /** Returns the bound address of the inter-broker listener. */
    InetSocketAddress address() {
        return Objects.requireNonNull(byName.get(interBroker)).address();
    }

    /** Stops accepting connections; open ones stay open. */
    void close() {
        byName.values().forEach(Network.Listener::close);
    }

    private static Supplier<ConnectionHandler> handlers(
            ListenerConfig listener,
            Dispatcher dispatcher,
            PeerLinks peers,
            Authenticators authenticators,
            AddressTickets tickets) {
        if (!listener.servesClients()) {
            return () -> peers.acceptBrokersOnly(listener.name(), dispatcher::peer);
        }
        Authenticator authenticator = authenticators.open(listener.settings());
        Supplier<ConnectionHandler> clients = () -> dispatcher.client(authenticator, tickets);
        return listener.servesBrokers() ? () -> peers.accept(clients, dispatcher::peer) : clients;
    }

    private static InetSocketAddress socketAddress(HostPort address) {
        return address.host().isEmpty()
                ? new InetSocketAddress(address.port())
                : new InetSocketAddress(address.host(), address.port());
    }
}
