package io.flotilla.cli.mirror;

import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.mirror.FailoverCost;
import io.flotilla.client.mirror.MirrorLink;
import io.flotilla.client.mirror.MirrorState;
import io.flotilla.client.mirror.MirrorTopic;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prints links for people. The source chooses most of the text, so all of it is escaped.
 *
 * @param nowMs milliseconds since 1970
 */
record StatusFormat(PrintWriter out, long nowMs) {
    private static final int MAX_NAMES = 10;
    private static final int MAX_LINES = 20;

    static Listing listing(List<MirrorLink> links) {
        Listing listing = new Listing("link", "state", "sourceCluster", "mirrors", "topics", "groups", "acls");
        for (MirrorLink link : links) {
            listing.row(
                    link.name(),
                    link.state(),
                    link.sourceClusterId(),
                    link.topics().size(),
                    link.topicPattern(),
                    link.groupPattern(),
                    link.acls());
        }
        return listing;
    }

    void print(List<MirrorLink> links, boolean partitions) {
        if (links.isEmpty()) {
            out.println("There are no mirror links; `flotilla mirror create` makes one.");
        }
        for (int i = 0; i < links.size(); i++) {
            if (i > 0) {
                out.println();
            }
            print(links.get(i), partitions);
        }
    }

    private void print(MirrorLink link, boolean partitions) {
        line("Link %s  %s  source cluster %s".formatted(link.name(), link.state(), link.sourceClusterId()));
        if (!link.deleted()) {
            printSettings(link);
        }
        if (link.topics().isEmpty()) {
            line("It has no mirror topics yet.");
        } else {
            (partitions ? partitions(link) : topics(link)).print(out, false);
        }
        link.trial().ifPresent(trial -> line((link.returnProblem().isPresent() ? "Warning: " : "Trial: ") + trial));
        limited(problems(link).stream().map(problem -> "Problem: " + problem).toList());
        limited(link.topics().stream()
                .filter(topic -> topic.skippedOffsets() > 0)
                .map(topic -> "Lost: the source deleted %s of %s before they were copied"
                        .formatted(Amounts.count(topic.skippedOffsets(), "offset"), topic.name()))
                .toList());
        limited(link.waits().stream()
                .map(wait -> "Promotion of %s: %s".formatted(wait.name(), wait.reason()))
                .toList());
        printCost(link, true);
    }

    /** Prints what a failover would lose and repeat, and what applications would miss afterwards. */
    private void printCost(MirrorLink link, boolean rewinds) {
        FailoverCost cost = FailoverCost.of(link);
        if (!cost.mirrors().isEmpty()) {
            cost.describe(nowMs).forEach(this::line);
            if (link.groupPattern() != null) {
                line("Groups repeat what they have read since their offsets were last copied, %s."
                        .formatted(link.lastSyncMs() == null ? "at an unknown time" : ago(link.lastSyncMs())));
            }
            limited(cost.groups().stream()
                    .map(group -> describe(group, rewinds))
                    .toList());
            if (!cost.groupsInUse().isEmpty()) {
                line(
                        "These groups are in use here and keep their offsets, so they skip input whose output was not copied: "
                                + some(cost.groupsInUse()));
            }
        }
        limited(link.warnings().stream().map(warning -> "Warning: " + warning).toList());
        limited(link.omissions().stream()
                .map(notice -> "Not copied: %s %s: %s".formatted(notice.kind(), notice.name(), notice.reason()))
                .toList());
    }

    private static String describe(FailoverCost.GroupCost cost, boolean rewinds) {
        if (!rewinds) {
            return "Group %s skips up to %s whose output may be missing."
                    .formatted(cost.group(), Amounts.count(cost.repeated() + cost.deleted(), "record"));
        }
        return "Group %s also repeats %s whose output may be missing."
                        .formatted(cost.group(), Amounts.count(cost.repeated(), "record"))
                + (cost.deleted() == 0
                        ? ""
                        : " It cannot repeat " + cost.deleted() + " more, which the mirrors no longer have.");
    }

    private void printSettings(MirrorLink link) {
        line("Topics %s  groups %s  ACLs %s  rate %s"
                .formatted(
                        link.topicPattern(),
                        link.groupPattern() == null ? "none" : link.groupPattern(),
                        link.acls() ? "yes" : "no",
                        link.bytesPerSecond() == null
                                ? "unlimited"
                                : Amounts.bytes(link.bytesPerSecond()) + "/s per broker"));
        if (link.lastSyncMs() != null) {
            line("Synced with the source %s; offsets of %s copied"
                    .formatted(ago(link.lastSyncMs()), Amounts.count(link.copiedGroups(), "group")));
        }
    }

    private Listing topics(MirrorLink link) {
        Listing listing = new Listing("topic", "stage", "state", "partitions", "copied", "lag", "behind", "sourceSeen");
        for (MirrorTopic topic : link.topics()) {
            Integer percent = topic.percentCopied();
            listing.row(
                    topic.name(),
                    topic.stage().label(),
                    topic.state().label(),
                    topic.partitions().size(),
                    percent == null ? null : percent + "%",
                    topic.lag(),
                    duration(topic.lagMs()),
                    ago(topic.sourceSeenMs()));
        }
        return listing;
    }

    private Listing partitions(MirrorLink link) {
        Listing listing =
                new Listing("partition", "state", "start", "copiedTo", "sourceEnd", "lag", "behind", "sourceSeen");
        link.partitions().forEach(partition -> {
            Long lag = partition.state() == MirrorState.PROMOTED ? null : partition.lag();
            listing.row(
                    partition.id(),
                    partition.state().label(),
                    partition.startOffset(),
                    partition.copiedOffset(),
                    partition.sourceEnd(),
                    lag,
                    lag == null ? null : duration(partition.lagMs()),
                    ago(partition.sourceSeenMs()));
        });
        return listing;
    }

    /** Returns the link's own problem, then those of its partitions. */
    static List<String> problems(MirrorLink link) {
        return Stream.concat(
                        Stream.ofNullable(link.problem()),
                        link.troubles().stream().map(trouble -> some(trouble.partitions()) + ": " + trouble.text()))
                .toList();
    }

    /** Prints what a failover would cost, with or without rewinding groups, and taking the newest records. */
    void printRisk(MirrorLink link, boolean rewinds, boolean newestRecords) {
        Listing listing = new Listing("topic", "state", "lastKnownLag", "measured", "openTransactions");
        for (MirrorTopic topic : link.topics()) {
            Long lag = topic.lag();
            listing.row(
                    topic.name(),
                    topic.state().label(),
                    lag == null ? "unknown" : lag,
                    lag == null ? null : ago(topic.sourceSeenMs()),
                    topic.openTransactions());
        }
        listing.print(out, false);
        line("These topics will lack the lag, and all that the source accepted after it was measured.");
        if (newestRecords || FailoverCost.of(link).cutMs() == null) {
            line(
                    "Open transactions are aborted. A transaction may end committed in one partition and aborted in another.");
        }
        if (link.lastSyncMs() == null) {
            line(
                    "The metadata leader has not reached the source, so it cannot name split groups or missing topics and settings.");
        }
        printCost(link, rewinds);
    }

    private @Nullable String ago(@Nullable Long thenMs) {
        return thenMs == null ? null : duration(Math.max(0, nowMs - thenMs)) + " ago";
    }

    private static @Nullable String duration(@Nullable Long millis) {
        return millis == null ? null : Amounts.duration(Duration.ofMillis(millis));
    }

    /** Returns the first few names. */
    static String some(List<?> names) {
        String first = names.stream().limit(MAX_NAMES).map(String::valueOf).collect(Collectors.joining(", "));
        return Escapes.line(first) + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "");
    }

    private void limited(List<String> lines) {
        lines.stream().limit(MAX_LINES).forEach(this::line);
        if (lines.size() > MAX_LINES) {
            line("... and " + (lines.size() - MAX_LINES) + " more; --json shows all");
        }
    }

    private void line(String text) {
        out.println(Escapes.line(text));
    }
}
