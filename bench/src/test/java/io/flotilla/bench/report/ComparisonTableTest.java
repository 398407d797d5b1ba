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
    private static final Metric MORE = new Metric("mb_s", "MB/s", true, 2, 3);
    private static final Metric LESS = new Metric("p99_ms", "ms", false, 0.5, 0.25);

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
    void anotherFlotillaIsARivalWithoutTargets() {
        List<Run> runs =
                List.of(run(1, SystemUnderTest.FLOTILLA, 90, 10), run(1, SystemUnderTest.FLOTILLA_OTHER, 60, 20));
        List<SystemUnderTest> systems = List.of(SystemUnderTest.FLOTILLA, SystemUnderTest.FLOTILLA_OTHER);

        Rows rows = ComparisonTable.of(new Comparison(null, "", Map.of(), runs), systems, List.of(Workload.PRODUCE_1K));

        assertThat(rows.headings()).endsWith("flotilla / flotilla-other");
        assertThat(rows.rows()).contains(List.of("produce_1k", "mb_s", "MB/s", "90", "60", "1.50x"));
    }

    @Test
    void theFloorAndAbsoluteTargetsGetVerdicts() {
        Map<String, Double> many = Map.of("led_s", 7.0, "restart_s", 14.0);
        List<Run> runs = List.of(
                run(1, SystemUnderTest.FLOTILLA, 90, 7),
                run(1, SystemUnderTest.BARE_DURABLE, 90, 5),
                new Run(1, "flotilla", Map.of("partitions_10k", many), Map.of()));

        Rows rows = ComparisonTable.of(
                new Comparison(null, "", Map.of(), runs),
                List.of(SystemUnderTest.FLOTILLA, SystemUnderTest.BARE_DURABLE),
                List.of(Workload.PRODUCE_1K, Workload.PARTITIONS_10K));

        assertThat(rows.rows())
                .contains(
                        List.of("produce_1k", "cpu_s_per_gb", "s/GB", "7", "5", "1.40x (target <= 1.50x: met)"),
                        List.of("partitions_10k", "led_s", "s", "7 (target <= 10.5: met)", "-", "-"),
                        List.of("partitions_10k", "restart_s", "s", "14 (target <= 13: missed)", "-", "-"));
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
                        List.of(
                                "latency_curve",
                                "p99_ms@4000",
                                "ms",
                                "5 [unchecked]",
                                "50 [unchecked]",
                                "0.10x (target <= 0.33x: met)"),
                        List.of(
                                "latency_curve",
                                "p99_ms@16000",
                                "ms",
                                "20 [unchecked]",
                                "40 [unchecked]",
                                "0.50x (target <= 0.33x: missed)"));
    }

    @Test
    void whatWasNotMeasuredIsADash() {
        Comparison nothing = new Comparison(null, "", Map.of(), List.of());

        Rows rows = ComparisonTable.of(
                nothing, List.of(SystemUnderTest.FLOTILLA, SystemUnderTest.KAFKA), List.of(Workload.PRODUCE_1K));

        assertThat(rows.rows()).allSatisfy(row -> assertThat(row.subList(3, 6)).containsOnly("-"));
    }

    @Test
    void targetsAreLowerOrUpperBounds() {
        assertThat(ratio(List.of(30.0), List.of(10.0), MORE)).isEqualTo("3.00x (target >= 2x: met)");
        assertThat(ratio(List.of(10.0), List.of(10.0), MORE)).isEqualTo("1.00x (target >= 2x: missed)");
        assertThat(ratio(List.of(4.0), List.of(10.0), LESS)).isEqualTo("0.40x (target <= 0.50x: met)");
        assertThat(ratio(List.of(6.0), List.of(10.0), LESS)).isEqualTo("0.60x (target <= 0.50x: missed)");
    }

    @Test
    void nothingIsDividedByNothing() {
        assertThat(ratio(List.of(1.0), List.of(0.0), LESS)).isEqualTo("-");
        assertThat(ratio(List.of(), List.of(1.0), LESS)).isEqualTo("-");
    }

    @Test
    void recordsThatWereCountedHaveNoRatio() {
        Metric counted = new Metric("acked", Metric.RECORDS, true, Double.NaN, Double.NaN);
        assertThat(ratio(List.of(5.0), List.of(5.0), counted)).isEqualTo("-");
    }

    private static String ratio(List<Double> ours, List<Double> theirs, Metric metric) {
        return ComparisonTable.ratio(ours, theirs, metric, metric.targetVsKafka());
    }
}
