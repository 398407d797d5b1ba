package io.flotilla.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.report.Comparison.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes reports into copies of the project's README, sizing guide and benchmarks page. */
class ComparisonReportTest {
    private static final Machine MACHINE =
            new Machine("CPU, 2 cores", 1024, "ext4", "Linux", "Java", 0, "today", "abc");

    private Path readme = Path.of("");
    private Path guide = Path.of("");
    private Path page = Path.of("");

    @BeforeEach
    void copyDocs(@TempDir Path home) throws IOException {
        readme = Files.copy(Path.of("../README.md"), home.resolve("README.md"));
        Path operate = Files.createDirectories(home.resolve("docs/operate"));
        guide = Files.copy(Path.of("../docs/operate/sizing.md"), operate.resolve("sizing.md"));
        Path internals = Files.createDirectories(home.resolve("docs/internals"));
        page = Files.copy(Path.of("../docs/internals/benchmarks.md"), internals.resolve("benchmarks.md"));
    }

    private static Run run(String system, String workload, Map<String, Double> figures) {
        return new Run(1, system, Map.of(workload, figures), Map.of());
    }

    private static Run steady(String system, double p99, double compiling, double seconds) {
        return run(
                system,
                "steady_6k",
                Map.of(
                        "records_s",
                        6_000.0,
                        "p50_ms",
                        2.0,
                        "p99_ms",
                        p99,
                        "cpu_s_per_gb",
                        p99 * 10,
                        "compiling_pct",
                        compiling,
                        "measured_s",
                        seconds));
    }

    /** Goes through a file, as {@code --from} does. */
    private void write(String part, Run... runs) throws IOException {
        Path saved = readme.resolveSibling("saved.json");
        Map<String, String> settings =
                Map.of("systems", "flotilla,kafka", "kafka", "9.9.9", "finished", "false", "minutes", "7");
        new Comparison(MACHINE, "bin/flotilla bench", settings, List.of(runs)).write(saved);
        new ComparisonReport(Comparison.read(saved)).write(page, part);
    }

    @Test
    void mediansWithTheirRangeReplaceTheReadmesTable() throws IOException {
        write(
                "comparison",
                steady("kafka", 10, 5, 20),
                steady("kafka", 10, 5, 20),
                steady("kafka", 10, 5, 20),
                steady("flotilla", 3, 1, 30),
                steady("flotilla", 4, 1, 30),
                steady("flotilla", 2, 1, 30));

        assertThat(page)
                .content()
                .contains("| steady_6k | p99_ms | ms | 3 (2 to 4) | 10 | 0.30x |", "## Known weaknesses");
        assertThat(readme)
                .content()
                .contains("| p99 latency at 6,000 records/s, ms | 3 (2 to 4) | 10 |", "Kafka 9.9.9", "## Limits")
                .doesNotContain("Highest rate from kcat");
    }

    @Test
    void theReadmeShowsReadsWhoeverWinsAndWithTheirMarks() throws IOException {
        write(
                "comparison",
                run("flotilla", "replay", Map.of("cpu_s_per_gb", 2.0, "settled", 0.0)),
                run("kafka", "replay", Map.of("cpu_s_per_gb", 1.0, "settled", 1.0)),
                run("flotilla", "pipeline_tls", Map.of("cpu_cores", 1.0, "settled", 1.0)),
                run("kafka", "pipeline_tls", Map.of("cpu_cores", 2.0, "settled", 1.0, "timely_share", 0.5)),
                run("flotilla", "replay_keyed", Map.of("cpu_s_per_gb", 3.0, "settled", 1.0)));

        assertThat(readme)
                .content()
                .contains("a replay, s/GB | 2 [unsettled] | 1 |", "three groups, cores | 1 | 2 [behind] |")
                .doesNotContain("a replay of small batches");
    }

    @Test
    void theReadmeShowsTheBestRateOfTransactions() throws IOException {
        Run ours =
                run("flotilla", "transactions_16", Map.of("commits_s", 519.0, "best_commits_s", 530.0, "settled", 1.0));
        Run theirs =
                run("kafka", "transactions_16", Map.of("commits_s", 134.0, "best_commits_s", 167.0, "settled", 1.0));
        write("comparison", ours, ours, ours, theirs, theirs, theirs);

        assertThat(readme).content().contains("best minute, commits/s | 530 | 167 |");
    }

    @Test
    void theControlShowsTheWorstRound() throws IOException {
        write("comparison", stalled(4), stalled(250));

        assertThat(page).content().contains("| failover | 1 | 250 | 2 | 3 |");
    }

    private static Run stalled(double diskMs) {
        return run(
                "kafka",
                "failover",
                Map.of(
                        "control_cpu_stall_ms",
                        1.0,
                        "control_disk_stall_ms",
                        diskMs,
                        "control_stolen_pct",
                        2.0,
                        "control_checksum_us",
                        3.0));
    }

    @Test
    void ratesThatWereSavedInMibAreConvertedOnce() throws IOException {
        write("comparison", run("kafka", "highest_rate", Map.of("mb_s", 1.0)));

        Comparison again = Comparison.read(page.resolveSibling("benchmarks/comparison.json"));
        assertThat(again.figures("kafka", "highest_rate", "mb_s")).containsExactly(1.048576);
    }

    @Test
    void unsettledAndShortFiguresAreMarked() throws IOException {
        write("comparison", steady("kafka", 10, 5.1, 60), steady("flotilla", 3, 1, 30));

        assertThat(page).content().contains("| 3 [under a minute] | 10 [unsettled] |", "| 30 | 100 [unsettled] |");
        assertThat(readme).content().doesNotContain("at 6,000 records/s");
    }

    @Test
    void aSystemThatFellBehindIsMarked() throws IOException {
        write(
                "comparison",
                run(
                        "kafka",
                        "services_50",
                        Map.of("p50_ms", 900.0, "timely_share", 0.6, "compiling_pct", 1.0, "measured_s", 60.0)));

        assertThat(page).content().contains("| 900 [behind] |");
    }

    @Test
    void eachFractionOfKafkasRateHasItsOwnRowAndCheck() throws IOException {
        Map<String, Double> figures = Map.of(
                "highest_rate",
                24_000.0,
                "records_s@half",
                12_000.0,
                "p50_ms@half",
                2.0,
                "p99_ms@half",
                8.0,
                "compiling_pct@half",
                1.0,
                "measured_s@half",
                60.0,
                "records_s@all",
                24_000.0,
                "p99_ms@all",
                9.0,
                "compiling_pct@all",
                9.0,
                "measured_s@all",
                60.0);
        write("comparison", run("kafka", "latency_fractions", figures), run("flotilla", "latency_fractions", figures));

        assertThat(page.resolveSibling("benchmarks/comparison.svg")).content().contains("12,000: 2");
        assertThat(page).content().contains("| p99_ms@all | ms | 9 [unsettled] | 9 [unsettled] |");
        assertThat(page).content().contains("| p99_ms@half | ms | 8 | 8 | 1.00x |");
    }

    @Test
    void anInterruptedRunReportsWhatItHasAndWhyTheRestFailed() throws IOException {
        write(
                "comparison",
                run("flotilla", "partitions_10k", Map.of("serving_s", 8.0)),
                run("flotilla-other", "partitions_10k", Map.of("serving_s", 20.0)),
                new Run(1, "kafka", Map.of(), Map.of("partitions_10k", "no leaders")));

        assertThat(page)
                .content()
                .contains("was interrupted after 7 minutes", "Failed: kafka partitions_10k: no leaders")
                .contains("| serving_s | s | 8 | - | 20 | - | 0.40x |");
        assertThat(guide).content().contains("lacks `cpu_s_per_gb` of `replay`");
    }

    @ParameterizedTest
    @ValueSource(strings = {"replay", "consume_1k"})
    void theSizingModelFollowsFromTheRows(String reads) throws IOException {
        write(
                "comparison",
                run("flotilla", "highest_rate", Map.of("cpu_s_per_gb", 10.0, "disk_bytes_per_byte", 1.25)),
                run("flotilla", "steady_6k", Map.of("cpu_s_per_gb", 94.0, "disk_bytes_per_byte", 1.61)),
                run("flotilla", reads, Map.of("cpu_s_per_gb", 1.0)));

        assertThat(guide)
                .content()
                .contains("| Default batches | 1.61 | 62 MB/s | 188 MB/s | 50 MB/s |")
                .contains("| Large batches | 1.25 | 80 MB/s | 188 MB/s | 400 MB/s |")
                .contains("| 3 | 2.1 | 70 MB/s | 240 MB/s |", "| 9 | 2.6 | 173 MB/s | 720 MB/s |");
    }

    @Test
    void anotherPartLeavesTheReadmeAndTheMainResults() throws IOException {
        String before = Files.readString(page);

        write("trial", steady("kafka", 10, 1, 60), steady("flotilla", 3, 1, 60));

        assertThat(readme).hasSameTextualContentAs(Path.of("../README.md"));
        assertThat(page).content().startsWith(before).contains("<!-- begin trial -->");
    }
}
