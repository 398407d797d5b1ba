package io.flotilla.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.BrokerTestHooks;
import io.flotilla.broker.StartException;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.net.RealEnvironment;
import io.flotilla.broker.replica.Rules;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Holds {@code docs/reference/metrics.md} to the registry: the same names, of the same types. Prometheus documents its own. The pages
 * that quote metrics may name only those that exist.
 */
class MetricsDocTest {
    private static final Path DOCS = Path.of("..", "docs");
    private static final Pattern NAME = Pattern.compile("flotilla_\\w+");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z_]+)` \\| (\\w+) \\| \\S.*\\|$");

    /** Components register their metrics when a broker builds them. */
    private static Metrics metricsOfABroker() throws IOException, StartException {
        BrokerConfig config =
                BrokerConfig.of(Map.of("node.id", "1", "listeners", "PLAINTEXT://127.0.0.1:0", "log.dirs", "/data"));
        Metrics metrics = new Metrics();
        RealEnvironment real = RealEnvironment.open(config, new MemoryFileSystem(), metrics);
        try {
            BrokerTestHooks.start(config, real.environment(), metrics, Rules.ALL)
                    .shutdown();
        } finally {
            real.close();
        }
        return metrics;
    }

    /** Returns the type of each metric, by its name in a scrape. */
    private static SortedMap<String, String> registeredTypes() throws IOException, StartException {
        Metrics metrics = metricsOfABroker();
        metrics.api("Produce").answered(1, 1, 1);
        metrics.api("Produce").failed();
        SortedMap<String, String> registered = new TreeMap<>();
        for (MetricSnapshot snapshot : metrics.snapshots()) {
            String name = snapshot.getMetadata().getPrometheusName();
            if (snapshot instanceof CounterSnapshot) {
                registered.put(name + "_total", "counter");
            } else {
                registered.put(name, snapshot instanceof HistogramSnapshot ? "histogram" : "gauge");
            }
        }
        return registered;
    }

    @Test
    void everyMetricIsOnThePageAndNothingElse() throws IOException, StartException {
        SortedMap<String, String> documented = new TreeMap<>();
        Matcher rows = ROW.matcher(Files.readString(DOCS.resolve("reference/metrics.md")));
        while (rows.find()) {
            assertThat(documented.put(rows.group(1), rows.group(2)))
                    .as("documented twice: %s", rows.group(1))
                    .isNull();
        }
        documented.keySet().removeIf(name -> name.startsWith("flotilla_registry_")); // another module's
        SortedMap<String, String> registered = registeredTypes();
        registered.keySet().removeIf(name -> !name.startsWith("flotilla_") && !documented.containsKey(name));
        assertThat(documented).isEqualTo(registered);
    }

    @ParameterizedTest
    @ValueSource(strings = {"operate/troubleshooting.md", "reference/kafka-metrics.md"})
    void pageNamesOnlyMetricsThatExist(String page) throws IOException, StartException {
        Set<String> known = new TreeSet<>();
        registeredTypes().forEach((name, type) -> {
            known.add(name);
            if (type.equals("histogram")) {
                known.addAll(List.of(name + "_bucket", name + "_count", name + "_sum"));
            }
        });
        String text = Files.readString(DOCS.resolve(page));
        List<String> named =
                NAME.matcher(text).results().map(MatchResult::group).toList();
        assertThat(named).isNotEmpty().isSubsetOf(known);
    }
}
