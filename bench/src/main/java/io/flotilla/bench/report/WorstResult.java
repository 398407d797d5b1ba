package io.flotilla.bench.report;

import static io.flotilla.bench.cluster.SystemUnderTest.FLOTILLA;
import static io.flotilla.bench.cluster.SystemUnderTest.KAFKA;

import io.flotilla.bench.load.Metric;
import io.flotilla.bench.load.Workload;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The figure in which Flotilla's median compares worst with Kafka's, reliable or not.
 *
 * @param factor how many times worse Flotilla is; below 1 if it is better
 */
@NullMarked
record WorstResult(Workload workload, Metric metric, double factor) {
    /** Empty if the systems have no figure in common. */
    static Optional<WorstResult> of(Comparison comparison) {
        return Stream.of(Workload.values())
                .flatMap(workload -> workload.metrics().stream()
                        .filter(WorstResult::isResult)
                        .flatMap(metric -> compare(comparison, workload, metric).stream()))
                .max(Comparator.comparingDouble(WorstResult::factor));
    }

    /** Controls and percentages describe the conditions of a measurement. */
    private static boolean isResult(Metric metric) {
        return !metric.key().startsWith("control_") && !metric.unit().startsWith("%");
    }

    private static Optional<WorstResult> compare(Comparison comparison, Workload workload, Metric metric) {
        OptionalDouble ours = comparison.median(FLOTILLA, workload, metric.key());
        OptionalDouble theirs = comparison.median(KAFKA, workload, metric.key());
        if (ours.isEmpty() || theirs.isEmpty()) {
            return Optional.empty();
        }
        double ratio = ours.getAsDouble() / theirs.getAsDouble();
        boolean isRate = metric.unit().endsWith("/s");
        // Both are 0 if neither system lost a record.
        return Double.isNaN(ratio)
                ? Optional.empty()
                : Optional.of(new WorstResult(workload, metric, isRate ? 1 / ratio : ratio));
    }
}
