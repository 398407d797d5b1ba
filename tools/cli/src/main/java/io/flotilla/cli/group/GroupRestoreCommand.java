package io.flotilla.cli.group;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.TimeArgument;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.cli.output.ProgressLine;
import io.flotilla.cli.output.Terminal;
import io.flotilla.cli.topic.CutText;
import io.flotilla.cli.topic.RestoreRun;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.restore.Application;
import io.flotilla.client.restore.Application.ResetPolicy;
import io.flotilla.client.restore.ApplicationRestore;
import io.flotilla.client.restore.ApplicationRestore.Report;
import io.flotilla.client.restore.ApplicationRestore.RestoredTopic;
import io.flotilla.client.restore.Restore;
import io.flotilla.wire.message.RestoreTopicResponse.Partition;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla group restore}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "restore",
        description = {
            "Take an application back to an earlier time, under new names: its outputs, its Kafka Streams state and its offsets.",
            "It overwrites nothing; repeat it if it is interrupted."
        })
final class GroupRestoreCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "GROUP", description = "Its group.id, or its application.id in Kafka Streams.")
    private String group;

    @Option(names = "--as", paramLabel = "GROUP", required = true, description = "The id for the fixed application.")
    private String newGroup;

    @Option(
            names = "--until-time",
            paramLabel = "TIME",
            required = true,
            description = "Go back to the last cut before this time: " + TimeArgument.FORMS + ".")
    private Instant until;

    @Option(
            names = "--output",
            paramLabel = "TOPIC=NAME",
            description = "A topic that the application writes, and its new name. Give each, except state topics.")
    private Map<String, String> outputs = new LinkedHashMap<>();

    @Option(
            names = "--reset-policy",
            paramLabel = "POLICY",
            description =
                    "The application's auto.offset.reset, earliest or latest, for partitions without an offset at the cut.")
    private @Nullable ResetPolicy resetPolicy;

    @Option(names = "--at-cut", description = "Take the cut although it is much older than the time.")
    private boolean atCut;

    @Option(names = "--yes", description = "Restore. Without it, only show what would return.")
    private boolean yes;

    @Option(names = "--dry-run", description = "Change nothing, which is the default.")
    private boolean dryRun;

    @Option(names = "--json", description = Json.HELP)
    private boolean json;

    @Override
    public void run() {
        Usage usage = new Usage(spec);
        usage.require(!(yes && dryRun), "Give either --yes or --dry-run.");
        usage.require(!newGroup.isEmpty() && !newGroup.equals(group), "--as needs a new id for the group.");
        outputs.forEach((topic, name) ->
                usage.require(!name.isEmpty() && !name.equals(topic), "--output needs a new name for " + topic + "."));
        Restore restore;
        Report report;
        try (KafkaClient client = cluster.connect();
                ProgressLine line = new ProgressLine(spec.commandLine().getErr(), Terminal.shows("stderr"))) {
            restore = Restore.ofOwnCluster(client, until, atCut, !yes, RestoreRun.progress(line));
            report = new ApplicationRestore(restore, new Application(group, newGroup, outputs, resetPolicy)).run();
        }
        Restore.ChosenCut cut = restore.chosenCut().orElseThrow();
        if (json) {
            printJson(report, cut);
        } else {
            print(report, cut);
        }
        RestoreRun.finish(restore, spec.commandLine());
    }

    private void printJson(Report report, Restore.ChosenCut cut) {
        spec.commandLine()
                .getOut()
                .println(Json.of(Json.object(
                        "dryRun", !yes,
                        "group", newGroup,
                        "existed", report.finishedEarlier(),
                        "cut", CutText.json(results(report), cut),
                        "topics", topics(report).rows(),
                        "inputs", inputs(report).rows())));
    }

    private void print(Report report, Restore.ChosenCut cut) {
        PrintWriter out = spec.commandLine().getOut();
        String verb = yes ? "Restored" : "Would restore";
        out.printf("%s group %s as %s%n%n", report.finishedEarlier() ? "Already restored" : verb, group, newGroup);
        topics(report).print(out, false);
        out.println();
        inputs(report).print(out, false);
        out.println();
        CutText.lines(results(report), cut).forEach(out::println);
        out.println();
        if (!yes) {
            out.println(CutText.howToRestore(cut));
        } else if (!report.finishedEarlier()) {
            out.println("Start the fixed application as " + newGroup
                    + (outputs.isEmpty() ? "" : ", and let it write to ") + String.join(", ", outputs.values()));
        }
    }

    private static List<Restore.Result> results(Report report) {
        return report.topics().stream().map(RestoredTopic::result).toList();
    }

    private static Listing topics(Report report) {
        Listing listing = new Listing("topic", "as", "kind", "partitions", "bytes");
        for (RestoredTopic topic : report.topics()) {
            List<Partition> partitions = topic.result().partitions();
            listing.row(
                    topic.result().topic().name(),
                    topic.newName(),
                    topic.isState() ? "state" : "output",
                    partitions.size(),
                    partitions.stream().mapToLong(Partition::bytes).sum());
        }
        return listing;
    }

    private static Listing inputs(Report report) {
        Listing listing = new Listing("input", "partition", "offset", "oldOffset");
        report.inputs()
                .forEach(input -> listing.row(
                        input.partition().topic(), input.partition().partition(), input.offset(), input.oldOffset()));
        return listing;
    }
}
