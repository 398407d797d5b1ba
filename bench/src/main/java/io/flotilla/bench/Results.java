package io.flotilla.bench;

import io.flotilla.bench.load.LatencyCurve;
import io.flotilla.bench.load.Workload;
import io.flotilla.bench.report.Comparison.Run;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The figures and failures of a comparison so far, and so what is left to measure. Not thread-safe. */
@NullMarked
final class Results {
    private final List<Run> runs;

    /** Continues from earlier runs, whose maps it changes. */
    Results(List<Run> earlier) {
        runs = new ArrayList<>(earlier);
    }

    List<Run> runs() {
        return runs.stream().sorted(Comparator.comparingInt(Run::round)).toList();
    }

    /**
     * Returns the turns that a workload still needs, and forgets what they have left. Turns on a cluster that outlives the rounds
     * share its warm-up, so one missing turn repeats them all.
     */
    List<Turn> reopen(Workload workload, List<Turn> turns) {
        String name = workload.option();
        List<Turn> missing = turns.stream()
                .filter(turn -> !run(turn).figures().containsKey(name)
                        || run(turn).failures().containsKey(name))
                .toList();
        List<Turn> open = workload.cluster().outlivesRounds() && !missing.isEmpty() ? turns : missing;
        open.forEach(turn -> forget(workload, run(turn)));
        return open;
    }

    void forget(Workload workload) {
        runs.forEach(run -> forget(workload, run));
    }

    private static void forget(Workload workload, Run run) {
        run.figures().remove(workload.option());
        run.failures().remove(workload.option());
    }

    void add(Workload workload, Turn turn, Map<String, Double> figures) {
        run(turn).figures().put(workload.option(), figures);
    }

    void fail(Workload workload, Turn turn, String why) {
        run(turn).failures().put(workload.option(), why);
    }

    /** Records per second that {@code latency_fractions} divides; 0 until a system has found it. */
    int referenceRate() {
        return runs.stream()
                .map(run -> run.figures().getOrDefault(Workload.LATENCY_FRACTIONS.option(), Map.of()))
                .mapToInt(figures ->
                        figures.getOrDefault(LatencyCurve.HIGHEST_RATE, 0.0).intValue())
                .max()
                .orElse(0);
    }

    private Run run(Turn turn) {
        for (Run run : runs) {
            if (run.round() == turn.round() && run.system().equals(turn.system().option())) {
                return run;
            }
        }
        Run run = new Run(turn.round(), turn.system().option(), new LinkedHashMap<>(), new LinkedHashMap<>());
        runs.add(run);
        return run;
    }
}
