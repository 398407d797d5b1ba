package io.flotilla.bench.report;

import static io.flotilla.bench.cluster.SystemUnderTest.FLOTILLA;
import static io.flotilla.bench.cluster.SystemUnderTest.KAFKA;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.FractionsLoad;
import io.flotilla.bench.load.Latency;
import io.flotilla.bench.load.LatencyCurve;
import io.flotilla.bench.load.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import org.jspecify.annotations.NullMarked;

/** The README's table: the rows of a comparison that both Flotilla and Kafka have. */
@NullMarked
final class Headlines {
    /** In the order of {@link FractionsLoad#SUFFIXES}. */
    private static final List<String> FRACTIONS = List.of("a quarter", "half", "all");

    private final Comparison comparison;
    private final List<List<String>> rows = new ArrayList<>();

    private Headlines(Comparison comparison) {
        this.comparison = comparison;
    }

    static String markdown(Comparison comparison) {
        List<List<String>> rows = new Headlines(comparison).rows();
        if (rows.isEmpty()) {
            return "The last run measured none of the headline figures on both Flotilla and Kafka.";
        }
        String kafka = ("Kafka " + comparison.settings().getOrDefault("kafka", "")).strip();
        return "Three brokers and the load share one machine (%s). Records have 1 KB. Flotilla syncs every record; %s by default does not.\n\n"
                        .formatted(comparison.machine().cpu(), kafka)
                + new Rows(List.of("", "Flotilla", "Kafka"), rows).markdown();
    }

    private List<List<String>> rows() {
        add("Highest rate, from kcat", Workload.HIGHEST_RATE, "mb_s", "MB/s");
        add("Brokers' CPU at that rate", Workload.HIGHEST_RATE, "cpu_s_per_gb", "s/GB");
        add("Brokers' CPU at 6,000 records/s", Workload.STEADY_6K, "cpu_s_per_gb", "s/GB");
        add("p99 latency at 6,000 records/s", Workload.STEADY_6K, "p99_ms", "ms");
        if (comparison
                .median(KAFKA, Workload.LATENCY_FRACTIONS, LatencyCurve.HIGHEST_RATE)
                .isPresent()) {
            for (int i = 0; i < FRACTIONS.size(); i++) {
                String suffix = FractionsLoad.SUFFIXES.get(i);
                double rate = comparison
                        .median(KAFKA, Workload.LATENCY_FRACTIONS, Latency.RATE + suffix)
                        .orElse(0);
                String label = String.format(
                        Locale.ROOT,
                        "p99 at %s of Kafka's highest rate from a Java producer (%,.0f/s)",
                        FRACTIONS.get(i),
                        rate);
                add(label, Workload.LATENCY_FRACTIONS, "p99_ms" + suffix, "ms");
            }
        }
        add("Longest gap in acknowledgements after `kill -9`", Workload.FAILOVER, "gap_ms_max", "ms");
        add("Creating 10,000 partitions, until all answer", Workload.PARTITIONS_10K, "serving_s", "s");
        add("Creating 3,000 topics one by one", Workload.TOPICS_3K, "serving_s", "s");
        add("Broker memory with 1,000 idle partitions", Workload.IDLE_1000, "rss_mb_per_broker", "MiB");
        return rows;
    }

    private void add(String label, Workload workload, String key, String unit) {
        List<String> row = new ArrayList<>(List.of(label));
        for (SystemUnderTest system : List.of(FLOTILLA, KAFKA)) {
            OptionalDouble figure = comparison.median(system, workload, key);
            if (figure.isEmpty()) {
                return;
            }
            row.add(Numbers.text(figure.getAsDouble()) + " " + unit
                    + Caveats.of(comparison, system, workload.option(), key));
        }
        rows.add(row);
    }
}
