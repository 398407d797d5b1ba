package io.flotilla.cli.mirror;

import io.flotilla.cli.mirror.check.DiskNeed;
import io.flotilla.cli.mirror.check.Findings.Level;
import io.flotilla.cli.mirror.check.SourceCheck;
import io.flotilla.cli.mirror.check.SourceCheck.Report;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.ProgressLine;
import io.flotilla.cli.output.Terminal;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code flotilla mirror check}. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "check",
        description = {
            "Read the cluster at --source, and say what would differ in Flotilla.",
            "Changes nothing, and needs no Flotilla cluster. Exits with 1 if it finds a problem or cannot read something."
        })
final class CheckCommand implements Callable<Integer> {
    private static final int NAMES_SHOWN = 8;
    private static final int MAX_BROKERS = 10_000;

    /** Shorter work shows no progress. */
    static final Duration QUIET = Duration.ofSeconds(1);

    @Spec
    private CommandSpec spec;

    @Mixin
    private SourceOption source;

    @Option(names = "--groups", paramLabel = "REGEX", description = "Only groups whose whole name matches.")
    private String groups = ".*";

    @Option(
            names = "--brokers",
            paramLabel = "N",
            description = "Flotilla's brokers, for the disk estimate (default: as many as the source, at least 3).")
    private @Nullable Integer brokers;

    @Option(names = "--json", description = "Print JSON, with every name.")
    private boolean json;

    @Override
    public Integer call() {
        new Usage(spec).requirePositive("--brokers", brokers, MAX_BROKERS);
        Report report = check(
                new SourceCheck.Selection(source.topicPattern(), source.topics(), source.matcher("--groups", groups)));
        source.problemsAsLink()
                .forEach(problem -> report.findings()
                        .add(
                                Level.WARNING,
                                "client-file",
                                "A broker does not start with a link that names this client file.",
                                "Correct the file, or set these properties on the link.",
                                problem));
        boolean ok = report.findings().count(Level.PROBLEM) + report.findings().count(Level.UNCHECKED) == 0;
        if (json) {
            spec.commandLine().getOut().println(Json.of(toJson(report, ok)));
        } else {
            print(report, spec.commandLine().getOut());
        }
        return ok ? 0 : 1;
    }

    private Report check(SourceCheck.Selection selected) {
        long start = System.nanoTime();
        try (KafkaClient client = source.connect();
                ProgressLine line = new ProgressLine(spec.commandLine().getErr(), Terminal.shows("stderr"))) {
            return SourceCheck.run(client, selected, brokers, (fraction, step) -> {
                Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
                if (elapsed.compareTo(QUIET) > 0) {
                    line.show(elapsed, fraction, "reading " + step);
                }
            });
        }
    }

    private static void print(Report report, PrintWriter out) {
        out.printf(
                "Cluster %s: %s, %s with %s%n",
                report.clusterId(),
                Amounts.count(report.brokers(), "broker"),
                Amounts.count(report.topics(), "topic"),
                Amounts.count(report.partitions(), "partition"));
        report.findings()
                .all()
                .forEach((finding, names) -> out.printf(
                        "%n%s: %s%n  %s%n  What to do: %s%n",
                        finding.level(), Escapes.line(finding.problem()), abridged(names), finding.advice()));
        DiskNeed disk = report.disk();
        if (disk != null) {
            out.printf(
                    "%nDisk: %s of records take %s with their replicas, about %s on each of %s. Add room to grow.%n",
                    Amounts.bytes(disk.oneCopy()),
                    Amounts.bytes(disk.total()),
                    Amounts.bytes(disk.perBroker()),
                    Amounts.count(disk.brokers(), "broker"));
        }
        out.printf(
                "%n%s, %d unchecked, %s, %s%n",
                Amounts.count(report.findings().count(Level.PROBLEM), "problem"),
                report.findings().count(Level.UNCHECKED),
                Amounts.count(report.findings().count(Level.WARNING), "warning"),
                Amounts.count(report.findings().count(Level.NOTE), "note"));
    }

    private static String abridged(Collection<String> names) {
        String shown = names.stream().limit(NAMES_SHOWN).map(Escapes::line).collect(Collectors.joining(", "));
        int rest = names.size() - NAMES_SHOWN;
        return rest > 0 ? shown + " and " + rest + " more (--json lists all)" : shown;
    }

    private static Map<String, Object> toJson(Report report, boolean ok) {
        DiskNeed disk = report.disk();
        return Json.object(
                "ok", ok,
                "clusterId", report.clusterId(),
                "brokers", report.brokers(),
                "topics", report.topics(),
                "partitions", report.partitions(),
                "disk",
                        disk == null
                                ? null
                                : Json.object(
                                        "oneCopyBytes", disk.oneCopy(),
                                        "totalBytes", disk.total(),
                                        "brokers", disk.brokers(),
                                        "perBrokerBytes", disk.perBroker()),
                "findings",
                        report.findings().all().entrySet().stream()
                                .map(finding -> Json.object(
                                        "level", Json.name(finding.getKey().level()),
                                        "kind", finding.getKey().kind(),
                                        "problem", finding.getKey().problem(),
                                        "advice", finding.getKey().advice(),
                                        "names", finding.getValue()))
                                .toList());
    }
}
