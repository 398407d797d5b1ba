package io.flotilla.bench.report;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.FractionsLoad;
import io.flotilla.bench.load.Latency;
import io.flotilla.bench.load.LatencyCurve;
import io.flotilla.bench.load.Metric;
import io.flotilla.bench.load.Workload;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The latency curves of a comparison, as a picture and as a table. */
@NullMarked
public final class LatencyReport {
    private static final List<Metric> QUANTILES = List.of(new Metric("p50_ms", "ms"), new Metric("p99_ms", "ms"));

    private final Comparison comparison;
    private final List<SystemUnderTest> systems;

    /** Reports on those of the systems that have a curve. */
    public LatencyReport(Comparison comparison, List<SystemUnderTest> systems) {
        this.comparison = comparison;
        this.systems = systems.stream()
                .filter(system -> !curve(comparison, system, "p50_ms").isEmpty())
                .toList();
    }

    /** Whether no system has a curve. */
    public boolean isEmpty() {
        return systems.isEmpty();
    }

    /** Draws each quantile against the offered load. */
    public String svg() {
        LineCharts charts =
                LineCharts.logarithmic("Produce latency of a warm client, acks=all", "offered records/s of 1 KB");
        for (Metric quantile : QUANTILES) {
            Map<String, SortedMap<Double, Double>> curves = new LinkedHashMap<>();
            systems.forEach(system -> curves.put(system.label(), curve(comparison, system, quantile.key())));
            charts.add(quantile.key().replace("_", ", "), curves);
        }
        return charts.svg();
    }

    /** Whether {@link #table} has rows: only {@code latency_curve} has a table of its own. */
    public boolean hasTable() {
        return systems.stream()
                .anyMatch(system -> !figures(comparison, system, "warm_up_s").isEmpty());
    }

    /** The highest rate of each system, and the quantiles at a quarter, half and all of the highest rate of Kafka or else the first system. */
    public Rows table() {
        List<Metric> metrics = new ArrayList<>(Workload.LATENCY_CURVE.metrics());
        SystemUnderTest reference = systems.contains(SystemUnderTest.KAFKA) ? SystemUnderTest.KAFKA : systems.get(0);
        OptionalInt highest = figures(comparison, reference, LatencyCurve.HIGHEST_RATE).stream()
                .mapToInt(Double::intValue)
                .min();
        highest.stream()
                .flatMap(rate -> IntStream.of(rate / 4, rate / 2, rate))
                .forEach(rate -> QUANTILES.forEach(
                        quantile -> metrics.add(quantile.withKey(LatencyCurve.key(quantile.key(), rate)))));
        return ComparisonTable.of(comparison, systems, Map.of(Workload.LATENCY_CURVE.option(), metrics));
    }

    private static SortedMap<Double, Double> curve(Comparison comparison, SystemUnderTest system, String figure) {
        SortedMap<Double, Double> curve = new TreeMap<>();
        for (int rate : LatencyCurve.RATES) {
            List<Double> rounds = figures(comparison, system, LatencyCurve.key(figure, rate));
            if (!rounds.isEmpty()) {
                curve.put((double) rate, Spread.of(rounds).median());
            }
        }
        return curve.isEmpty() ? fixedRates(comparison, system, figure) : curve;
    }

    private static SortedMap<Double, Double> fixedRates(Comparison comparison, SystemUnderTest system, String figure) {
        SortedMap<Double, Double> curve = new TreeMap<>();
        for (String suffix : FractionsLoad.SUFFIXES) {
            OptionalDouble rate = comparison.median(system, Workload.LATENCY_FRACTIONS, Latency.RATE + suffix);
            OptionalDouble ms = comparison.median(system, Workload.LATENCY_FRACTIONS, figure + suffix);
            if (rate.isPresent() && ms.isPresent()) {
                curve.put(rate.getAsDouble(), ms.getAsDouble());
            }
        }
        return curve;
    }

    private static List<Double> figures(Comparison comparison, SystemUnderTest system, String key) {
        return comparison.figures(system.option(), Workload.LATENCY_CURVE.option(), key);
    }
}
