package io.flotilla.bench;

import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Workload;
import io.flotilla.bench.report.Comparison;
import io.flotilla.bench.report.Comparison.Run;
import io.flotilla.bench.report.ComparisonTable;
import io.flotilla.bench.report.DocPage;
import io.flotilla.bench.report.LatencyReport;
import io.flotilla.bench.report.Machine;
import io.flotilla.bench.report.Rows;
import io.flotilla.cli.options.CommandException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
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
     * @param rawFigures null for the place beside the page
     * @return whether nothing failed
     */
    boolean run(PrintWriter out, Path rawFigures) throws IOException {
        long startNanos = System.nanoTime();
        List<Run> runs = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            for (SystemUnderTest system : order(systems, round)) {
                Run run = new Run(round, system.option(), new LinkedHashMap<>(), new LinkedHashMap<>());
                for (List<Workload> onOneCluster : byCluster(plan.workloads(system, round))) {
                    measure(
                            system,
                            onOneCluster,
                            run,
                            runs.isEmpty() && run.figures().isEmpty());
                }
                runs.add(run);
            }
        }
        long minutes = Duration.ofNanos(System.nanoTime() - startNanos).toMinutes();
        Comparison comparison = new Comparison(session.machine(), command(), settings(minutes), runs);
        LatencyReport latency = new LatencyReport(comparison, systems);
        List<Rows> tables = tables(comparison, latency);
        tables.forEach(table -> out.println(table.text()));
        comparison.failures().forEach((what, why) -> out.println("FAILED  " + what + ": " + why));
        out.flush();
        Optional<Path> docs = options.docs(session.installation().home());
        Path raw = rawFigures == null ? docs.map(this::besides).orElse(null) : rawFigures;
        if (raw != null) {
            Session.writeJson(raw, comparison);
            session.progress("raw figures are in %s", raw);
        }
        if (docs.isPresent()) {
            if (!latency.isEmpty()) {
                Path pictures = Files.createDirectories(docs.get().resolveSibling("benchmarks"));
                Files.writeString(pictures.resolve(part + ".svg"), latency.svg());
            }
            DocPage.put(docs.get(), part, page(comparison, tables, !latency.isEmpty()));
            session.progress("the table is in %s", docs.get());
        }
        return comparison.failures().isEmpty();
    }

    private List<Rows> tables(Comparison comparison, LatencyReport latency) {
        List<Rows> tables = new ArrayList<>();
        if (!latency.isEmpty()) {
            tables.add(latency.table());
        }
        bySystems(plan, systems)
                .forEach((columns, workloads) -> tables.add(ComparisonTable.of(comparison, columns, workloads)));
        return tables;
    }

    /** Groups the workloads other than the latency curve by the systems that run them, so that no table has an empty column. */
    static Map<List<SystemUnderTest>, List<Workload>> bySystems(Plan plan, List<SystemUnderTest> systems) {
        Map<List<SystemUnderTest>, List<Workload>> groups = new LinkedHashMap<>();
        for (Workload workload : plan.workloads()) {
            List<SystemUnderTest> columns = systems.stream()
                    .filter(system -> plan.workloads(system, 1).contains(workload))
                    .toList();
            if (workload != Workload.LATENCY_CURVE && !columns.isEmpty()) {
                groups.computeIfAbsent(columns, key -> new ArrayList<>()).add(workload);
            }
        }
        return groups;
    }

    /** What does not sync is told apart from what does. */
    private static String suggestedPart(List<SystemUnderTest> systems) {
        return systems.contains(SystemUnderTest.FLOTILLA_WRITE_CACHING) ? "write-caching" : "comparison";
    }

    private Path besides(Path page) {
        return page.resolveSibling("benchmarks").resolve(part + ".json");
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

    /**
     * Starts a cluster, and adds the figures and failures of its workloads to {@code run}.
     *
     * @param isFirst whether nothing has been measured yet; later, a cluster that does not start must not discard the figures so far
     */
    private void measure(SystemUnderTest system, List<Workload> workloads, Run run, boolean isFirst)
            throws IOException {
        session.progress("round %d of %d: starting three brokers of %s", run.round(), rounds, system.option());
        try (BenchCluster cluster = session.start(system, workloads.get(0).cluster())) {
            for (Workload workload : workloads) {
                measure(cluster, workload, run);
            }
        } catch (CommandException e) {
            if (session.ending() || isFirst) {
                throw e;
            }
            run.failures().put("cluster", e.getMessage());
            session.progress("round %d, %s FAILED: %s", run.round(), system.option(), e.getMessage());
        }
    }

    private void measure(BenchCluster cluster, Workload workload, Run run) throws IOException {
        String what = "round %d, %s, %s".formatted(run.round(), run.system(), workload.option());
        try {
            Map<String, Double> measured = workload.measure(session.target(cluster));
            run.figures().put(workload.option(), measured);
            session.progress("%s: %s", what, text(workload, measured));
        } catch (CommandException e) {
            if (session.ending()) {
                throw e;
            }
            // One workload that fails must not hide the others.
            run.failures().put(workload.option(), e.getMessage());
            session.progress("%s FAILED: %s", what, e.getMessage());
        }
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

    private Map<String, String> settings(long minutes) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("heap", options.heap());
        settings.put("scale", Double.toString(options.scale()));
        settings.put("rounds", Integer.toString(rounds));
        settings.put("minutes", Long.toString(minutes));
        return settings;
    }

    private String page(Comparison comparison, List<Rows> tables, boolean withCurves) throws IOException {
        StringBuilder page = new StringBuilder();
        page.append("Measured on ").append(comparison.machine().text()).append(".\n\n");
        page.append("```\n").append(comparison.command()).append("\n```\n\n");
        page.append("Three brokers of ")
                .append(options.heap())
                .append(" heap each, replication factor 3, acks=all, scale ")
                .append(options.scale())
                .append("; the run took ")
                .append(comparison.settings().get("minutes"))
                .append(" minutes. A figure with a range is the median of several rounds; ratios are of medians.\n\n");
        for (SystemUnderTest system : systems) {
            page.append(described(system));
        }
        if (withCurves) {
            page.append("\n![Latency against offered load](benchmarks/%s.svg)\n".formatted(part));
        }
        tables.forEach(table -> page.append('\n').append(table.markdown()));
        page.append(DocPage.failures(comparison.failures()));
        page.append("\nThe raw figures are in [%1$s.json](benchmarks/%1$s.json).\n".formatted(part));
        return page.toString();
    }

    private String described(SystemUnderTest system) throws IOException {
        String version = system == SystemUnderTest.FLOTILLA_OTHER
                ? ", commit " + Machine.commitOf(session.installation().home(system))
                : "";
        return "- `" + system.option() + "` " + system.durability() + version + ".\n";
    }
}
