package io.flotilla.cli.mirror;

import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.client.mirror.verify.Comparison;
import io.flotilla.client.mirror.verify.Comparison.Reason;
import io.flotilla.client.mirror.verify.MirrorVerification.Result;
import io.flotilla.wire.message.DescribeMirrorsResponse.Notice;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Prints what {@code mirror verify} found.
 *
 * @param notCopied the selected topics of the source that have no mirror, with the reason
 */
record VerificationFormat(List<Result> results, List<Notice> notCopied) {
    private static final int ITEMS_SHOWN = 5;

    /** A mirror that still copies may lag, but a promoted topic never gets what it lacks. */
    boolean isOk() {
        return comparisons().size() == results.size()
                && differing() == 0
                && results.stream().noneMatch(result -> result.lacking() > 0 && (result.promoted() || records() == 0));
    }

    void print(PrintWriter out) {
        Map<Reason, List<String>> leftOut = new EnumMap<>(Reason.class);
        Map<String, List<String>> failures = new LinkedHashMap<>();
        for (Result result : results) {
            Comparison comparison = result.comparison();
            if (comparison == null) {
                failures.computeIfAbsent(String.valueOf(result.failure()), first -> new ArrayList<>())
                        .add(result.partition().toString());
                continue;
            }
            comparison
                    .differences()
                    .forEach(difference -> out.printf(
                            "Topic %s, partition %d, offset %d, field %s: %s%n",
                            result.partition().topic(),
                            result.partition().partition(),
                            difference.offset(),
                            Json.name(difference.field()),
                            difference.detail()));
            comparison
                    .leftOut()
                    .forEach(range -> leftOut.computeIfAbsent(range.reason(), first -> new ArrayList<>())
                            .add("%s %d to %d".formatted(result.partition(), range.start(), range.end() - 1)));
        }
        leftOut.forEach((reason, ranges) ->
                out.printf("Offsets left out because %s:%n  %s%n", reason.text(), abridged(ranges)));
        failures.forEach((failure, partitions) ->
                out.printf("Could not verify %s:%n  %s%n", abridged(partitions), Escapes.line(failure)));
        List<String> overtaken = results.stream()
                .filter(result -> result.promoted() && result.lacking() > 0)
                .map(result -> result.partition().toString())
                .toList();
        if (!overtaken.isEmpty()) {
            out.printf(
                    "The source has more records than these promoted partitions, which the link no longer copies:%n  %s%n"
                            + "  Move the source's producers, or see \"Move again after a return\" in docs/operate/mirroring.md.%n",
                    abridged(overtaken));
        }
        if (!notCopied.isEmpty()) {
            out.printf(
                    "The link does not copy these topics; `flotilla mirror status` says why:%n  %s%n",
                    Escapes.line(abridged(notCopied.stream().map(Notice::name).toList())));
        }
        out.println(summary());
    }

    private String verdict() {
        long lacking = results.stream().mapToLong(Result::lacking).sum();
        if (differing() > 0) {
            return "differences in " + differing();
        }
        String compared = records() == 0 ? "nothing to compare" : "these match";
        if (lacking > 0) {
            return compared + ", but this cluster lacks " + Amounts.count(lacking, "offset") + " of the source";
        }
        if (!notCopied.isEmpty()) {
            return compared + ", but the link leaves out " + Amounts.count(notCopied.size(), "topic");
        }
        return records() == 0 || !isOk() ? compared : "no difference";
    }

    private long records() {
        return comparisons().stream().mapToLong(Comparison::records).sum();
    }

    private String summary() {
        List<Comparison> comparisons = comparisons();
        long compacted = comparisons.stream().mapToLong(Comparison::compacted).sum();
        int failed = results.size() - comparisons.size();
        return "Compared %s in %s: %s.%s%s"
                .formatted(
                        Amounts.count(records(), "record"),
                        Amounts.count(comparisons.size(), "partition"),
                        verdict(),
                        compacted == 0 ? "" : " In compacted topics, only one side has " + compacted + " more.",
                        failed == 0 ? "" : " Could not verify " + Amounts.count(failed, "partition") + ".");
    }

    private static String abridged(List<String> items) {
        int rest = items.size() - ITEMS_SHOWN;
        return rest <= 0
                ? String.join(", ", items)
                : String.join(", ", items.subList(0, ITEMS_SHOWN)) + " and " + rest + " more (--json lists all)";
    }

    Map<String, Object> toJson(String link) {
        return Json.object(
                "link", link,
                "ok", isOk(),
                "notCopied", notCopied.stream().map(Notice::name).toList(),
                "partitions", results.stream().map(VerificationFormat::toJson).toList());
    }

    private static Map<String, Object> toJson(Result result) {
        Map<String, Object> json = Json.object(
                "topic", result.partition().topic(),
                "partition", result.partition().partition(),
                "failure", result.failure());
        Comparison comparison = result.comparison();
        if (comparison != null) {
            json.put("start", comparison.start());
            json.put("end", comparison.end());
            json.put("records", comparison.records());
            json.put("lacking", result.lacking());
            json.put("compacted", comparison.compacted());
            json.put(
                    "differences",
                    comparison.differences().stream()
                            .map(difference -> Json.object(
                                    "offset", difference.offset(),
                                    "field", Json.name(difference.field()),
                                    "detail", difference.detail()))
                            .toList());
            json.put(
                    "leftOut",
                    comparison.leftOut().stream()
                            .map(range -> Json.object(
                                    "start", range.start(), "end", range.end(), "reason", Json.name(range.reason())))
                            .toList());
        }
        return json;
    }

    private List<Comparison> comparisons() {
        return results.stream().map(Result::comparison).filter(Objects::nonNull).toList();
    }

    private long differing() {
        return comparisons().stream()
                .filter(comparison -> !comparison.differences().isEmpty())
                .count();
    }
}
