package io.flotilla.broker.http;

import io.flotilla.broker.http.server.HttpServer;
import io.flotilla.broker.http.server.Request;
import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.http.server.ServerOptions;
import io.flotilla.broker.metrics.Health;
import io.flotilla.broker.metrics.Metrics;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows metrics and health over HTTP: {@code /metrics} in the Prometheus text format, {@code /health/live} which answers as
 * long as the process does, and {@code /health/ready} with status 503 and one line per reason while the broker is not ready.
 * A request that {@link MetricsAccess} refuses gets no metrics, and the health status without its reasons, which name topics.
 */
public final class MetricsServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsServer.class);
    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;
    private static final int UNAVAILABLE = 503;
    private static final long REFRESH_WAIT_MS = 50;

    private static final int MAX_CONNECTIONS = 128;
    private static final int MAX_BODY_BYTES = 8 << 10;
    private static final int MAX_PIPELINED_REQUESTS = 32;

    /** Differs from the usual scrape intervals, so that a scrape does not race with the close of its connection. */
    private static final long TIMEOUT_MS = 20_000;

    /** One worker renders one page at a time. A page grows with the cluster, so its size never closes another scraper's connection. */
    private static final ServerOptions OPTIONS = new ServerOptions(
            "metrics",
            MAX_CONNECTIONS,
            MAX_BODY_BYTES,
            MAX_CONNECTIONS,
            MAX_PIPELINED_REQUESTS,
            Long.MAX_VALUE,
            1,
            TIMEOUT_MS,
            Response::text);

    private interface Page {
        /** Takes the reason why the reader may see no names, or null if it may. */
        Response render(@Nullable String refusal) throws IOException;
    }

    private final Map<String, Page> pages = new TreeMap<>();
    private final MetricsAccess access;
    private final HttpServer server;

    /**
     * Starts serving, on threads of its own.
     *
     * @param address port 0 takes any free port, see {@link #address}
     * @throws IOException when the address cannot be bound; the message names it
     */
    public MetricsServer(InetSocketAddress address, MetricsAccess access, Metrics metrics, Health health)
            throws IOException {
        this.access = access;
        pages.put("/metrics", refusal -> refusal == null ? metricsPage(metrics) : unauthorized(refusal));
        pages.put("/health/live", refusal -> Response.text(OK, "alive\n"));
        pages.put("/health/ready", refusal -> readyPage(health, refusal));
        try {
            server = new HttpServer(
                    address, null, null, OPTIONS, request -> CompletableFuture.completedFuture(respond(request)));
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

    private Response respond(Request request) {
        String path;
        try {
            path = new URI(request.target()).getPath();
        } catch (URISyntaxException e) {
            return Response.text(400, "malformed or oversized request\n");
        }
        Page page = pages.get(path);
        if (page == null) {
            return Response.text(404, "no such page; there are " + String.join(", ", pages.keySet()) + "\n");
        }
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return Response.text(405, "only GET and HEAD are allowed\n");
        }
        try {
            return page.render(access.refusal(request.header("authorization")));
        } catch (Exception e) {
            LOG.error("Failed to render {}", path, e);
            return Response.text(500, "failed to render the page; see the broker's log\n");
        }
    }

    /** Fails the whole scrape, because a page without some series would silence their alerts. */
    private static Response unauthorized(String refusal) {
        return Response.text(UNAUTHORIZED, refusal + "\n").with("www-authenticate", "Bearer");
    }

    private static Response metricsPage(Metrics metrics) throws IOException {
        refresh(metrics);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        metrics.write(out);
        return Response.of(OK, PrometheusTextFormatWriter.CONTENT_TYPE, out.toByteArray());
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

    private static Response readyPage(Health health, @Nullable String refusal) {
        List<String> problems = health.problems();
        if (problems.isEmpty()) {
            return Response.text(OK, "ready\n");
        }
        String reasons =
                refusal == null ? String.join("\n", problems) : "not ready; the reasons are hidden: " + refusal;
        return Response.text(UNAVAILABLE, reasons + "\n");
    }
}
