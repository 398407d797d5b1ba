package io.flotilla.cli.mirror;

import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.cli.output.ProgressLine;
import io.flotilla.client.mirror.back.MirrorReturn;
import io.flotilla.client.mirror.back.ReturnReport;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** What {@code mirror return} prints. For one thread. */
final class ReturnOutput implements MirrorReturn.Listener {
    private static final String NEVER_TRAVELS =
            "Users, ACLs, quotas, group settings and deletions of topics or records do not travel. Schemas travel only in topic _schemas.";

    /** A follower shows progress only once Kafka has been behind for this long. */
    private static final Duration BEHIND = Duration.ofSeconds(10);

    private final String link;
    private final PrintWriter out;
    private final ProgressLine line;
    private final boolean json;
    private final long startNanos = System.nanoTime();
    private Duration nextProgress = CheckCommand.QUIET;

    /** What was printed and still holds, so that a command that runs for weeks prints only changes. */
    private final Set<String> printed = new HashSet<>();

    private String lastFailure = "";

    ReturnOutput(String link, PrintWriter out, ProgressLine line, boolean json) {
        this.link = link;
        this.out = out;
        this.line = line;
        this.json = json;
    }

    @Override
    public void progress(double fraction, String text) {
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
        if (elapsed.compareTo(nextProgress) > 0) {
            nextProgress = elapsed.plus(ProgressLine.POLL);
            line.show(elapsed, fraction, text);
        }
    }

    @Override
    public void retrying(String failure) {
        if (!failure.equals(lastFailure)) {
            line.note("warning: " + Escapes.line(failure) + "; retrying");
        }
        lastFailure = failure;
    }

    void following(ReturnReport report) {
        if (report.behind() == 0) {
            nextProgress = Duration.ofNanos(System.nanoTime() - startNanos).plus(BEHIND);
        }
        if (json) {
            out.println(Json.line(toJson(report, positions(report))));
        } else {
            String summary = "Kafka follows %d of %s. Transactions are not atomic there until the return ends."
                    .formatted(
                            report.count(ReturnReport.State.OPEN),
                            Amounts.count(report.partitions().size(), "partition"));
            if (!lastFailure.isEmpty()) {
                printed.remove(summary);
            }
            List<String> lines =
                    Stream.concat(findings(report), Stream.of(summary)).toList();
            printed.retainAll(Set.copyOf(lines));
            lines.stream().filter(printed::add).forEach(line::note);
        }
        lastFailure = "";
    }

    void preview(ReturnReport report) {
        Listing listing = new Listing(
                "topic",
                "partition",
                "state",
                "promotedAt",
                "kafkaEnd",
                "end",
                "records",
                "fillers",
                json ? "estimatedMs" : "time",
                "problem");
        for (ReturnReport.Partition each : report.partitions()) {
            Object time = json ? each.work().time().toMillis() : about(each.work());
            listing.row(
                    each.id().topic(),
                    each.id().partition(),
                    Json.name(each.state()),
                    each.promotedAt(),
                    each.kafkaEnd(),
                    each.end(),
                    each.work().records(),
                    each.work().fillers(),
                    each.problem() == null ? time : null,
                    each.problem());
        }
        int all = report.partitions().size();
        print(report, listing, """
                The way back is open for %d of %s, with %s. Copying %s takes about %s.
                Transactions are not atomic on Kafka until the return ends, so start no consumer there before.
                Nothing was changed. Add --yes to do it.""".formatted(
                        all - report.count(ReturnReport.State.BLOCKED),
                        Amounts.count(all, "partition"),
                        Amounts.count(report.groups().size(), "group"),
                        Amounts.bytes(report.work().bytes()),
                        about(report.work())));
    }

    void result(ReturnReport report) {
        print(
                report,
                positions(report),
                report.isOk()
                        ? "Returned and verified %s, and moved %s. Start the applications on Kafka."
                                .formatted(
                                        Amounts.count(report.count(ReturnReport.State.RETURNED), "partition"),
                                        Amounts.count(report.groups().size(), "group"))
                        : "The return is not complete. Fix the problems, and repeat the command.");
    }

    private static String about(ReturnReport.Work work) {
        return Amounts.duration(work.time().plusMillis(999));
    }

    private static Listing positions(ReturnReport report) {
        Listing listing = new Listing("topic", "partition", "state", "promotedAt", "kafkaEnd", "end", "problem");
        report.partitions()
                .forEach(each -> listing.row(
                        each.id().topic(),
                        each.id().partition(),
                        Json.name(each.state()),
                        each.promotedAt(),
                        each.kafkaEnd(),
                        each.end(),
                        each.problem()));
        return listing;
    }

    private void print(ReturnReport report, Listing listing, String conclusion) {
        if (json) {
            out.println(Json.of(toJson(report, listing)));
            return;
        }
        listing.without("problem").print(out, false);
        findings(report).forEach(out::println);
        out.println(NEVER_TRAVELS);
        conclusion.lines().forEach(out::println);
    }

    private static Stream<String> findings(ReturnReport report) {
        return Stream.concat(
                        report.warnings().stream().map(text -> "warning: " + text),
                        report.allProblems().stream().map(text -> "problem: " + text))
                .map(Escapes::line);
    }

    private Map<String, Object> toJson(ReturnReport report, Listing partitions) {
        return Json.object(
                "link",
                link,
                "ok",
                report.isOk(),
                "offsetsBehind",
                report.behind(),
                "partitions",
                partitions.rows(),
                "groups",
                report.groups(),
                "problems",
                report.problems(),
                "warnings",
                report.warnings());
    }
}
