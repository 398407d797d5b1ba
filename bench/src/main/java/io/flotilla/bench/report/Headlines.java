package io.flotilla.bench.report;

import static io.flotilla.bench.cluster.SystemUnderTest.FLOTILLA;
import static io.flotilla.bench.cluster.SystemUnderTest.FLOTILLA_WRITE_CACHING;
import static io.flotilla.bench.cluster.SystemUnderTest.KAFKA;
import static io.flotilla.bench.cluster.SystemUnderTest.KAFKA_FSYNC;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Metric;
import io.flotilla.bench.load.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The README's tables. The first compares the defaults: Flotilla's {@link WorstResult}, and as many of the other headline figures as fit.
 * The second compares the systems at equal guarantees.
 */
@NullMarked
final class Headlines {
    /** Of both tables together. */
    private static final int MAX_ROWS = 12;

    private record Headline(String label, Workload workload, String key) {}

    private static final Headline SYNCHRONOUS = new Headline(
            "One synchronous producer with `acks=all`, records/s", Workload.SYNC_PRODUCER, "records_s@acks_all");
    private static final Headline STEADY =
            new Headline("p99 latency at 6,000 records/s, ms", Workload.STEADY_6K, "p99_ms");
    private static final Headline HIGHEST = new Headline("Highest rate from kcat, MB/s", Workload.HIGHEST_RATE, "mb_s");

    private static final List<SystemUnderTest> DEFAULTS = List.of(FLOTILLA, KAFKA);
    private static final List<SystemUnderTest> BY_GUARANTEE =
            List.of(FLOTILLA, KAFKA_FSYNC, FLOTILLA_WRITE_CACHING, KAFKA);

    private final Comparison comparison;

    /** The most important first. */
    private final List<Headline> headlines = new ArrayList<>();

    private Headlines(Comparison comparison) {
        this.comparison = comparison;
    }

    static String markdown(Comparison comparison) {
        return new Headlines(comparison).markdown();
    }

    private String markdown() {
        Optional<WorstResult> worst = WorstResult.of(comparison);
        if (worst.isEmpty()) {
            return "The last run measured no figure on both Flotilla and Kafka.";
        }
        List<List<String>> byGuarantee = Stream.of(SYNCHRONOUS, STEADY, HIGHEST)
                .filter(headline -> isMeasured(headline, BY_GUARANTEE))
                .map(headline -> row("", headline, BY_GUARANTEE))
                .toList();
        String kafka = ("Kafka " + comparison.settings().getOrDefault("kafka", "")).strip();
        String defaults = """
                Three brokers and the load share one machine (%s). Records have 1 KB. Each system ran alone, and was warmed up until it \
                stopped improving. Figures are medians with their range.

                **With the defaults**, Flotilla syncs every record before it acknowledges, and %s does not.

                """.formatted(comparison.machine().cpu(), kafka)
                + new Rows(List.of("", "Flotilla", "Kafka"), defaultRows(worst.get(), MAX_ROWS - byGuarantee.size()))
                        .markdown();
        if (byGuarantee.isEmpty()) {
            return defaults;
        }
        List<String> headings = List.of(
                "",
                "Synced: Flotilla",
                "Synced: Kafka with `flush.messages=1`",
                "In memory: Flotilla with `write.caching`",
                "In memory: Kafka");
        return defaults + """

                **At the same guarantee.** A synced record survives a power loss of all brokers. A record in memory survives crashes \
                and one broker's power loss, but can be lost if several brokers lose power together.

                """ + new Rows(headings, byGuarantee).markdown();
    }

    private List<List<String>> defaultRows(WorstResult worst, int maxRows) {
        collect();
        Workload workload = worst.workload();
        Metric metric = worst.metric();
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
                        headlines.stream().limit(maxRows - 1).map(headline -> row("", headline, DEFAULTS)),
                        Stream.of(row("**Flotilla's worst result.** ", last, DEFAULTS)))
                .toList();
    }

    private void collect() {
        add(new Headline("Highest rate from kcat" + diskRate() + ", MB/s", HIGHEST.workload(), HIGHEST.key()));
        addIfMeasured(SYNCHRONOUS);
        addIfMeasured(new Headline(
                "One synchronous producer with `acks=1`, records/s", Workload.SYNC_PRODUCER, "records_s@acks_1"));
        add(STEADY);
        addIfMeasured(new Headline(
                "p99 latency at 6,000 records/s while one modelled disk stalls for 100 ms of each second, ms",
                Workload.STALLING_DISK,
                "p99_ms"));
        add(new Headline(
                "Transactions of 16 producers in the best minute, commits/s",
                Workload.TRANSACTIONS_16,
                "best_commits_s"));
        addIfMeasured(new Headline(
                "Follower reads at 500 records/s, median end-to-end ms", Workload.FOLLOWER_READS, "p50_ms@busy"));
        add(new Headline("Longest gap in acknowledgements after `kill -9`, ms", Workload.FAILOVER, "gap_ms_max"));
        add(new Headline("Brokers' CPU at 6,000 records/s, s/GB", Workload.STEADY_6K, "cpu_s_per_gb"));
        add(new Headline("Memory per broker at 6,000 records/s, MiB", Workload.STEADY_6K, "rss_mb_per_broker"));
        addIfMeasured(new Headline(
                "Follower reads at 50 records/s, median end-to-end ms", Workload.FOLLOWER_READS, "p50_ms@quiet"));
        addIfMeasured(new Headline(
                "Disk writes per replica for 50 keyed producers, bytes per byte",
                Workload.KEYED_50,
                "disk_bytes_per_byte"));
        addIfMeasured(new Headline(
                "Brokers' CPU for a replay of small batches, s/GB", Workload.REPLAY_KEYED, "cpu_s_per_gb"));
        addIfMeasured(
                new Headline("Brokers' CPU for a fan-out to 100 groups, cores", Workload.FAN_OUT_100, "cpu_cores"));
        add(new Headline(
                "Disk writes per replica at 6,000 records/s, bytes per byte",
                Workload.STEADY_6K,
                "disk_bytes_per_byte"));
        addIfMeasured(new Headline("Brokers' CPU for a replay, s/GB", Workload.REPLAY, "cpu_s_per_gb"));
        addIfMeasured(new Headline(
                "Brokers' CPU for a TLS pipeline of 500 records/s to three groups, cores",
                Workload.PIPELINE_TLS,
                "cpu_cores"));
    }

    private String diskRate() {
        OptionalDouble rate = comparison.median(FLOTILLA, Workload.HIGHEST_RATE, "control_disk_mb_s");
        return rate.isEmpty() ? "" : " (the disk alone syncs three copies at " + Numbers.text(rate.getAsDouble()) + ")";
    }

    private void add(Headline headline) {
        if (new Reliability(comparison, headline.workload(), headline.key()).holds()) {
            addIfMeasured(headline);
        }
    }

    /** Adds even an unreliable figure, whose range and marks then warn the reader. */
    private void addIfMeasured(Headline headline) {
        if (isMeasured(headline, DEFAULTS)) {
            headlines.add(headline);
        }
    }

    private boolean isMeasured(Headline headline, List<SystemUnderTest> systems) {
        return systems.stream()
                .allMatch(system -> comparison
                        .median(system, headline.workload(), headline.key())
                        .isPresent());
    }

    private List<String> row(String prefix, Headline headline, List<SystemUnderTest> systems) {
        return Stream.concat(
                        Stream.of(prefix + headline.label()),
                        systems.stream().map(system -> cell(system, headline.workload(), headline.key())))
                .toList();
    }

    private String cell(SystemUnderTest system, Workload workload, String key) {
        return Spread.of(comparison.figures(system.option(), workload.option(), key))
                        .text()
                + Caveats.of(comparison, system, workload.option(), key);
    }
}
