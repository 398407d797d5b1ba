package io.flotilla.cli.group;

import com.google.re2j.Pattern;
import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.Bulk;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.Confirmation;
import io.flotilla.cli.options.PauseWaitOption;
import io.flotilla.cli.options.TimeArgument;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Escapes;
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
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.Topics;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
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
            "Set where groups of any type read next.",
            "A group with members must be paused, or needs --live. A share group forgets what it has acknowledged in these partitions."
        })
final class GroupSeekCommand implements Runnable {
    static final String NO_MATCH =
            "no group with offsets matches; a pattern must match the whole id, as in 'report-.*'";

    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "GROUP", description = "The groups' ids (default with --from-file: all that it names).")
    private List<String> ids = new ArrayList<>();

    @Option(
            names = "--regex",
            description =
                    "Each GROUP is a regular expression for whole ids. A match moves only in partitions that it reads. The groups of redrives never match.")
    private boolean regex;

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
            names = "--from-file",
            paramLabel = "FILE",
            description = "To the offsets in this CSV file, from `group export` or Kafka's --export.")
    private @Nullable Path file;

    @Option(
            names = "--backward-only",
            description =
                    "Never move forward: a group keeps an offset that is before the target, and gets none where it has none.")
    private boolean backwardOnly;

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

    @Option(names = "--yes", description = Confirmation.HELP + " A script needs it to skip records with --to-time.")
    private boolean yes;

    @Option(names = "--dry-run", description = "Show the new offsets, and change nothing.")
    private boolean dryRun;

    @Option(names = "--json", description = Json.HELP)
    private boolean json;

    private void checkOptions(Usage usage) {
        usage.require(!ids.isEmpty() || file != null, "Missing required parameter: 'GROUP'");
        usage.require(
                usage.given("--to-time", "--to-offset", "--shift-by", "--from-file")
                                + (toStart ? 1 : 0)
                                + (toEnd ? 1 : 0)
                        == 1,
                "Give exactly one of --to-start, --to-end, --to-time, --to-offset, --shift-by, --from-file.");
        usage.require(offset == null || offset >= 0, "--to-offset must be 0 or more");
        usage.require(numbers.isEmpty() || !topics.isEmpty(), "--partition needs --topic");
        usage.require(create == null || !topics.isEmpty() || file != null, "--create needs --topic");
        usage.require(file == null || !regex, "--from-file takes ids, so omit --regex");
        usage.require(create == null || !live, "--live needs a group that exists, so omit --create");
        usage.require(create == null || shift == null, "--shift-by needs a group with offsets, so omit --create");
        usage.require(
                create == null || !(regex || backwardOnly),
                "--regex and --backward-only need groups that exist, so omit --create");
    }

    @Override
    public void run() {
        Usage usage = new Usage(spec);
        checkOptions(usage);
        OffsetFile saved = file == null ? null : OffsetFile.read(file);
        if (saved != null && ids.isEmpty()) {
            ids = saved.groups();
        }
        List<Pattern> patterns = regex ? ids.stream().map(usage::pattern).toList() : List.of();
        GroupPause.Wait wait = waitOption.toWait(spec);
        try (KafkaClient client = cluster.connect()) {
            Map<String, Seek> seeks = new LinkedHashMap<>();
            for (Group group : regex ? matches(client, patterns) : named(client)) {
                seeks.put(group.id(), plan(client, group, saved));
            }
            Preview preview = Preview.all(seeks.values().stream()
                    .map(seek -> seek.preview(pauses(seek)))
                    .toList());
            confirm(cluster.confirmation(client), preview.withTime(position(), TimeArgument.LOCAL));
            List<Seek> done = new ArrayList<>();
            try {
                Bulk.forEach(spec, "groups", List.copyOf(seeks.keySet()), id -> {
                    Seek seek = Objects.requireNonNull(seeks.get(id));
                    done.add(dryRun ? seek : apply(client, seek, wait));
                });
            } finally {
                print(done);
            }
        }
    }

    private void confirm(Confirmation confirmation, Preview preview) {
        boolean agreed = yes || dryRun;
        if (time != null && preview.loses(Preview.Loss.Kind.UNREAD_RECORDS)) {
            confirmation.requireConsent(
                    preview,
                    agreed,
                    "the seek would skip unread records; add --backward-only to keep them, or --yes to skip them");
        } else if (preview.loses(Preview.Loss.Kind.OLDER_RECORDS)) {
            confirmation.requireConsent(preview, agreed, GroupCommand.OLDER_RECORDS);
        } else {
            confirmation.require(preview, agreed);
        }
    }

    /** A pattern also matches groups that cannot pause, so it pauses only those with members. */
    private boolean pauses(Seek seek) {
        return live
                && !(regex && seek.group().members().isEmpty())
                && !(backwardOnly && seek.steps().isEmpty());
    }

    private List<Group> named(KafkaClient client) {
        Groups groups = new Groups(client);
        return ids.stream()
                .distinct()
                .map(id -> groups.find(id).orElseGet(() -> newGroup(id)))
                .toList();
    }

    private List<Group> matches(KafkaClient client, List<Pattern> patterns) {
        Set<String> mirrors = new Mirrors(client).topicsWithCopiedGroups();
        List<Group> matches = new Groups(client)
                .matching(id -> patterns.stream().anyMatch(pattern -> pattern.matches(id))).stream()
                        .filter(group -> !partitions(client, group).isEmpty())
                        .filter(group -> !leavesToLink(group, mirrors))
                        .toList();
        if (matches.isEmpty()) {
            throw new CommandException(NO_MATCH);
        }
        return matches;
    }

    /** A seek counts as work on this cluster, after which the link would no longer copy the group. */
    private boolean leavesToLink(Group group, Set<String> mirrors) {
        boolean isCopied = group.members().isEmpty() && mirrors.containsAll(group.topics());
        if (isCopied) {
            err().println("Skipping group " + Escapes.line(group.id())
                    + ", which reads only mirrors; name it to move it");
        }
        return isCopied;
    }

    private Group newGroup(String id) {
        if (create == null) {
            throw new CommandException(
                    "no group " + id + "; `flotilla group list` shows all groups, and --create makes a new one");
        }
        return Group.empty(id, create);
    }

    private Seek plan(KafkaClient client, Group group, @Nullable OffsetFile saved) {
        if (create != null && (create == GroupType.SHARE) != (group.type() == GroupType.SHARE)) {
            throw new CommandException("group " + group.id() + " exists as a " + group.type() + " group");
        }
        Seek seek = saved == null ? move(client, group) : restore(client, group, saved.offsets(group.id()));
        if (!backwardOnly) {
            return seek;
        }
        warnOfMissingOffsets(
                group, seek.steps().stream().map(Seek.Step::partition).toList());
        return seek.backwardOnly();
    }

    private Seek move(KafkaClient client, Group group) {
        List<TopicPartition> partitions = partitions(client, group);
        if (partitions.isEmpty()) {
            throw new CommandException("group " + group.id() + " has no offsets"
                    + (shift == null ? "; name the topics with --topic" : " to shift"));
        }
        return shift == null
                ? Seek.plan(client, group, partitions, position())
                : Seek.shift(client, group, partitions, shift);
    }

    private Seek restore(KafkaClient client, Group group, SortedMap<TopicPartition, Long> offsets) {
        if (!topics.isEmpty()) {
            offsets.keySet().retainAll(new TreeSet<>(partitions(client, group)));
        }
        if (offsets.isEmpty()) {
            throw new CommandException(
                    file + " has no offsets of group " + group.id() + " in these topics and partitions");
        }
        // Fails at once, and with the better message, for a topic or partition that does not exist.
        TopicPartition.nest(offsets.keySet(), TopicPartition::partition, new Topics(client)::partitions);
        Seek seek = Seek.restore(client, group, offsets);
        for (Seek.Step step : seek.steps()) {
            long wanted = Objects.requireNonNull(offsets.get(step.partition()));
            if (wanted != step.newOffset()) {
                err().println("warning: " + step.partition() + " no longer has offset " + wanted + "; it starts at "
                        + step.newOffset());
            }
        }
        return seek;
    }

    private List<TopicPartition> partitions(KafkaClient client, Group group) {
        List<TopicPartition> known = group.partitions().stream()
                .filter(Group.Progress::isClaimed)
                .filter(progress -> shift == null || progress.offset() != null)
                .map(Group.Progress::partition)
                .toList();
        if (topics.isEmpty()) {
            return known;
        }
        return topics.stream()
                .distinct()
                .flatMap(topic -> new Topics(client).partitions(topic, numbers).stream())
                .filter(partition -> !regex || known.contains(partition))
                .toList();
    }

    private void warnOfMissingOffsets(Group group, List<TopicPartition> chosen) {
        SortedSet<TopicPartition> missing = new TreeSet<>(chosen);
        for (Group.Progress progress : group.partitions()) {
            if (progress.offset() != null) {
                missing.remove(progress.partition());
            } else if (topics.isEmpty()) {
                missing.add(progress.partition());
            }
        }
        if (!missing.isEmpty()) {
            err().println("warning: group " + Escapes.line(group.id()) + " has no offset in " + missing
                    + ", so auto.offset.reset decides where it starts. To choose, seek there without --backward-only");
        }
    }

    /** Returns the seek as applied. */
    private Seek apply(KafkaClient client, Seek seek, GroupPause.Wait wait) {
        GroupPause pause = new GroupPause(client, seek.group().id());
        boolean isEmpty = seek.group().members().isEmpty();
        if (backwardOnly && seek.steps().isEmpty()) {
            return seek;
        }
        if (!pauses(seek) && (isEmpty || pause.describe().isEmpty())) {
            seek.apply();
            return seek;
        }
        Seek applied = seek.applyLive(wait);
        applied.caution().ifPresent(err()::println);
        pause.describe().ifPresent(err()::println);
        return applied;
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

    private void print(List<Seek> seeks) {
        if (seeks.isEmpty()) {
            return;
        }
        PrintWriter out = spec.commandLine().getOut();
        Listing listing = new Listing("group", "topic", "partition", "offset", "newOffset");
        for (Seek seek : seeks) {
            for (Seek.Step step : seek.steps()) {
                TopicPartition partition = step.partition();
                listing.row(
                        seek.group().id(), partition.topic(), partition.partition(), step.offset(), step.newOffset());
            }
        }
        (regex || ids.size() > 1 ? listing : listing.without("group")).print(out, json);
        if (json) {
            return;
        }
        if (dryRun) {
            out.println("Dry run: nothing was changed");
            return;
        }
        for (Seek seek : seeks) {
            out.println((seek.steps().isEmpty() ? "Kept" : "Set") + " the offsets of group "
                    + Escapes.line(seek.group().id()));
        }
    }

    private PrintWriter err() {
        return spec.commandLine().getErr();
    }
}
