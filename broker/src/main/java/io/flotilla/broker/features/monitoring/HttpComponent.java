package io.flotilla.broker.features.monitoring;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.AuthorizerConfig;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.listeners.ListenerConfig;
import io.flotilla.broker.config.listeners.TlsProperties;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.http.MetricsAccess;
import io.flotilla.broker.http.MetricsServer;
import io.flotilla.wire.frame.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Metrics and health checks over HTTP. Binds a real socket, so simulated brokers run without it. */
@NullMarked
public final class HttpComponent implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(HttpComponent.class);

    private final BrokerParts parts;
    private volatile @Nullable MetricsServer server;

    public HttpComponent(BrokerParts parts) {
        this.parts = parts;
    }

    @Override
    public void start() throws IOException {
        HostPort address = parts.config().get(BrokerProperties.METRICS_LISTENER);
        if (address != null) {
            InetSocketAddress bind = new InetSocketAddress(address.host(), address.port());
            server = new MetricsServer(bind, access(parts.config(), bind), parts.metrics(), parts.health());
        }
    }

    /** Judges by the port's own address, not the reader's: behind a proxy or a sidecar, every reader seems to be local. */
    static MetricsAccess access(BrokerConfig config, InetSocketAddress bind) {
        Secret token = config.get(BrokerProperties.METRICS_TOKEN);
        if (token != null) {
            return MetricsAccess.withToken(token);
        }
        boolean isLocal = !bind.isUnresolved() && bind.getAddress().isLoopbackAddress();
        if (isLocal || config.get(BrokerProperties.METRICS_PUBLIC) || !restrictsClients(config)) {
            return MetricsAccess.PUBLIC;
        }
        LOG.warn("Every scrape of {} will fail: {}", bind, MetricsAccess.CLOSED.refusal(""));
        return MetricsAccess.CLOSED;
    }

    private static boolean restrictsClients(BrokerConfig config) {
        return AuthorizerConfig.isOn(config)
                || config.listeners().all().stream()
                        .filter(ListenerConfig::servesClients)
                        .anyMatch(HttpComponent::requiresLogin);
    }

    private static boolean requiresLogin(ListenerConfig listener) {
        return listener.protocol().usesSasl()
                || (listener.protocol().usesTls()
                        && listener.settings().get(TlsProperties.CLIENT_AUTH) == TlsProperties.ClientAuth.REQUIRED);
    }

    @Override
    public CompletableFuture<Void> stop() {
        MetricsServer started = server;
        if (started != null) {
            started.close();
        }
        return CompletableFuture.completedFuture(null);
    }
}
