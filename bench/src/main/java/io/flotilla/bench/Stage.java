package io.flotilla.bench;

import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Control;
import io.flotilla.bench.load.Measurement;
import io.flotilla.bench.load.Step;
import io.flotilla.bench.load.Target;
import io.flotilla.bench.load.Workload;
import io.flotilla.bench.load.clients.Jvms;
import io.flotilla.cli.options.CommandException;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The clusters that run at the same time, at most one for each system, and the workloads' turns on them. A cluster starts when it is
 * first needed. A failure deletes it and costs that system the rest of the workload. Not thread-safe.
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
    private final double scale;
    private final Checkpoint checkpoint;
    private final Map<SystemUnderTest, BenchCluster> clusters = new EnumMap<>(SystemUnderTest.class);

    Stage(Session session, Results results, double scale, Checkpoint checkpoint) {
        this.session = session;
        this.results = results;
        this.scale = scale;
        this.checkpoint = checkpoint;
    }

    /** Warms up every system, and then measures the turns in their order. */
    void run(Workload workload, List<Turn> turns) throws IOException {
        session.progress("%s: %s", workload.option(), workload.description());
        Map<SystemUnderTest, Measurement> measurements = new EnumMap<>(SystemUnderTest.class);
        try {
            for (Turn turn : turns) {
                if (!measurements.containsKey(turn.system())) {
                    Measurement measurement = workload.newMeasurement();
                    measurements.put(turn.system(), measurement);
                    attempt(workload, turn, () -> warmUp(workload, turn.system(), measurement));
                }
            }
            for (Turn turn : turns) {
                BenchCluster cluster = clusters.get(turn.system());
                Measurement measurement = Objects.requireNonNull(measurements.get(turn.system()));
                if (cluster != null) {
                    attempt(workload, turn, () -> measure(workload, turn, cluster, measurement));
                }
            }
        } finally {
            for (Measurement measurement : measurements.values()) {
                measurement.close();
            }
        }
    }

    private void warmUp(Workload workload, SystemUnderTest system, Measurement measurement) throws IOException {
        BenchCluster cluster = cluster(system, workload.cluster());
        if (workload.cluster().outlivesRounds()) {
            Step step = step("warm-up", system, workload);
            Target target = session.target(cluster, step, () -> {});
            Map<String, Double> figures = step.run(workload.bound(scale), () -> {
                target.discardAll();
                measurement.warmUp(target);
                return step.figures();
            });
            step.progress(figures.isEmpty() ? "done" : text(figures));
        }
    }

    private void measure(Workload workload, Turn turn, BenchCluster cluster, Measurement measurement)
            throws IOException {
        session.programs().syncDisk();
        Step step = step("round " + turn.round(), turn.system(), workload);
        List<Long> waiting = clusters.values().stream()
                .filter(other -> other.system() != turn.system())
                .flatMap(other -> other.pids().stream())
                .toList();
        try (Control control = new Control(session.directory(), new Jvms(waiting))) {
            Target target = session.target(cluster, step, control::reset);
            step.save(step.run(workload.bound(scale), () -> measurement.measure(target)));
            step.save(control.figures());
            step.progress(text(step.figures()));
            measurement.cleanUp(target);
        } finally {
            results.add(workload, turn, step.figures());
        }
    }

    private BenchCluster cluster(SystemUnderTest system, Workload.Cluster kind) throws IOException {
        BenchCluster cluster = clusters.get(system);
        if (cluster == null || !cluster.allBrokersRun()) {
            delete(system);
            session.progress("starting three brokers of %s", system.option());
            cluster = session.start(system, kind);
            clusters.put(system, cluster);
        }
        return cluster;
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
            session.progress(
                    "round %d, %s, %s FAILED: %s", turn.round(), turn.system().option(), workload.option(), why);
            delete(turn.system());
        }
        checkpoint.save();
    }

    private Step step(String phase, SystemUnderTest system, Workload workload) {
        Step step = new Step(
                note -> session.progress("%s, %s, %s: %s", phase, system.option(), workload.option(), note),
                results.referenceRate());
        step.progress("started");
        return step;
    }

    private static String text(Map<String, Double> figures) {
        return figures.entrySet().stream()
                .map(figure -> String.format(Locale.ROOT, "%s %.2f", figure.getKey(), figure.getValue()))
                .collect(Collectors.joining(", "));
    }

    private void delete(SystemUnderTest system) {
        BenchCluster cluster = clusters.remove(system);
        if (cluster != null) {
            session.progress("deleting the cluster of %s", system.option());
            try {
                cluster.close();
            } catch (CommandException e) {
                session.progress("WARNING: %s", String.valueOf(e.getMessage()));
            }
        }
    }

    @Override
    public void close() {
        List.copyOf(clusters.keySet()).forEach(this::delete);
    }
}
