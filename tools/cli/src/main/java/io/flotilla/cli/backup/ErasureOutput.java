package io.flotilla.cli.backup;

import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.client.backup.ErasureReport;
import io.flotilla.client.backup.ErasureReport.Remnant;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Map;

/** The part of {@code backup verify} that tells which objects still hold deleted records. */
final class ErasureOutput {
    private ErasureOutput() {}

    static Map<String, Object> toJson(ErasureReport report) {
        return Json.object(
                "complete", report.isComplete(),
                "remaining",
                        report.remnants().stream().map(ErasureOutput::toJson).toList(),
                "unchecked", report.unchecked());
    }

    private static Map<String, Object> toJson(Remnant remnant) {
        return Json.object(
                "topic", remnant.topic(),
                "partition", remnant.partition(),
                "logStartOffset", remnant.logStartOffset(),
                "objects", remnant.objects(),
                "reason", remnant.reason().toLowerCase(Locale.ROOT),
                "key", remnant.key(),
                "until", remnant.until() == null ? null : remnant.until().toString());
    }

    static void print(ErasureReport report, PrintWriter out, PrintWriter err) {
        if (report.isComplete() && report.hasDeletions()) {
            out.println("No object holds a record below its log's start");
        }
        report.remnants().forEach(remnant -> out.println(Escapes.line(describe(remnant))));
        if (!report.unchecked().isEmpty()) {
            err.println(
                    "Could not check for deleted records in "
                            + Escapes.line(report.unchecked().get(0))
                            + (report.unchecked().size() > 1
                                    ? " and " + (report.unchecked().size() - 1) + " more"
                                    : "")
                            + ": the leader is unavailable or runs an older release, or the store keeps a topic that is no longer saved");
        }
    }

    private static String describe(Remnant remnant) {
        if (remnant.reason().equals(ErasureReport.DEAD_LETTERS)) {
            return "%s: deleted records, such as those below offset %d of partition %d, stay in %s of %s: %s"
                    .formatted(
                            remnant.topic(),
                            remnant.logStartOffset(),
                            remnant.partition(),
                            Amounts.count(remnant.objects(), "dead letter"),
                            remnant.key(),
                            remnant.description());
        }
        return "%s-%d: deleted records below offset %d stay in %s %s, such as %s: %s"
                .formatted(
                        remnant.topic(),
                        remnant.partition(),
                        remnant.logStartOffset(),
                        Amounts.count(remnant.objects(), "object"),
                        remnant.until() == null ? "indefinitely" : "until " + remnant.until(),
                        remnant.key(),
                        remnant.description());
    }
}
