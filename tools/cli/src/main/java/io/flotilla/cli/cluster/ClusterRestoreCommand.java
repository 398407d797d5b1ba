package io.flotilla.cli.cluster;

import io.flotilla.cli.options.ConnectionOptions;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.cli.topic.CutText;
import io.flotilla.cli.topic.RestoreOptions;
import io.flotilla.client.restore.ClusterRestore;
import io.flotilla.client.restore.ClusterRestore.Report;
import io.flotilla.client.restore.Restore;
import io.flotilla.wire.message.RestoreTopicResponse.Partition;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code flotilla cluster restore}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "restore",
        description =
                "Restore a lost cluster from the object store: schemas, users, ACLs, quotas, settings, topics and offsets. It overwrites nothing; repeat it if it is interrupted.")
final class ClusterRestoreCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @ParentCommand
    private ClusterCommand parent;

    @Mixin
    private ConnectionOptions cluster;

    @Mixin
    private RestoreOptions options;

    @Option(
            names = "--yes",
            description = "Restore. Without it, only show what would return and what would be missing.")
    private boolean yes;

    @Option(names = "--dry-run", description = "Change nothing, which is the default.")
    private boolean dryRun;

    @Option(names = "--json", description = Json.HELP)
    private boolean json;

    @Override
    public void run() {
        new Usage(spec).require(!(yes && dryRun), "Give either --yes or --dry-run.");
        options.run(
                () -> parent.connect(cluster),
                null,
                !yes,
                (saved, restore) -> new ClusterRestore(restore, saved.chooseCluster(options.from())).run(),
                json ? this::printJson : this::print);
    }

    private void printJson(Report report, Restore.@Nullable ChosenCut chosen) {
        spec.commandLine()
                .getOut()
                .println(Json.of(Json.object(
                        "dryRun",
                        report.dryRun(),
                        "from",
                        report.source().clusterId(),
                        "stateSaved",
                        time(report.stateSavedMs()),
                        "offsetsSaved",
                        time(report.offsetsSavedMs()),
                        "cut",
                        CutText.json(report.topics(), chosen),
                        "state",
                        counts(report).rows(),
                        "topics",
                        topics(report).rows(),
                        "missing",
                        missing(report))));
    }

    private void print(Report report, Restore.@Nullable ChosenCut chosen) {
        PrintWriter out = spec.commandLine().getOut();
        out.printf(
                "%s from cluster %s%nLast saved change: state %s, offsets %s%n%n",
                report.dryRun() ? "Would restore" : "Restored",
                report.source().clusterId(),
                Listing.text(time(report.stateSavedMs())),
                Listing.text(time(report.offsetsSavedMs())));
        counts(report).print(out, false);
        out.println();
        topics(report).print(out, false);
        List<String> cut = CutText.lines(report.topics(), chosen);
        if (!cut.isEmpty()) {
            out.println();
            cut.forEach(out::println);
        }
        out.printf("%nMissing:%n");
        missing(report).forEach(what -> out.println("  " + what));
        if (!yes) {
            out.println();
            out.println(chosen == null ? "Nothing was changed. Add --yes to restore." : CutText.howToRestore(chosen));
        }
    }

    private static Listing counts(Report report) {
        Listing listing = new Listing("kind", "saved", "new");
        report.counts().forEach(count -> listing.row(count.kind(), count.saved(), count.added()));
        return listing;
    }

    private static Listing topics(Report report) {
        Listing listing = new Listing("topic", "outcome", "partitions", "bytes", "newestRecord", "groups");
        for (Restore.Result result : report.topics()) {
            List<Partition> partitions = result.partitions();
            String records = report.incomplete().contains(result.topic()) ? "incomplete" : "with records";
            listing.row(
                    result.topic().name(),
                    result.existed() ? "restored earlier" : records,
                    partitions.size(),
                    partitions.stream().mapToLong(Partition::bytes).sum(),
                    time(partitions.stream()
                            .mapToLong(Partition::maxTimestamp)
                            .max()
                            .orElse(0)),
                    result.groups().size());
        }
        report.unsaved()
                .forEach(topic -> listing.row(
                        topic.name(), topic.existed() ? "exists" : "empty", topic.partitions(), null, null, null));
        return listing;
    }

    private static List<String> missing(Report report) {
        List<String> missing = new ArrayList<>(List.of("whatever changed after the times above"));
        if (!report.unsaved().isEmpty()) {
            missing.add("the records and offsets of "
                    + Amounts.count(report.unsaved().size(), "topic") + " without backup.enable");
        }
        missing.addAll(report.missing());
        return missing;
    }

    private static @Nullable String time(long epochMs) {
        return epochMs <= 0 ? null : Instant.ofEpochMilli(epochMs).toString();
    }
}
