package io.flotilla.cli.cluster;

import io.flotilla.check.Violation.Kind;
import io.flotilla.check.live.Finding;
import io.flotilla.check.live.Outages.Outage;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Table;
import io.flotilla.client.clustertest.TestPlan;
import io.flotilla.client.clustertest.TestRun.Phase;
import io.flotilla.client.clustertest.Verdict;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Prints the progress and the verdict of {@code flotilla cluster test}. */
@NullMarked
final class VerdictFormat {
    private static final List<Kind> COUNTED =
            List.of(Kind.LOST_WRITE, Kind.DUPLICATE, Kind.REORDERED_SENDS, Kind.ABORTED_READ);

    private VerdictFormat() {}

    private static String name(Kind kind) {
        return switch (kind) {
            case LOST_WRITE -> "lost";
            case DUPLICATE -> "duplicated";
            case REORDERED_SENDS -> "reordered";
            case ABORTED_READ -> "aborted but read";
            case INVENTED_RECORD -> "never written";
            default -> Json.name(kind).replace('_', ' ');
        };
    }

    static String announcement(Phase phase, TestPlan plan) {
        return phase == Phase.WRITING
                ? "Writing %d records/s to %s-* (%s each, replication factor %d) for %s. Inject your faults now."
                        .formatted(
                                plan.rate(),
                                plan.name(),
                                Amounts.count(plan.partitions(), "partition"),
                                plan.replicationFactor(),
                                Amounts.duration(plan.length()))
                : "Reading every replica from its start. All brokers should be running.";
    }

    /** Fits a terminal of 80 columns beside the bar. */
    static String line(Verdict verdict) {
        List<Outage> outages = verdict.outages();
        Outage last = outages.isEmpty() ? null : outages.getLast();
        return "%d acked, %s, %s"
                .formatted(
                        verdict.acknowledged(),
                        Amounts.count(verdict.findings().size(), "violation"),
                        last == null || last.ended()
                                ? Amounts.count(verdict.outageCount(), "outage")
                                : "STALLED for " + seconds(last));
    }

    private static String seconds(Outage outage) {
        return String.format(Locale.ROOT, "%.1f s", outage.lengthMs() / 1_000.0);
    }

    private static Instant start(Verdict verdict, Outage outage) {
        return verdict.start().plusMillis(outage.startMs()).truncatedTo(ChronoUnit.MILLIS);
    }

    static void print(PrintWriter out, TestPlan plan, Verdict verdict) {
        Table counts = new Table("acknowledged", verdict.acknowledged());
        COUNTED.forEach(kind -> counts.row(name(kind), verdict.records(kind)));
        counts.row(
                "transactions",
                verdict.committedTransactions() + " committed, " + verdict.abortedTransactions() + " aborted");
        counts.row("outages", verdict.outageCount());
        counts.print(out);
        printOutages(out, verdict);
        out.println();
        verdict.unverified()
                .forEach(replica -> out.println("Not verified: " + replica + " could not be read to its end"));
        for (Finding finding : verdict.findings()) {
            String records = finding.records() == 0 ? "" : Amounts.count(finding.records(), "record") + " ";
            out.printf("%s: %s%s: %s%n", finding.partition(), records, name(finding.kind()), finding.text());
        }
        if (plan.keep() || !verdict.passed()) {
            out.printf(
                    "The records stay. To remove them: flotilla topic delete %s; flotilla group delete %s%n",
                    String.join(" ", plan.topics()), plan.name());
        }
        out.println(
                verdict.passed()
                        ? "PASSED: every acknowledged record was read once and in order."
                        : "FAILED: " + Amounts.count(verdict.findings().size(), "violation") + ".");
    }

    private static void printOutages(PrintWriter out, Verdict verdict) {
        if (verdict.outages().isEmpty()) {
            return;
        }
        out.println();
        for (Outage outage : verdict.outages()) {
            out.printf(
                    "%s  %s%s without %s%n",
                    start(verdict, outage).truncatedTo(ChronoUnit.SECONDS),
                    outage.ended() ? "" : "at least ",
                    seconds(outage),
                    String.join(", ", outage.affected()));
            Objects.requireNonNullElse(outage.cause(), "no error, only slow answers")
                    .lines()
                    .forEach(line -> out.println("    " + line));
        }
        if (verdict.outageCount() > verdict.outages().size()) {
            out.println("... and " + (verdict.outageCount() - verdict.outages().size()) + " more");
        }
    }

    static Map<String, Object> fields(TestPlan plan, Verdict verdict) {
        return Json.object(
                "passed", verdict.passed(),
                "start", verdict.start().truncatedTo(ChronoUnit.MILLIS),
                "lengthMs", verdict.length().toMillis(),
                "topics", plan.topics(),
                "group", plan.name(),
                "acknowledged", verdict.acknowledged(),
                "lost", verdict.records(Kind.LOST_WRITE),
                "duplicated", verdict.records(Kind.DUPLICATE),
                "reordered", verdict.records(Kind.REORDERED_SENDS),
                "abortedButRead", verdict.records(Kind.ABORTED_READ),
                "committedTransactions", verdict.committedTransactions(),
                "abortedTransactions", verdict.abortedTransactions(),
                "violations",
                        verdict.findings().stream().map(VerdictFormat::fields).toList(),
                "outageCount", verdict.outageCount(),
                "outages",
                        verdict.outages().stream()
                                .map(outage -> fields(verdict, outage))
                                .toList(),
                "unverified", verdict.unverified());
    }

    private static Map<String, Object> fields(Finding finding) {
        return Json.object(
                "kind", name(finding.kind()),
                "topic", finding.partition().topic(),
                "partition", finding.partition().number(),
                "records", finding.records(),
                "text", finding.text());
    }

    private static Map<String, Object> fields(Verdict verdict, Outage outage) {
        return Json.object(
                "start", start(verdict, outage),
                "lengthMs", outage.lengthMs(),
                "ended", outage.ended(),
                "affected", outage.affected(),
                "cause", outage.cause());
    }
}
