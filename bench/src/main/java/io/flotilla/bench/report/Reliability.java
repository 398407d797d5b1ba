package io.flotilla.bench.report;

import static io.flotilla.bench.cluster.SystemUnderTest.FLOTILLA;
import static io.flotilla.bench.cluster.SystemUnderTest.KAFKA;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Control;
import io.flotilla.bench.load.Workload;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Decides whether a figure of Flotilla and Kafka can stand without its caveats. The rules do not ask which system is ahead. */
@NullMarked
record Reliability(Comparison comparison, Workload workload, String key) {
    private static final int MIN_ROUNDS = 3;
    private static final double MAX_DEVIATION = 0.25;

    /** A stall of 1 % of a round would set its p99. This is half of that. */
    private static final double MAX_STALL_MS = 100;

    boolean holds() {
        if (!isSound(FLOTILLA) || !isSound(KAFKA)) {
            return false;
        }
        Spread ours = Spread.of(rounds(FLOTILLA, key));
        Spread theirs = Spread.of(rounds(KAFKA, key));
        boolean farApart = 2 * ours.max() < theirs.min() || 2 * theirs.max() < ours.min();
        return farApart || (isNarrow(ours) && isNarrow(theirs));
    }

    private boolean isSound(SystemUnderTest system) {
        return rounds(system, key).size() >= MIN_ROUNDS
                && !Caveats.fellBehind(comparison, system, workload.option(), "")
                && Caveats.of(comparison, system, workload.option(), key).isEmpty()
                && !(key.contains("p99") && stalled(system));
    }

    private boolean stalled(SystemUnderTest system) {
        return Stream.of(Control.CPU_STALL, Control.DISK_STALL)
                .flatMap(metric -> rounds(system, metric.key()).stream())
                .anyMatch(ms -> ms > MAX_STALL_MS);
    }

    private static boolean isNarrow(Spread spread) {
        return Math.max(spread.max() - spread.median(), spread.median() - spread.min())
                <= MAX_DEVIATION * spread.median();
    }

    private List<Double> rounds(SystemUnderTest system, String figure) {
        return comparison.figures(system.option(), workload.option(), figure);
    }
}
