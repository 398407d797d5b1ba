package io.flotilla.bench.report;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Metric;
import io.flotilla.bench.load.Workload;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The table of a comparison: for each metric the median and range of each system, then the ratio of the medians of each Flotilla
 * system to each of its rivals. A ratio to Kafka needs both systems to have settled.
 */
public final class ComparisonTable {
    private final Comparison comparison;
    private final List<SystemUnderTest> systems;
    private final List<SystemUnderTest> flotillas;
    private final List<SystemUnderTest> rivals;

    private ComparisonTable(Comparison comparison, List<SystemUnderTest> systems) {
        this.comparison = comparison;
        this.systems = systems;
        this.flotillas = systems.stream().filter(system -> !system.isRival()).toList();
        this.rivals = systems.stream().filter(SystemUnderTest::isRival).toList();
    }

    /** @param systems in the order of their columns */
    public static Rows of(Comparison comparison, List<SystemUnderTest> systems, List<Workload> workloads) {
        Map<String, List<Metric>> metrics = new LinkedHashMap<>();
        workloads.forEach(workload -> metrics.put(workload.option(), workload.metrics()));
        return of(comparison, systems, metrics);
    }

    /** @param metrics the rows, by the name of their workload */
    static Rows of(Comparison comparison, List<SystemUnderTest> systems, Map<String, List<Metric>> metrics) {
        ComparisonTable table = new ComparisonTable(comparison, systems);
        List<List<String>> rows = new ArrayList<>();
        metrics.forEach((workload, own) -> own.forEach(metric -> rows.add(table.row(workload, metric))));
        return new Rows(table.headings(), rows);
    }

    private List<String> headings() {
        List<String> headings = new ArrayList<>(List.of("workload", "figure", "unit"));
        systems.forEach(system -> headings.add(system.option()));
        for (SystemUnderTest flotilla : flotillas) {
            rivalsOf(flotilla).forEach(rival -> headings.add(flotilla.option() + " / " + rival.option()));
        }
        return headings;
    }

    /** A Flotilla that does not sync has nothing in common with a Kafka that does. */
    private List<SystemUnderTest> rivalsOf(SystemUnderTest flotilla) {
        return rivals.stream()
                .filter(rival ->
                        flotilla != SystemUnderTest.FLOTILLA_WRITE_CACHING || rival != SystemUnderTest.KAFKA_FSYNC)
                .toList();
    }

    private List<String> row(String workload, Metric metric) {
        List<String> row = new ArrayList<>(List.of(workload, metric.key(), metric.unit()));
        for (SystemUnderTest system : systems) {
            List<Double> figures = comparison.figures(system.option(), workload, metric.key());
            String caveat = Caveats.of(comparison, system, workload, metric.key());
            row.add(figures.isEmpty() ? "-" : Spread.of(figures).text() + caveat);
        }
        for (SystemUnderTest flotilla : flotillas) {
            for (SystemUnderTest rival : rivalsOf(flotilla)) {
                boolean fair = !rival.isKafka()
                        || Stream.of(flotilla, rival)
                                .allMatch(system -> Caveats.settled(comparison, system, workload, metric.key())
                                        .orElse(false));
                row.add(
                        !fair
                                ? "-"
                                : ratio(
                                        comparison.figures(flotilla.option(), workload, metric.key()),
                                        comparison.figures(rival.option(), workload, metric.key()),
                                        metric));
            }
        }
        return row;
    }

    /** "2.31x"; "-" where a side is missing, the divisor is 0, or records were counted. */
    static String ratio(List<Double> ours, List<Double> theirs, Metric metric) {
        boolean counted = metric.unit().equals(Metric.RECORDS);
        if (counted || ours.isEmpty() || theirs.isEmpty() || Spread.of(theirs).median() == 0) {
            return "-";
        }
        double ratio = Spread.of(ours).median() / Spread.of(theirs).median();
        return String.format(Locale.ROOT, "%.2fx", ratio);
    }
}
