package io.flotilla.bench.report;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Control;
import io.flotilla.bench.load.Metric;
import io.flotilla.bench.load.WarmUp;
import io.flotilla.bench.load.Workload;
import io.flotilla.bench.load.clients.Jvms;
import io.flotilla.bench.report.Comparison.Run;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Everything that is printed and written about a comparison. It needs only the raw figures, and takes those of an unfinished run. */
@NullMarked
public final class ComparisonReport {
    /** The part of the page that the README's table and the sizing model follow. */
    public static final String MAIN_PART = "comparison";

    private final Comparison comparison;
    private final List<SystemUnderTest> systems;
    private final LatencyReport latency;

    public ComparisonReport(Comparison comparison) {
        this.comparison = comparison;
        this.systems = Stream.concat(
                        Stream.of(setting("systems").split(",", -1)),
                        comparison.runs().stream().map(Run::system))
                .flatMap(name -> SystemUnderTest.named(name).stream())
                .distinct()
                .toList();
        this.latency = new LatencyReport(comparison, systems);
    }

    public void print(PrintWriter out) {
        tables().forEach(table -> out.println(table.text()));
        control().ifPresent(table -> out.println(table.text()));
        comparison.failures().forEach((what, why) -> out.println("FAILED  " + what + ": " + why));
        out.flush();
    }

    /**
     * Rewrites a part of a page, with the chart and the raw figures beside it. For {@link #MAIN_PART} it also rewrites the part
     * {@code sizing} of the sizing guide and the part {@code performance} of the README two directories above, where they exist.
     */
    public void write(Path page, String part) throws IOException {
        Path directory = Files.createDirectories(page.resolveSibling("benchmarks"));
        comparison.write(directory.resolve(part + ".json"));
        if (!latency.isEmpty()) {
            Files.writeString(directory.resolve(part + ".svg"), latency.svg());
        }
        DocPage.put(page, part, results(part));
        if (part.equals(MAIN_PART)) {
            Path guide =
                    page.toAbsolutePath().resolveSibling("../operate/sizing.md").normalize();
            DocPage.replace(guide, "sizing", SizingModel.markdown(comparison));
            Path readme =
                    page.toAbsolutePath().resolveSibling("../../README.md").normalize();
            DocPage.replace(readme, "performance", Headlines.markdown(comparison));
        }
    }

    /** Workloads share a table if the same systems ran them, so that no table has an empty column. */
    private List<Rows> tables() {
        Map<List<SystemUnderTest>, List<Workload>> groups = new LinkedHashMap<>();
        for (Workload workload : Workload.values()) {
            List<SystemUnderTest> columns =
                    systems.stream().filter(system -> ran(system, workload)).toList();
            if (workload != Workload.LATENCY_CURVE && !columns.isEmpty()) {
                groups.computeIfAbsent(columns, key -> new ArrayList<>()).add(workload);
            }
        }
        List<Rows> tables = new ArrayList<>();
        if (latency.hasTable()) {
            tables.add(latency.table());
        }
        groups.forEach((columns, workloads) -> tables.add(ComparisonTable.of(comparison, columns, workloads)));
        return tables;
    }

    /** What disturbed each workload; empty for figures that were saved without the control. */
    private Optional<Rows> control() {
        List<Metric> metrics = new ArrayList<>(Control.METRICS);
        metrics.add(new Metric(Jvms.COMPILER_SHARE, "compiling, % of brokers' CPU"));
        metrics.add(WarmUp.SECONDS);
        List<List<String>> rows = new ArrayList<>();
        for (Workload workload : Workload.values()) {
            if (!worstRounds(workload, Control.CPU_STALL).isEmpty()) {
                List<String> row = new ArrayList<>(List.of(workload.option()));
                metrics.forEach(metric -> row.add(worstRounds(workload, metric)));
                rows.add(row);
            }
        }
        List<String> headings = new ArrayList<>(List.of("worst round of"));
        metrics.forEach(metric -> headings.add(metric.unit()));
        return rows.isEmpty() ? Optional.empty() : Optional.of(new Rows(headings, rows));
    }

    private String worstRounds(Workload workload, Metric metric) {
        return systems.stream()
                .map(system -> comparison.figures(system.option(), workload.option(), metric.key()))
                .filter(rounds -> !rounds.isEmpty())
                .map(rounds -> Long.toString(Math.round(Collections.max(rounds))))
                .collect(Collectors.joining("/"));
    }

    private boolean ran(SystemUnderTest system, Workload workload) {
        return comparison.runs().stream()
                .anyMatch(run -> run.system().equals(system.option())
                        && (run.figures().containsKey(workload.option())
                                || run.failures().containsKey(workload.option())));
    }

    private String results(String part) {
        StringBuilder page = new StringBuilder("""
                Measured on %s.

                ```
                %s
                ```

                Three brokers of %s heap each, replication factor 3, acks=all, scale %s; the run %s %s minutes.%s

                """.formatted(
                        comparison.machine().text(),
                        comparison.command(),
                        setting("heap"),
                        setting("scale"),
                        setting("finished").equals("false") ? "was interrupted after" : "took",
                        setting("minutes"),
                        setting("rounds").equals("1")
                                ? ""
                                : " Figures are medians of the rounds, with their range; ratios are of medians."));
        for (SystemUnderTest system : systems) {
            String build = system.isKafka()
                    ? setting("kafka")
                    : system == SystemUnderTest.FLOTILLA_OTHER ? setting("other") : "";
            page.append("- `%s`%s %s.\n"
                    .formatted(system.option(), build.isEmpty() ? "" : " (" + build + ")", system.durability()));
        }
        if (!latency.isEmpty()) {
            page.append("\n![Latency against offered load](benchmarks/%s.svg)\n".formatted(part));
        }
        tables().forEach(table -> page.append('\n').append(table.markdown()));
        control()
                .ifPresent(table -> page.append(
                                "\nWhat disturbed the measurements, with the systems in the same order:\n\n")
                        .append(table.markdown()));
        if (!setting("resumed").isEmpty()) {
            page.append("\nThe run was resumed for %s.\n".formatted(setting("resumed")));
        }
        page.append(DocPage.failures(comparison.failures()));
        page.append("\nThe raw figures are in [%1$s.json](benchmarks/%1$s.json).\n".formatted(part));
        return page.toString();
    }

    private String setting(String name) {
        return comparison.settings().getOrDefault(name, "");
    }
}
