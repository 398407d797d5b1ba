package io.flotilla.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Metric;
import io.flotilla.bench.load.Workload;
import io.flotilla.bench.report.Comparison.Run;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ComparisonTableTest {
    private static final Metric P99 = new Metric("p99_ms", "ms");

    private static Run run(int round, SystemUnderTest system, double mb, double cpu) {
        Map<String, Double> figures = Map.of("mb_s", mb, "cpu_s_per_gb", cpu, "compiling_pct", 1.0, "measured_s", 20.0);
        return new Run(round, system.option(), Map.of("produce_1k", figures), Map.of());
    }

    @Test
    void eachFigureHasAMedianPerSystemAndARatioPerPair() {
        List<Run> runs = List.of(
                run(1, SystemUnderTest.FLOTILLA, 80, 10),
                run(1, SystemUnderTest.KAFKA, 40, 20),
                run(2, SystemUnderTest.KAFKA, 44, 20),
                run(2, SystemUnderTest.FLOTILLA, 90, 10));
        Comparison comparison = new Comparison(null, "", Map.of(), runs);

        Rows rows = ComparisonTable.of(
                comparison, List.of(SystemUnderTest.FLOTILLA, SystemUnderTest.KAFKA), List.of(Workload.PRODUCE_1K));

        assertThat(rows.headings())
                .containsExactly("workload", "figure", "unit", "flotilla", "kafka", "flotilla / kafka");
        assertThat(rows.rows())
                .contains(
                        List.of("produce_1k", "mb_s", "MB/s", "85 (80 to 90)", "42 (40 to 44)", "2.02x"),
                        List.of("produce_1k", "cpu_s_per_gb", "s/GB", "10", "20", "0.50x"));
    }

    @Test
    void aRateHasNoRatioUntilKafkaHasSettled() {
        assertThat(commitsRow(0)).endsWith("600", "200 [unsettled]", "-");
        assertThat(commitsRow(1)).endsWith("600", "200", "3.00x");
    }

    private static List<String> commitsRow(double kafkaSettled) {
        List<Run> runs = List.of(commits("flotilla", 600, 1), commits("kafka", 200, kafkaSettled));
        List<SystemUnderTest> systems = List.of(SystemUnderTest.FLOTILLA, SystemUnderTest.KAFKA);
        return ComparisonTable.of(new Comparison(null, "", Map.of(), runs), systems, List.of(Workload.TRANSACTIONS_16))
                .rows()
                .get(0);
    }

    private static Run commits(String system, double rate, double settled) {
        return new Run(1, system, Map.of("transactions_16", Map.of("commits_s", rate, "settled", settled)), Map.of());
    }

    @Test
    void anotherFlotillaIsARival() {
        List<Run> runs =
                List.of(run(1, SystemUnderTest.FLOTILLA, 90, 10), run(1, SystemUnderTest.FLOTILLA_OTHER, 60, 20));
        List<SystemUnderTest> systems = List.of(SystemUnderTest.FLOTILLA, SystemUnderTest.FLOTILLA_OTHER);

        Rows rows = ComparisonTable.of(new Comparison(null, "", Map.of(), runs), systems, List.of(Workload.PRODUCE_1K));

        assertThat(rows.headings()).endsWith("flotilla / flotilla-other");
        assertThat(rows.rows()).contains(List.of("produce_1k", "mb_s", "MB/s", "90", "60", "1.50x"));
    }

    @Test
    void latenciesAreComparedAtFractionsOfKafkasHighestRate() {
        Map<String, Double> flotilla =
                Map.of("highest_rate", 64_000.0, "p50_ms@4000", 2.0, "p99_ms@4000", 5.0, "p99_ms@16000", 20.0);
        Map<String, Double> kafka =
                Map.of("highest_rate", 16_000.0, "p50_ms@4000", 4.0, "p99_ms@4000", 50.0, "p99_ms@16000", 40.0);
        List<Run> runs = List.of(
                new Run(1, "flotilla", Map.of("latency_curve", flotilla), Map.of()),
                new Run(1, "kafka", Map.of("latency_curve", kafka), Map.of()));
        List<SystemUnderTest> systems =
                List.of(SystemUnderTest.FLOTILLA, SystemUnderTest.KAFKA, SystemUnderTest.BARE_DURABLE);

        Rows rows = new LatencyReport(new Comparison(null, "", Map.of(), runs), systems).table();

        assertThat(rows.rows())
                .contains(
                        List.of("latency_curve", "p99_ms@4000", "ms", "5 [unchecked]", "50 [unchecked]", "-"),
                        List.of("latency_curve", "p99_ms@16000", "ms", "20 [unchecked]", "40 [unchecked]", "-"));
    }

    @Test
    void whatWasNotMeasuredIsADash() {
        Comparison nothing = new Comparison(null, "", Map.of(), List.of());

        Rows rows = ComparisonTable.of(
                nothing, List.of(SystemUnderTest.FLOTILLA, SystemUnderTest.KAFKA), List.of(Workload.PRODUCE_1K));

        assertThat(rows.rows()).allSatisfy(row -> assertThat(row.subList(3, 6)).containsOnly("-"));
    }

    @Test
    void nothingIsDividedByNothing() {
        assertThat(ComparisonTable.ratio(List.of(1.0), List.of(0.0), P99)).isEqualTo("-");
        assertThat(ComparisonTable.ratio(List.of(), List.of(1.0), P99)).isEqualTo("-");
    }

    @Test
    void recordsThatWereCountedHaveNoRatio() {
        Metric counted = new Metric("acked", Metric.RECORDS);
        assertThat(ComparisonTable.ratio(List.of(5.0), List.of(5.0), counted)).isEqualTo("-");
    }
}
