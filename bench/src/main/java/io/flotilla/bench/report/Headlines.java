package io.flotilla.bench.report;

import static io.flotilla.bench.cluster.SystemUnderTest.FLOTILLA;
import static io.flotilla.bench.cluster.SystemUnderTest.KAFKA;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Workload;
import io.flotilla.bench.mixed.RepeatedSeed;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import org.jspecify.annotations.NullMarked;

/** The README's table: the rows of a comparison with Kafka that pass the rules of {@link Reliability}, and those about reads. */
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
            return "The last run measured none of the headline figures reliably on both Flotilla and Kafka.";
        }
        String kafka = ("Kafka " + comparison.settings().getOrDefault("kafka", "")).strip();
        return "Three brokers and the load share one machine (%s). Records have 1 KB. Flotilla syncs every record; %s by default does not. Each system ran alone, and was warmed up until it stopped improving. Figures are medians with their range.\n\n"
                        .formatted(comparison.machine().cpu(), kafka)
                + new Rows(List.of("", "Flotilla", "Kafka"), rows).markdown();
    }

    private List<List<String>> rows() {
        add("Highest rate from kcat" + diskRate(), Workload.HIGHEST_RATE, "mb_s", "MB/s");
        add("Transactions of 16 producers in the best minute", Workload.TRANSACTIONS_16, "best_commits_s", "commits/s");
        addIfMeasured("Replay by one consumer", Workload.REPLAY, "mb_s", "MB/s");
        addIfMeasured("Brokers' CPU for a replay", Workload.REPLAY, "cpu_s_per_gb", "s/GB");
        addIfMeasured("Replay by one consumer over TLS", Workload.REPLAY_TLS, "mb_s", "MB/s");
        addIfMeasured("Brokers' CPU for a replay over TLS", Workload.REPLAY_TLS, "cpu_s_per_gb", "s/GB");
        addIfMeasured(
                "Brokers' CPU for a TLS pipeline of 500 records/s to three groups",
                Workload.PIPELINE_TLS,
                "cpu_cores",
                "cores");
        addIfMeasured("Median end-to-end latency of that pipeline", Workload.PIPELINE_TLS, "p50_ms", "ms");
        add("p99 end-to-end latency of that pipeline", Workload.PIPELINE_TLS, "p99_ms", "ms");
        add("Brokers' CPU for 100 small clients", Workload.SERVICES_50, "cpu_s_per_gb", "s/GB");
        add("Brokers' CPU at 6,000 records/s", Workload.STEADY_6K, "cpu_s_per_gb", "s/GB");
        add("p99 latency at 6,000 records/s", Workload.STEADY_6K, "p99_ms", "ms");
        add("Memory per broker at 6,000 records/s", Workload.STEADY_6K, "rss_mb_per_broker", "MiB");
        add("Disk writes per replica at 6,000 records/s", Workload.STEADY_6K, "disk_bytes_per_byte", "bytes per byte");
        add("A quiet producer's longest wait beside bursts", Workload.QUIET_WAIT, RepeatedSeed.LONGEST_ACK, "ms");
        add("Start after `kill -9` with gigabytes in active segments", Workload.CRASH_START, "serving_s", "s");
        add("Longest gap in acknowledgements after `kill -9`", Workload.FAILOVER, "gap_ms_max", "ms");
        return rows;
    }

    private String diskRate() {
        OptionalDouble rate = comparison.median(FLOTILLA, Workload.HIGHEST_RATE, "control_disk_mb_s");
        return rate.isEmpty() ? "" : " (the disk alone syncs three copies at " + Numbers.text(rate.getAsDouble()) + ")";
    }

    private void add(String label, Workload workload, String key, String unit) {
        if (new Reliability(comparison, workload, key).holds()) {
            addIfMeasured(label, workload, key, unit);
        }
    }

    /** Adds even an unreliable figure, whose range and marks then warn the reader. */
    private void addIfMeasured(String label, Workload workload, String key, String unit) {
        if (comparison.median(FLOTILLA, workload, key).isPresent()
                && comparison.median(KAFKA, workload, key).isPresent()) {
            rows.add(List.of(label + ", " + unit, cell(FLOTILLA, workload, key), cell(KAFKA, workload, key)));
        }
    }

    private String cell(SystemUnderTest system, Workload workload, String key) {
        return Spread.of(comparison.figures(system.option(), workload.option(), key))
                        .text()
                + Caveats.of(comparison, system, workload.option(), key);
    }
}
