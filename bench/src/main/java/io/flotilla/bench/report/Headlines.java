package io.flotilla.bench.report;

import static io.flotilla.bench.cluster.SystemUnderTest.FLOTILLA;
import static io.flotilla.bench.cluster.SystemUnderTest.KAFKA;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Metric;
import io.flotilla.bench.load.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The README's table: Flotilla's {@link WorstResult}, and as many of the other headline figures as fit. */
@NullMarked
final class Headlines {
    private static final int MAX_ROWS = 12;

    private record Headline(String label, Workload workload, String key) {}

    private final Comparison comparison;

    /** The most important first. */
    private final List<Headline> headlines = new ArrayList<>();

    private Headlines(Comparison comparison) {
        this.comparison = comparison;
    }

    static String markdown(Comparison comparison) {
        List<List<String>> rows = new Headlines(comparison).rows();
        if (rows.isEmpty()) {
            return "The last run measured no figure on both Flotilla and Kafka.";
        }
        String kafka = ("Kafka " + comparison.settings().getOrDefault("kafka", "")).strip();
        return "Three brokers and the load share one machine (%s). Records have 1 KB. Flotilla syncs every record; %s by default does not. Each system ran alone, and was warmed up until it stopped improving. Figures are medians with their range.\n\n"
                        .formatted(comparison.machine().cpu(), kafka)
                + new Rows(List.of("", "Flotilla", "Kafka"), rows).markdown();
    }

    private List<List<String>> rows() {
        Optional<WorstResult> worst = WorstResult.of(comparison);
        if (worst.isEmpty()) {
            return List.of();
        }
        collect();
        Workload workload = worst.get().workload();
        Metric metric = worst.get().metric();
        Headline last = headlines.stream()
                .filter(headline ->
                        headline.workload() == workload && headline.key().equals(metric.key()))
                .findFirst()
                .orElse(new Headline(
                        "`%s` of `%s`, %s".formatted(metric.key(), workload.option(), metric.unit()),
                        workload,
                        metric.key()));
        headlines.remove(last);
        return Stream.concat(
                        headlines.stream().limit(MAX_ROWS - 1).map(headline -> row("", headline)),
                        Stream.of(row("**Flotilla's worst result.** ", last)))
                .toList();
    }

    private void collect() {
        add("Highest rate from kcat" + diskRate() + ", MB/s", Workload.HIGHEST_RATE, "mb_s");
        add("Transactions of 16 producers in the best minute, commits/s", Workload.TRANSACTIONS_16, "best_commits_s");
        addIfMeasured(
                "One synchronous producer with `acks=all`, records/s", Workload.SYNC_PRODUCER, "records_s@acks_all");
        addIfMeasured("One synchronous producer with `acks=1`, records/s", Workload.SYNC_PRODUCER, "records_s@acks_1");
        addIfMeasured("Follower reads at 500 records/s, median end-to-end ms", Workload.FOLLOWER_READS, "p50_ms@busy");
        addIfMeasured("Follower reads at 50 records/s, median end-to-end ms", Workload.FOLLOWER_READS, "p50_ms@quiet");
        addIfMeasured(
                "Disk writes per replica for 50 keyed producers, bytes per byte",
                Workload.KEYED_50,
                "disk_bytes_per_byte");
        addIfMeasured("Brokers' CPU for a replay of small batches, s/GB", Workload.REPLAY_KEYED, "cpu_s_per_gb");
        addIfMeasured("Brokers' CPU for a fan-out to 100 groups, cores", Workload.FAN_OUT_100, "cpu_cores");
        add("Longest gap in acknowledgements after `kill -9`, ms", Workload.FAILOVER, "gap_ms_max");
        add("Brokers' CPU at 6,000 records/s, s/GB", Workload.STEADY_6K, "cpu_s_per_gb");
        add("p99 latency at 6,000 records/s, ms", Workload.STEADY_6K, "p99_ms");
        add("Memory per broker at 6,000 records/s, MiB", Workload.STEADY_6K, "rss_mb_per_broker");
        add("Disk writes per replica at 6,000 records/s, bytes per byte", Workload.STEADY_6K, "disk_bytes_per_byte");
        addIfMeasured("Brokers' CPU for a replay, s/GB", Workload.REPLAY, "cpu_s_per_gb");
        addIfMeasured(
                "Brokers' CPU for a TLS pipeline of 500 records/s to three groups, cores",
                Workload.PIPELINE_TLS,
                "cpu_cores");
    }

    private String diskRate() {
        OptionalDouble rate = comparison.median(FLOTILLA, Workload.HIGHEST_RATE, "control_disk_mb_s");
        return rate.isEmpty() ? "" : " (the disk alone syncs three copies at " + Numbers.text(rate.getAsDouble()) + ")";
    }

    private void add(String label, Workload workload, String key) {
        if (new Reliability(comparison, workload, key).holds()) {
            addIfMeasured(label, workload, key);
        }
    }

    /** Adds even an unreliable figure, whose range and marks then warn the reader. */
    private void addIfMeasured(String label, Workload workload, String key) {
        if (comparison.median(FLOTILLA, workload, key).isPresent()
                && comparison.median(KAFKA, workload, key).isPresent()) {
            headlines.add(new Headline(label, workload, key));
        }
    }

    private List<String> row(String prefix, Headline headline) {
        return List.of(
                prefix + headline.label(),
                cell(FLOTILLA, headline.workload(), headline.key()),
                cell(KAFKA, headline.workload(), headline.key()));
    }

    private String cell(SystemUnderTest system, Workload workload, String key) {
        return Spread.of(comparison.figures(system.option(), workload.option(), key))
                        .text()
                + Caveats.of(comparison, system, workload.option(), key);
    }
}
