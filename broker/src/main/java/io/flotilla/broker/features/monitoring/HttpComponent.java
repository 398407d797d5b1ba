package io.flotilla.broker.features.monitoring;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.http.MetricsServer;
import io.flotilla.wire.frame.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Metrics and health checks over HTTP. Binds a real socket, so simulated brokers run without it. */
@NullMarked
public final class HttpComponent implements Component {
    private final BrokerParts parts;
    private volatile @Nullable MetricsServer server;

    public HttpComponent(BrokerParts parts) {
        this.parts = parts;
    }

    @Override
    public void start() throws IOException {
        HostPort address = parts.config().get(BrokerProperties.METRICS_LISTENER);
        if (address != null) {
            server = new MetricsServer(
                    new InetSocketAddress(address.host(), address.port()), parts.metrics(), parts.health());
        }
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
