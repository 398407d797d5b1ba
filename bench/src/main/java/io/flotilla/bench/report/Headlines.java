package io.flotilla.bench.report;

import static io.flotilla.bench.cluster.SystemUnderTest.FLOTILLA;
import static io.flotilla.bench.cluster.SystemUnderTest.KAFKA;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Workload;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The README's table: the rows of a comparison that both Flotilla and Kafka have. */
@NullMarked
final class Headlines {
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
        String rounds = comparison.settings().getOrDefault("rounds", "1");
        String method = rounds.equals("1")
                ? "from one round"
                : "medians of " + rounds + " alternating rounds, with their range";
        return "Three brokers and the load share one machine (%s). Records have 1 KB. Flotilla syncs every record; %s by default does not. Figures are %s.\n\n"
                        .formatted(comparison.machine().cpu(), kafka, method)
                + new Rows(List.of("", "Flotilla", "Kafka"), rows).markdown();
    }

    private List<List<String>> rows() {
        add("Highest rate from kcat", Workload.HIGHEST_RATE, "mb_s", "MB/s");
        add("p99 latency at 6,000 records/s", Workload.STEADY_6K, "p99_ms", "ms");
        add("Brokers' CPU at that rate", Workload.STEADY_6K, "cpu_s_per_gb", "s/GB");
        add("Memory per broker at that rate", Workload.STEADY_6K, "rss_mb_per_broker", "MiB");
        add("Disk writes per replica at that rate", Workload.STEADY_6K, "disk_bytes_per_byte", "bytes per byte");
        add("Longest gap in acknowledgements after `kill -9`", Workload.FAILOVER, "gap_ms_max", "ms");
        return rows;
    }

    private void add(String label, Workload workload, String key, String unit) {
        List<String> row = new ArrayList<>(List.of(label + ", " + unit));
        for (SystemUnderTest system : List.of(FLOTILLA, KAFKA)) {
            List<Double> figures = comparison.figures(system.option(), workload.option(), key);
            if (figures.isEmpty()) {
                return;
            }
            row.add(Spread.of(figures).text() + Caveats.of(comparison, system, workload.option(), key));
        }
        rows.add(row);
    }
}
