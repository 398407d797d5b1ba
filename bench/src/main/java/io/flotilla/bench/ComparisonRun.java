package io.flotilla.bench;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Workload;
import io.flotilla.bench.load.clients.Stopwatch;
import io.flotilla.bench.report.Comparison;
import io.flotilla.bench.report.ComparisonReport;
import io.flotilla.bench.report.Machine;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Measures one system at a time, and reports the figures. */
final class ComparisonRun {
    private final Session session;
    private final CommonOptions options;
    private final List<SystemUnderTest> systems;
    private final Plan plan;
    private final int rounds;
    private final String part;
    private final Stopwatch elapsed = new Stopwatch();

    /** Where the figures go after each workload. */
    private Path saved;

    private String otherBuild = "";

    private Results results = new Results(List.of());

    /** The saved comparison that this one continues; null for a new one. */
    private Comparison earlier;

    /** The workloads that this program has run. */
    private final Set<String> measured = new LinkedHashSet<>();

    /** @param part of the page that is made anew, or null for the one that the systems suggest */
    ComparisonRun(Session session, CommonOptions options, Plan plan, int rounds, String part) {
        this.session = session;
        this.options = options;
        this.systems = new ArrayList<>(options.systems("flotilla,kafka"));
        this.systems.addAll(plan.references());
        this.plan = plan;
        this.rounds = rounds;
        this.part = part == null ? suggestedPart() : part;
    }

    /** Makes {@link #run} measure only what a saved comparison lacks, and the workloads in {@code again}. */
    void resume(Comparison comparison, List<Workload> again) {
        if (!command().equals(comparison.command())) {
            throw options.refuse("--resume needs the options of the saved run: " + comparison.command());
        }
        earlier = comparison;
        results = new Results(comparison.runs());
        again.forEach(results::forget);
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
                "figures are saved as they come in %s; --from reports them, and --resume continues them", saved);
        plan.workloads()
                .forEach(workload -> workload.missingProgram().ifPresent(why -> session.progress("WARNING: %s", why)));
        List<SystemUnderTest> order =
                plan.workloads().contains(Workload.LATENCY_FRACTIONS) ? kafkaFirst(systems) : systems;
        for (List<Workload> group : plan.byCluster()) {
            if (group.get(0).cluster().outlivesRounds()) {
                for (SystemUnderTest system : order) {
                    measure(
                            group,
                            system,
                            workload -> Turn.alternating(List.of(system), plan.rounds(workload, rounds)));
                }
            } else {
                for (Turn turn : Turn.alternating(order, plan.rounds(group.get(0), rounds))) {
                    measure(group, turn.system(), workload -> List.of(turn));
                }
            }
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

    /** Measures on one cluster of a system. */
    private void measure(List<Workload> group, SystemUnderTest system, Function<Workload, List<Turn>> turns)
            throws IOException {
        List<Workload> workloads =
                group.stream().filter(workload -> plan.runs(workload, system)).toList();
        try (Stage stage = new Stage(
                session, results, system, workloads, () -> comparison(false).write(saved))) {
            for (Workload workload : workloads) {
                List<Turn> open = results.reopen(workload, turns.apply(workload));
                Optional<String> missing = workload.missingProgram();
                if (missing.isPresent()) {
                    open.forEach(turn -> results.fail(workload, turn, missing.get()));
                } else if (!open.isEmpty()) {
                    measured.add(workload.option());
                    stage.run(workload, open);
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
    private String suggestedPart() {
        return options.systems("flotilla,kafka").contains(SystemUnderTest.FLOTILLA_WRITE_CACHING)
                ? "write-caching"
                : ComparisonReport.MAIN_PART;
    }

    private String command() {
        String names = plan.standard()
                ? ""
                : " --workloads "
                        + plan.workloads().stream().map(Workload::option).collect(Collectors.joining(","));
        String place = part.equals(suggestedPart()) ? "" : " --part " + part;
        return "bin/flotilla bench " + options.text() + " --rounds " + rounds + names + place;
    }

    private long minutes() {
        long before = earlier == null ? 0 : Long.parseLong(earlier.settings().getOrDefault("minutes", "0"));
        return before + Math.round(elapsed.seconds() / 60);
    }

    private Comparison comparison(boolean finished) {
        Map<String, String> settings = new LinkedHashMap<>(earlier == null ? Map.of() : earlier.settings());
        settings.put(Comparison.BYTES_PER_MB, "1000000");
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
        if (earlier != null && !measured.isEmpty()) {
            String note = String.join(", ", measured) + " at commit "
                    + session.machine().commit();
            settings.merge("resumed", note, (before, now) -> before + "; " + now);
        }
        return new Comparison(
                earlier == null ? session.machine() : earlier.machine(), command(), settings, results.runs());
    }
}
