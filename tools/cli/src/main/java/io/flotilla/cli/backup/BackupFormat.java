package io.flotilla.cli.backup;

import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.backup.ClusterBackup;
import io.flotilla.client.backup.TopicBackup;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Prints {@code backup status}. */
final class BackupFormat {
    private static final int MAX_PROBLEMS = 20;

    private BackupFormat() {}

    static void print(ClusterBackup backup, PrintWriter out) {
        if (!backup.hasStore()) {
            out.println(ClusterBackup.NO_STORE);
            return;
        }
        String cluster = ClusterBackup.describe(backup.clusterLagMs());
        out.println("Topic definitions, ACLs, quotas, settings: " + cluster);
        out.println("Groups' progress: " + ClusterBackup.describe(backup.groupsLagMs()));
        backup.describeCut().ifPresent(cut -> out.println("Transactions: " + Escapes.line(cut)));
        out.println("Users: " + (backup.savesUsers() ? cluster : "not saved (backup.users.enable is false)"));
        out.println("Restores go back to: " + Objects.toString(backup.oldestCut(), "no earlier time"));
        out.println();
        listing(backup.topics()).print(out, false);
        int unsaved = backup.topics().size() - backup.savedTopics().size();
        if (unsaved > 0) {
            out.println();
            out.println("A restore would lack all records of " + Amounts.count(unsaved, "topic")
                    + ". Set backup.enable=true on a topic to save them.");
        }
        if (!backup.undoable().isEmpty()) {
            out.println();
            out.println("`flotilla topic restore TOPIC --as NAME --with-deleted` can still undo:");
            undoable(backup).print(out, false);
        }
        backup.advice().forEach(advice -> out.println("advice: " + Escapes.line(advice)));
        List<String> problems = backup.problems();
        problems.stream().limit(MAX_PROBLEMS).forEach(problem -> out.println("problem: " + Escapes.line(problem)));
        if (problems.size() > MAX_PROBLEMS) {
            out.println("and " + (problems.size() - MAX_PROBLEMS) + " more; --json lists all");
        }
    }

    private static Listing undoable(ClusterBackup backup) {
        Listing listing = new Listing("topic", "cause", "until", "partlyUntil");
        backup.undoable()
                .forEach(each ->
                        listing.row(each.topic(), each.cause(), time(each.untilMs()), time(each.lastUntilMs())));
        return listing;
    }

    private static String time(long epochMs) {
        return Instant.ofEpochSecond(epochMs / 1_000).toString();
    }

    private static Listing listing(List<TopicBackup> topics) {
        Listing listing = new Listing("topic", "state", "lag", "unsavedOffsets", "stored");
        for (TopicBackup topic : topics) {
            if (topic.reports().isEmpty()) {
                listing.row(topic.name(), topic.state().label());
            } else {
                listing.row(
                        topic.name(),
                        topic.state().label(),
                        Amounts.duration(Duration.ofMillis(topic.lagMs())),
                        topic.unsavedOffsets(),
                        Amounts.bytes(topic.storedBytes()));
            }
        }
        return listing;
    }

    static Map<String, Object> json(ClusterBackup backup) {
        return Json.object(
                "hasStore",
                backup.hasStore(),
                "caughtUp",
                backup.isCaughtUp(),
                "clusterLagMs",
                backup.clusterLagMs(),
                "groupsLagMs",
                backup.groupsLagMs(),
                "cutLagMs",
                backup.cutLagMs() < 0 ? null : backup.cutLagMs(),
                "cutObstacle",
                backup.cutObstacle(),
                "oldestCut",
                Objects.toString(backup.oldestCut(), null),
                "savesUsers",
                backup.savesUsers(),
                "topics",
                backup.topics().stream().map(BackupFormat::json).toList(),
                "undoable",
                undoable(backup).rows(),
                "problems",
                backup.problems(),
                "advice",
                backup.advice());
    }

    private static Map<String, Object> json(TopicBackup topic) {
        Listing partitions = new Listing("partition", "savedOffset", "endOffset", "lagMs", "storedBytes", "problem");
        topic.reports()
                .forEach((number, report) -> partitions.row(
                        number,
                        report.savedOffset() < 0 ? null : report.savedOffset(),
                        report.highWatermark(),
                        report.lagMs(),
                        report.storedBytes(),
                        report.problem()));
        return Json.object(
                "name",
                topic.name(),
                "state",
                Json.name(topic.state()),
                "lagMs",
                topic.reports().isEmpty() ? null : topic.lagMs(),
                "storedBytes",
                topic.storedBytes(),
                "partitions",
                partitions.rows());
    }
}
