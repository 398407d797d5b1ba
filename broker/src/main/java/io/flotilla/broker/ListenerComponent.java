package io.flotilla.broker;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.request.ControllerForwarder;
import io.flotilla.broker.request.Dispatcher;
import io.flotilla.broker.request.HandlerTable;
import io.flotilla.broker.request.RequestLimits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The listeners that clients and other brokers connect to, and the dispatcher behind them. */
@NullMarked
final class ListenerComponent implements Component {
    private final BrokerParts parts;
    private volatile @Nullable BoundListeners listeners;

    ListenerComponent(BrokerParts parts) {
        this.parts = parts;
    }

    @Override
    public void start() throws IOException {
        BrokerConfig config = parts.config();
        Environment environment = parts.environment();
        HandlerTable table = parts.handlers();
        ControllerForwarder forwarder =
                new ControllerForwarder(config.nodeId(), parts.leaders(), parts.peers(), environment.clock());
        RequestLimits limits = RequestLimits.of(config.queuedRequestBytes());
        Dispatcher dispatcher =
                new Dispatcher(table, limits, forwarder, parts.quotas(), environment.clock(), parts.metrics());
        listeners = BoundListeners.bind(config, environment.network(), dispatcher, parts.peerLinks());
    }

    /** The bound address of the inter-broker listener. Only after {@link #start}. */
    InetSocketAddress address() {
        return Objects.requireNonNull(listeners, "the listeners have not started")
                .address();
    }

    @Override
    public CompletableFuture<Void> stop() {
        BoundListeners started = listeners;
        if (started != null) {
            started.close();
        }
        return CompletableFuture.completedFuture(null);
    }
}
