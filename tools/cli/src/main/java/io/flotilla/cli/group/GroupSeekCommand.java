package io.flotilla.cli.group;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.Confirmation;
import io.flotilla.cli.options.TimeArgument;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupPause;
import io.flotilla.client.groups.GroupType;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.groups.Seek;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.Topics;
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

/** {@code flotilla group seek}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "seek",
        description = {
            "Set where a group of any type reads next.",
            "A group with members must be paused, or needs --live. A share group forgets what it has acknowledged in these partitions."
        })
final class GroupSeekCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "GROUP", description = "Its id.")
    private String id;

    @Option(names = "--to-start", description = "To the oldest record.")
    private boolean toStart;

    @Option(names = "--to-end", description = "Past the newest record.")
    private boolean toEnd;

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description = "To the first record of this time or later, else to the end: " + TimeArgument.FORMS + ".")
    private @Nullable Instant time;

    @Option(names = "--to-offset", paramLabel = "N", description = "To this offset, which each partition must have.")
    private @Nullable Long offset;

    @Option(
            names = "--shift-by",
            paramLabel = "N",
            description = "By N offsets from the group's offset, back if N is negative, at most to the start or end.")
    private @Nullable Long shift;

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            split = ",",
            description = "In these topics (default: the partitions that the group has offsets for).")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--partition", paramLabel = "N", split = ",", description = "Only these partitions of --topic.")
    private List<Integer> numbers = new ArrayList<>();

    @Option(
            names = "--create",
            paramLabel = "TYPE",
            description = "Create the group if it does not exist, for members of this type: consumer or share.")
    private @Nullable GroupType create;

    @Option(names = "--live", description = "Pause the group, seek it and resume it, while its members keep running.")
    private boolean live;

    @Mixin
    private PauseWaitOption waitOption;

    @Option(names = "--yes", description = Confirmation.HELP)
    private boolean yes;

    @Option(names = "--dry-run", description = "Show the new offsets, and change nothing.")
    private boolean dryRun;

    @Option(names = "--json", description = Json.HELP)
    private boolean json;

    @Override
    public void run() {
        Usage usage = new Usage(spec);
        usage.require(
                usage.given("--to-time", "--to-offset", "--shift-by") + (toStart ? 1 : 0) + (toEnd ? 1 : 0) == 1,
                "Give exactly one of --to-start, --to-end, --to-time, --to-offset, --shift-by.");
        usage.require(offset == null || offset >= 0, "--to-offset must be 0 or more");
        usage.require(numbers.isEmpty() || !topics.isEmpty(), "--partition needs --topic");
        usage.require(create == null || !topics.isEmpty(), "--create needs --topic");
        usage.require(create == null || !live, "--live needs a group that exists, so omit --create");
        usage.require(create == null || shift == null, "--shift-by needs a group with offsets, so omit --create");
        GroupPause.Wait wait = waitOption.toWait(spec);
        try (KafkaClient client = cluster.connect()) {
            Group group = new Groups(client).find(id).orElseGet(this::newGroup);
            if (create != null && (create == GroupType.SHARE) != (group.type() == GroupType.SHARE)) {
                throw new CommandException("group " + id + " exists as a " + group.type() + " group");
            }
            List<TopicPartition> partitions = partitions(client, group);
            Seek seek = shift == null
                    ? Seek.plan(client, group, partitions, position())
                    : Seek.shift(client, group, partitions, shift);
            Preview preview = seek.preview(live).withTime(position(), TimeArgument.LOCAL);
            cluster.confirmation(client).require(preview, yes || dryRun);
            GroupPause pause = new GroupPause(client, id);
            if (!dryRun
                    && (live || (!group.members().isEmpty() && pause.describe().isPresent()))) {
                seek = seek.applyLive(wait);
                seek.caution().ifPresent(spec.commandLine().getErr()::println);
                pause.describe().ifPresent(spec.commandLine().getErr()::println);
            } else if (!dryRun) {
                seek.apply();
            }
            print(seek.steps());
        }
    }

    private Group newGroup() {
        if (create == null) {
            throw new CommandException(
                    "no group " + id + "; `flotilla group list` shows all groups, and --create makes a new one");
        }
        return Group.empty(id, create);
    }

    private List<TopicPartition> partitions(KafkaClient client, Group group) {
        if (!topics.isEmpty()) {
            return topics.stream()
                    .distinct()
                    .flatMap(topic -> new Topics(client).partitions(topic, numbers).stream())
                    .toList();
        }
        List<TopicPartition> known = group.partitions().stream()
                .filter(Group.Progress::isClaimed)
                .filter(progress -> shift == null || progress.offset() != null)
                .map(Group.Progress::partition)
                .toList();
        if (known.isEmpty()) {
            throw new CommandException("group " + id + " has no offsets"
                    + (shift == null ? "; name the topics with --topic" : " to shift"));
        }
        return known;
    }

    private Position position() {
        if (offset != null) {
            return new Position.Offset(offset);
        }
        if (time != null) {
            return new Position.Time(time);
        }
        return toStart ? new Position.Start() : new Position.End();
    }

    private void print(List<Seek.Step> steps) {
        PrintWriter out = spec.commandLine().getOut();
        Listing listing = new Listing("topic", "partition", "offset", "newOffset");
        for (Seek.Step step : steps) {
            listing.row(step.partition().topic(), step.partition().partition(), step.offset(), step.newOffset());
        }
        listing.print(out, json);
        if (!json) {
            out.println(dryRun ? "Dry run: nothing was changed" : "Set the offsets of group " + id);
        }
    }
}
