package io.flotilla.bench;

import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.Kcat;
import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.LatencyCurve;
import io.flotilla.bench.load.Step;
import io.flotilla.bench.load.Workload;
import io.flotilla.bench.load.clients.Stopwatch;
import io.flotilla.bench.report.Comparison;
import io.flotilla.bench.report.Comparison.Run;
import io.flotilla.bench.report.ComparisonReport;
import io.flotilla.bench.report.Machine;
import io.flotilla.cli.options.CommandException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Measures each system in each round, every second round in the opposite order, and tells what came of it. */
final class ComparisonRun {
    private final Session session;
    private final CommonOptions options;
    private final List<SystemUnderTest> systems;
    private final Plan plan;
    private final int rounds;
    private final String part;
    private final List<Run> runs = new ArrayList<>();
    private final Stopwatch elapsed = new Stopwatch();

    /** Where the figures go after each workload. */
    private Path saved;

    private String otherBuild = "";

    /** Records per second that latency_fractions divides; 0 until a system has found it. */
    private int referenceRate;

    /** @param part of the page that is made anew, or null for the one that the systems suggest */
    ComparisonRun(Session session, CommonOptions options, Plan plan, int rounds, String part) {
        this.session = session;
        this.options = options;
        this.systems = new ArrayList<>(options.systems("flotilla,kafka"));
        this.systems.addAll(plan.references());
        this.plan = plan;
        this.rounds = rounds;
        this.part = part == null ? suggestedPart(systems) : part;
    }

    /**
     * Runs it all, prints the table and writes the files.
     *
     * @param rawFigures null for a file in the build directory; a page gets its own copy at the end
     * @return whether nothing failed
     */
    boolean run(PrintWriter out, Path rawFigures) throws IOException {
        Path home = session.installation().home();
        String name = part + "-" + System.currentTimeMillis() / 1_000 + ".json";
        saved = rawFigures == null ? home.resolve("bench").resolve("target").resolve(name) : rawFigures;
        otherBuild = Machine.buildIn(session.installation().other());
        session.progress(
                "figures are saved as they come; report them at any time with: bin/flotilla bench --from %s", saved);
        if (plan.workloads().contains(Workload.HIGHEST_RATE) && !Kcat.isInstalled()) {
            session.progress("WARNING: %s", Kcat.MISSING);
        }
        for (int round = 1; round <= rounds; round++) {
            measure(round);
        }
        Comparison comparison = comparison(true);
        comparison.write(saved);
        ComparisonReport report = new ComparisonReport(comparison);
        report.print(out);
        session.progress("raw figures are in %s", saved);
        Optional<Path> docs = options.docs(home);
        if (docs.isPresent()) {
            report.write(docs.get(), part);
            session.progress("the table is in %s", docs.get());
        }
        return comparison.failures().isEmpty();
    }

    /** Systems take turns for each kind of cluster, so that the figures of a row are close in time. */
    private void measure(int round) throws IOException {
        List<SystemUnderTest> order = order(systems, round);
        if (plan.workloads().contains(Workload.LATENCY_FRACTIONS) && order.contains(SystemUnderTest.KAFKA)) {
            order = order(kafkaFirst(systems), round);
        }
        Map<SystemUnderTest, Run> own = new LinkedHashMap<>();
        order.forEach(system ->
                own.put(system, new Run(round, system.option(), new LinkedHashMap<>(), new LinkedHashMap<>())));
        runs.addAll(own.values());
        for (List<Workload> group : byCluster(plan.workloads())) {
            for (SystemUnderTest system : order) {
                Deque<Workload> left = new ArrayDeque<>(group);
                left.removeIf(workload -> !plan.runs(workload, system));
                while (!left.isEmpty()) {
                    measureOnOneCluster(system, left, own.get(system));
                }
            }
        }
    }

    /** Kafka's highest rate sets the load of the others. */
    private static List<SystemUnderTest> kafkaFirst(List<SystemUnderTest> systems) {
        return systems.stream()
                .sorted(Comparator.comparing(system -> system != SystemUnderTest.KAFKA))
                .toList();
    }

    /** What does not sync is told apart from what does. */
    private static String suggestedPart(List<SystemUnderTest> systems) {
        return systems.contains(SystemUnderTest.FLOTILLA_WRITE_CACHING) ? "write-caching" : ComparisonReport.MAIN_PART;
    }

    /** A-B, then B-A: who comes first has a colder machine, and who comes second a disk that is still busy. */
    static List<SystemUnderTest> order(List<SystemUnderTest> systems, int round) {
        List<SystemUnderTest> order = new ArrayList<>(systems);
        if (round % 2 == 0) {
            Collections.reverse(order);
        }
        return order;
    }

    /** Groups workloads by the cluster that they run on: first those that share one, then each of the others. */
    static List<List<Workload>> byCluster(List<Workload> workloads) {
        Map<Boolean, List<Workload>> byShared = workloads.stream()
                .collect(Collectors.partitioningBy(workload -> workload.cluster() == Workload.Cluster.SHARED));
        List<List<Workload>> groups = new ArrayList<>(List.of(byShared.get(true)));
        byShared.get(false).forEach(workload -> groups.add(List.of(workload)));
        groups.removeIf(List::isEmpty);
        return groups;
    }

    /** Takes workloads from {@code left} until none is left or one has failed, whose remains must not burden the next. */
    private void measureOnOneCluster(SystemUnderTest system, Deque<Workload> left, Run run) throws IOException {
        session.progress("round %d of %d: starting three brokers of %s", run.round(), rounds, system.option());
        boolean started = false;
        try (BenchCluster cluster = session.start(system, left.element().cluster())) {
            started = true;
            boolean usable = true;
            while (usable && !left.isEmpty()) {
                usable = measure(cluster, left.remove(), run) && cluster.allBrokersRun();
            }
            session.progress("deleting the cluster");
        } catch (IOException | RuntimeException e) {
            if (started) {
                fail(run, "cluster", e);
            }
            while (!started && !left.isEmpty()) {
                fail(run, left.remove().option(), e);
            }
        }
    }

    /** Returns whether the cluster is as the next workload expects it. */
    private boolean measure(BenchCluster cluster, Workload workload, Run run) throws IOException {
        String what = "round %d, %s, %s".formatted(run.round(), run.system(), workload.option());
        if (workload == Workload.HIGHEST_RATE && !Kcat.isInstalled()) {
            fail(run, workload.option(), new CommandException(Kcat.MISSING));
            return true;
        }
        Step step = new Step(note -> session.progress("%s: %s", what, note), referenceRate);
        step.progress("started at minute " + minutes());
        try {
            Map<String, Double> measured =
                    step.run(workload.bound(options.scale()), () -> workload.measure(session.target(cluster, step)));
            run.figures().put(workload.option(), measured);
            step.progress(text(workload, measured));
        } catch (CommandException e) {
            if (!step.figures().isEmpty()) {
                run.figures().put(workload.option(), step.figures());
            }
            fail(run, workload.option(), e);
            return false;
        } finally {
            if (workload == Workload.LATENCY_FRACTIONS && referenceRate == 0) {
                referenceRate = step.figures()
                        .getOrDefault(LatencyCurve.HIGHEST_RATE, 0.0)
                        .intValue();
            }
        }
        comparison(false).write(saved);
        return true;
    }

    /** A failure costs its row, unless this program is being ended. */
    private void fail(Run run, String what, Exception failure) throws IOException {
        if (session.ending()) {
            throw new CommandException("interrupted");
        }
        String why = failure instanceof CommandException ? failure.getMessage() : failure.toString();
        run.failures().put(what, why);
        session.progress("round %d, %s, %s FAILED: %s", run.round(), run.system(), what, why);
        comparison(false).write(saved);
    }

    /** A workload that is too short for a figure leaves it out. */
    static String text(Workload workload, Map<String, Double> figures) {
        return workload.metrics().stream()
                .filter(metric -> figures.containsKey(metric.key()))
                .map(metric -> String.format("%s %.2f", metric.key(), figures.get(metric.key())))
                .collect(Collectors.joining(", "));
    }

    private String command() {
        String names = plan.standard()
                ? ""
                : " --workloads "
                        + plan.workloads().stream().map(Workload::option).collect(Collectors.joining(","));
        String place = part.equals(suggestedPart(systems)) ? "" : " --part " + part;
        return "bin/flotilla bench " + options.text() + " --rounds " + rounds + names + place;
    }

    private long minutes() {
        return (long) elapsed.seconds() / 60;
    }

    private Comparison comparison(boolean finished) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("heap", options.heap());
        settings.put("scale", Double.toString(options.scale()));
        settings.put("rounds", Integer.toString(rounds));
        settings.put("minutes", Long.toString(minutes()));
        settings.put("systems", systems.stream().map(SystemUnderTest::option).collect(Collectors.joining(",")));
        settings.put("part", part);
        settings.put("kafka", session.installation().kafkaVersion());
        settings.put("finished", Boolean.toString(finished));
        if (systems.contains(SystemUnderTest.FLOTILLA_OTHER)) {
            settings.put("other", otherBuild);
        }
        return new Comparison(session.machine(), command(), settings, runs);
    }
}
