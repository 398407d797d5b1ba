package io.flotilla.broker.http;

import io.flotilla.broker.metrics.Health;
import io.flotilla.broker.metrics.Metrics;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows metrics and health over HTTP: {@code /metrics} in the Prometheus text format, {@code /health/live} which answers as
 * long as the process does, and {@code /health/ready} with status 503 and one line per reason while the broker is not ready.
 */
public final class MetricsServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsServer.class);
    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;
    private static final long REFRESH_WAIT_MS = 50;

    private final NettyHttpServer server;

    /**
     * Starts serving, on a thread of its own.
     *
     * @param address port 0 takes any free port, see {@link #address}
     * @throws IOException when the address cannot be bound; the message names it
     */
    public MetricsServer(InetSocketAddress address, Metrics metrics, Health health) throws IOException {
        Map<String, Page.Source> pages = new TreeMap<>();
        pages.put("/metrics", () -> metricsPage(metrics));
        pages.put("/health/live", () -> Page.text(OK, "alive\n"));
        pages.put("/health/ready", () -> readyPage(health));
        try {
            server = new NettyHttpServer(address, pages, HttpLimits.DEFAULT);
        } catch (IOException e) {
            throw new IOException(
                    "cannot serve metrics on " + address + ": " + e.getMessage()
                            + "; each broker on a machine needs its own metrics.listener",
                    e);
        }
    }

    /** The address actually bound. */
    public InetSocketAddress address() {
        return server.address();
    }

    /** Closes all connections, and returns when the port is free. */
    @Override
    public void close() {
        server.close();
    }

    private static Page metricsPage(Metrics metrics) throws IOException {
        refresh(metrics);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        metrics.write(out);
        return new Page(OK, PrometheusTextFormatWriter.CONTENT_TYPE, out.toByteArray());
    }

    private static void refresh(Metrics metrics) {
        try {
            metrics.refresh().get(REFRESH_WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.debug("This scrape reports the previous measurements", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Page readyPage(Health health) {
        List<String> problems = health.problems();
        return problems.isEmpty()
                ? Page.text(OK, "ready\n")
                : Page.text(UNAVAILABLE, String.join("\n", problems) + "\n");
    }
}
