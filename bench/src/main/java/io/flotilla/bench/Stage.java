package io.flotilla.bench;

import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Control;
import io.flotilla.bench.load.Measurement;
import io.flotilla.bench.load.Step;
import io.flotilla.bench.load.Target;
import io.flotilla.bench.load.Workload;
import io.flotilla.cli.options.CommandException;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One system's cluster, and the workloads' rounds on it. The cluster starts when it is first needed. A failure deletes it and costs the
 * rest of that workload. Not thread-safe.
 */
@NullMarked
final class Stage implements AutoCloseable {
    /** Saves the results. */
    interface Checkpoint {
        void save() throws IOException;
    }

    private interface Action {
        void run() throws IOException;
    }

    private final Session session;
    private final Results results;
    private final SystemUnderTest system;
    private final List<Workload> workloads;
    private final Checkpoint checkpoint;
    private @Nullable BenchCluster cluster;

    /** @param workloads all that the cluster must be able to run */
    Stage(Session session, Results results, SystemUnderTest system, List<Workload> workloads, Checkpoint checkpoint) {
        this.session = session;
        this.results = results;
        this.system = system;
        this.workloads = workloads;
        this.checkpoint = checkpoint;
    }

    /** Warms the system up, and then measures its turns, of which there is at least one. */
    void run(Workload workload, List<Turn> turns) throws IOException {
        session.progress("%s: %s", workload.option(), workload.description());
        Step warmUp = step("warm-up", workload);
        try (Measurement measurement = workload.newMeasurement()) {
            attempt(workload, turns.get(0), () -> warmUp(workload, measurement, warmUp));
            for (Turn turn : turns) {
                if (cluster != null) {
                    attempt(workload, turn, () -> measure(workload, turn, measurement, warmUp.figures()));
                }
            }
        }
    }

    private void warmUp(Workload workload, Measurement measurement, Step step) throws IOException {
        if (cluster == null || !cluster.allBrokersRun()) {
            close();
            session.progress("starting three brokers of %s", system.option());
            cluster = session.start(system, workloads);
        }
        if (workload.cluster().outlivesRounds()) {
            step.progress("started");
            Target target = session.target(cluster, step, () -> {});
            Map<String, Double> figures = step.run(workload.warmUpBound(target.scale()), () -> {
                target.discardAll();
                measurement.warmUp(target);
                return step.figures();
            });
            step.progress(figures.isEmpty() ? "done" : text(figures));
        }
    }

    private void measure(Workload workload, Turn turn, Measurement measurement, Map<String, Double> warmUp)
            throws IOException {
        session.programs().syncDisk();
        Step step = step("round " + turn.round(), workload);
        step.progress("started");
        try (Control control = new Control(session.directory())) {
            Target target = session.target(Objects.requireNonNull(cluster), step, control::reset);
            step.save(step.run(workload.bound(target.scale()), () -> measurement.measure(target)));
            step.save(control.figures());
            step.progress(text(step.figures()));
            step.save(warmUp);
            measurement.cleanUp(target);
        } finally {
            results.add(workload, turn, step.figures());
        }
    }

    private void attempt(Workload workload, Turn turn, Action action) throws IOException {
        try {
            action.run();
        } catch (IOException | RuntimeException e) {
            if (session.ending()) {
                throw new CommandException("interrupted");
            }
            String why = e instanceof CommandException ? String.valueOf(e.getMessage()) : e.toString();
            results.fail(workload, turn, why);
            session.progress("round %d, %s, %s FAILED: %s", turn.round(), system.option(), workload.option(), why);
            close();
        }
        checkpoint.save();
    }

    private Step step(String phase, Workload workload) {
        return new Step(
                note -> session.progress("%s, %s, %s: %s", phase, system.option(), workload.option(), note),
                results.referenceRate());
    }

    private static String text(Map<String, Double> figures) {
        return figures.entrySet().stream()
                .map(figure -> String.format(Locale.ROOT, "%s %.2f", figure.getKey(), figure.getValue()))
                .collect(Collectors.joining(", "));
    }

    /** Deletes the cluster, if one runs. */
    @Override
    public void close() {
        if (cluster != null) {
            session.progress("deleting the cluster of %s", system.option());
            try {
                cluster.close();
            } catch (CommandException e) {
                session.progress("WARNING: %s", String.valueOf(e.getMessage()));
            } finally {
                cluster = null;
            }
        }
    }
}
