package io.flotilla.bench.mixed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.bench.mixed.client.Endpoints;
import io.flotilla.bench.mixed.client.Run;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Scrapes one Flotilla broker's metrics during a run. Thread-safe. */
final class MetricsWatch {
    private static final int INTERVAL_SECONDS = 2;
    private static final int TIMEOUT_MS = 30_000;

    private final URI page;
    private final List<Map<String, Double>> scrapes = new CopyOnWriteArrayList<>();

    MetricsWatch(int port) {
        page = URI.create("http://" + Endpoints.HOST + ":" + port + "/metrics");
    }

    void watch(Run run) throws IOException, InterruptedException {
        while (run.sleepUntil(run.now() + INTERVAL_SECONDS)) {
            scrape();
        }
    }

    void scrape() throws IOException {
        URLConnection connection = page.toURL().openConnection(Proxy.NO_PROXY);
        connection.setReadTimeout(TIMEOUT_MS);
        try (BufferedReader reader = new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8))) {
            scrapes.add(reader.lines()
                    .map(line -> line.split(" ", 2))
                    .filter(words -> BrokerFigures.METRICS.contains(words[0]))
                    .collect(Collectors.toMap(words -> words[0], words -> Double.valueOf(words[1]))));
        }
    }

    /** Needs a scrape. */
    BrokerFigures figures() {
        return BrokerFigures.of(List.copyOf(scrapes));
    }
}
