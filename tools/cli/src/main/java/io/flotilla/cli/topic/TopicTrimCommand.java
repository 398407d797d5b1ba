package io.flotilla.cli.topic;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.Confirmation;
import io.flotilla.cli.options.PauseWaitOption;
import io.flotilla.cli.options.TimeArgument;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.Position;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.deletion.Trim;
import io.flotilla.client.groups.GroupPause;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.Topics;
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
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla topic trim}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "trim",
        description = {
            "Delete a topic's oldest records for good.",
            "First moves the groups that it passes to the first kept record, and pauses running ones for that. If a group cannot move, nothing is deleted.",
            "Also erases the records' copies in built-in dead-letter topics."
        })
final class TopicTrimCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "TOPIC", description = "Its name.")
    private String topic;

    @Option(names = "--before-offset", paramLabel = "N", description = "Delete the records before this offset.")
    private @Nullable Long offset;

    @Option(
            names = "--before-time",
            paramLabel = "TIME",
            description = "Delete up to the first record of this time or later: " + TimeArgument.FORMS + ".")
    private @Nullable Instant time;

    @Option(names = "--all", description = "Delete all records.")
    private boolean all;

    @Option(names = "--partition", paramLabel = "N", split = ",", description = "Only these partitions.")
    private List<Integer> partitions = new ArrayList<>();

    @Option(
            names = "--ignore-groups",
            description =
                    "Move no group. By default, a consumer whose offset is deleted then skips the kept records too.")
    private boolean ignoresGroups;

    @Option(
            names = "--discard-dead-letters",
            description = "Go on if erasing the records' dead letters also discards those of other records.")
    private boolean discardsLetters;

    @Mixin
    private PauseWaitOption waitOption;

    @Option(names = "--yes", description = Confirmation.HELP)
    private boolean yes;

    @Option(names = "--dry-run", description = "Show what would be deleted, and change nothing.")
    private boolean dryRun;

    @Option(names = "--json", description = Json.HELP)
    private boolean json;

    @Override
    public void run() {
        Usage usage = new Usage(spec);
        usage.require(
                usage.given("--before-offset", "--before-time") + (all ? 1 : 0) == 1,
                "Give exactly one of --before-offset, --before-time, --all.");
        usage.require(offset == null || offset >= 0, "--before-offset must be 0 or more");
        GroupPause.Wait wait = waitOption.toWait(spec);
        try (KafkaClient client = cluster.connect()) {
            Trim planned = Trim.plan(client, new Topics(client).partitions(topic, partitions), position());
            Trim chosen = ignoresGroups ? planned.ignoringGroups() : planned;
            Trim trim = discardsLetters ? chosen.discardingLetters() : chosen;
            new HoldWarnings(client, topic, spec).ofTrim(trim.steps());
            confirm(cluster.confirmation(client), trim.preview(TimeArgument.LOCAL));
            print(trim.steps(), dryRun ? 0 : trim.apply(wait));
        }
    }

    private void confirm(Confirmation confirmation, Preview preview) {
        if (preview.loses(Preview.Loss.Kind.OLDER_RECORDS)) {
            confirmation.requireConsent(
                    preview,
                    yes || dryRun,
                    "the pause would give a running group older records; wait until it has read on, or add --yes");
        } else {
            confirmation.require(preview, yes || dryRun);
        }
    }

    private Position position() {
        if (offset != null) {
            return new Position.Offset(offset);
        }
        return time != null ? new Position.Time(time) : new Position.End();
    }

    private void print(List<Trim.Step> steps, int movedGroups) {
        PrintWriter out = spec.commandLine().getOut();
        Listing listing = new Listing("topic", "partition", "start", "newStart");
        for (Trim.Step step : steps) {
            listing.row(topic, step.partition().partition(), step.start(), step.newStart());
        }
        listing.print(out, json);
        if (!json && movedGroups > 0) {
            out.println("Moved " + Amounts.count(movedGroups, "group") + " to the first kept record");
        }
        if (!json) {
            out.println(dryRun ? "Dry run: nothing was deleted" : "Trimmed topic " + topic);
        }
    }
}
