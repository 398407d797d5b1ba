package io.flotilla.broker.features.connections;

import io.flotilla.broker.authn.Authenticators;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.listeners.ListenerConfig;
import io.flotilla.broker.config.listeners.ListenerProperties;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.Listeners;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.dispatch.AddressTickets;
import io.flotilla.broker.dispatch.ControllerForwarder;
import io.flotilla.broker.dispatch.Dispatcher;
import io.flotilla.broker.dispatch.RequestLimits;
import io.flotilla.broker.dispatch.steering.Steering;
import io.flotilla.broker.env.ConnectionLimits;
import io.flotilla.broker.env.ConnectionUsage;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.ListenerSecurity;
import io.flotilla.broker.env.TlsContext;
import io.flotilla.broker.env.TrustedProxies;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.peer.PeerSecurity;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.HandlerTable;
import io.flotilla.wire.message.DescribeBrokerStatusResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The listeners that clients and other brokers connect to, and the dispatcher behind them. */
@NullMarked
public final class ListenerComponent implements Component {
    private final BrokerParts parts;
    private final ListenerCertificates certificates;
    private final Authenticators authenticators;
    private final AddressTickets tickets;
    private final Steering steering;
    private final Counter handshakeFailures;
    private volatile @Nullable BoundListeners listeners;

    public ListenerComponent(BrokerParts parts, Authenticators authenticators) {
        this.authenticators = authenticators;
        this.parts = parts;
        this.certificates = new ListenerCertificates(
                parts.config(),
                parts.environment(),
                () -> parts.metadata().image().brokers().keySet());
        this.tickets = new AddressTickets(
                parts.config().nodeId(), parts.peers(), parts.environment().random());
        this.steering = new Steering(
                parts.config().nodeId(),
                parts.incarnation(),
                parts.config().voters().keySet(),
                parts.view(),
                parts.fitness());
        this.handshakeFailures =
                parts.metrics().counter("flotilla_tls_handshake_failures", "TLS handshakes that failed on a listener");
        parts.metrics()
                .gauge(
                        "flotilla_tls_certificate_expiry_timestamp_seconds",
                        "When the first certificate in the listeners' chains, or its authority, expires")
                .follow(certificates::firstExpirySeconds);
    }

    public AddressTickets tickets() {
        return tickets;
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(tickets);
    }

    @Override
    public void start() throws IOException {
        BrokerConfig config = parts.config();
        Environment environment = parts.environment();
        certificates.start();
        parts.peerLinks().secure(PeerSecurity.of(config, this::tlsTo, this::peerRefused));
        HandlerTable table = parts.handlers();
        ControllerForwarder forwarder =
                new ControllerForwarder(config.nodeId(), parts.leaders(), parts.peers(), environment.clock());

        Dispatcher dispatcher = new Dispatcher(
                table,
                RequestLimits.of(parts.memory()),
                forwarder,
                parts.quotas(),
                parts.usage(),
                steering,
                environment.scheduler().largeRequestLoop(),
                environment.clock(),
                parts.metrics());
        parts.shards().watchRequestBudget(dispatcher::isBudgetExhausted);
        ConfigLayers layers = parts.layers(parts.metadata().image());
        limitConnections(layers);
        listeners = BoundListeners.bind(
                config,
                layers,
                environment.network(),
                dispatcher,
                parts.peerLinks(),
                authenticators,
                tickets,
                this::security);
    }

    @Override
    public void metadataChanged(MetadataImage image) {
        ConfigLayers layers = parts.layers(image);
        limitConnections(layers);
        BoundListeners started = listeners;
        if (started != null) {
            parts.config().listeners().all().forEach(listener -> started.limit(listener, layers));
        }
    }

    private void limitConnections(ConfigLayers layers) {
        parts.environment()
                .network()
                .limitConnections(new ConnectionLimits(
                        layers.dynamicValue(BrokerProperties.MAX_CONNECTIONS)
                                .orElse(parts.config().get(BrokerProperties.MAX_CONNECTIONS)),
                        layers.value(BrokerProperties.MAX_CONNECTIONS_PER_IP),
                        layers.value(BrokerProperties.MAX_CONNECTIONS_OVERRIDES)));
    }

    /** Starts a broker's status with its certificates and connections. Thread-safe. */
    public DescribeBrokerStatusResponse.Builder status() {
        ConnectionUsage usage = parts.environment().network().connectionUsage();
        return DescribeBrokerStatusResponse.builder()
                .certificates(certificates.describe())
                .connections(usage.served())
                .maxConnections(usage.max())
                .maxPerHost(usage.maxPerHost())
                .busiestHost(usage.busiestHost())
                .fromBusiestHost(usage.fromBusiestHost());
    }

    /** Returns null for a listener that anyone may use at once. */
    private @Nullable ListenerSecurity security(ListenerConfig listener) {
        ListenerSettings settings = listener.settings();
        boolean needsLogin = listener.servesClients()
                ? listener.protocol().usesSasl()
                : parts.config().listeners().brokersAuthenticate();
        Predicate<InetAddress> proxies = settings.get(ListenerProperties.TRUSTED_PROXIES);
        if (!needsLogin && !listener.protocol().usesTls() && proxies == null) {
            return null;
        }
        return new ListenerSecurity(
                certificates.of(settings),
                needsLogin,
                settings.get(ListenerProperties.UNAUTHENTICATED_FRAME_BYTES),
                settings.get(ListenerProperties.AUTHENTICATION_TIMEOUT_MS),
                (address, reason) -> {
                    handshakeFailures.increment();
                    parts.audit().loginFailed(listener.name(), address, "SSL", null, reason);
                },
                proxies == null ? null : new TrustedProxies(settings.key(ListenerProperties.TRUSTED_PROXIES), proxies));
    }

    private @Nullable TlsContext tlsTo(int nodeId) {
        Listeners own = parts.config().listeners();
        boolean voter = parts.config().voters().containsKey(nodeId);
        return certificates.of(voter ? own.toVoters() : own.interBroker().settings());
    }

    private void peerRefused(String address, String reason) {
        parts.audit().loginFailed("", address, "BROKER", null, reason);
    }

    /** The bound address of the inter-broker listener. Only after {@link #start}. */
    public InetSocketAddress address() {
        return Objects.requireNonNull(listeners, "the listeners have not started")
                .address();
    }

    @Override
    public CompletableFuture<Void> stop() {
        steering.stop();
        certificates.stop();
        BoundListeners started = listeners;
        if (started != null) {
            started.close();
        }
        return CompletableFuture.completedFuture(null);
    }
}
