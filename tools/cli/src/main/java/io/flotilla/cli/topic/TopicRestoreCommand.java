package io.flotilla.cli.topic;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.restore.Rescue;
import io.flotilla.client.restore.Restore;
import io.flotilla.client.restore.RestoreGuard;
import io.flotilla.client.restore.SavedTopics;
import io.flotilla.client.restore.Source;
import io.flotilla.wire.message.ListSavedTopicsResponse.Topic;
import io.flotilla.wire.message.RestoreTopicResponse.Partition;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla topic restore}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "restore",
        description =
                "Restore another cluster's topics or a deleted topic from the object store, with schemas and groups' offsets.")
final class TopicRestoreCommand implements Runnable {
    private static final String RETENTION_MS = "retention.ms";
    private static final String RETENTION_BYTES = "retention.bytes";

    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "Its name.")
    private @Nullable String topic;

    @Option(names = "--all", description = "Restore all topics that the cluster saved.")
    private boolean all;

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "Restore it under this name, with unlimited retention. The original may still exist.")
    private @Nullable String newName;

    @Option(
            names = "--with-deleted",
            description = "Include the deleted records that the store still keeps. Needs --as.")
    private boolean withDeleted;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "NAME=VALUE",
            description =
                    "With --as: set retention.ms or retention.bytes, as a topic rule may demand. Records beyond it expire at once.")
    private Map<String, String> retention = new LinkedHashMap<>();

    @Mixin
    private RestoreOptions options;

    @Option(
            names = "--dry-run",
            description = "Show up to which offset and time each partition goes, and change nothing.")
    private boolean dryRun;

    @Option(names = "--json", description = Json.HELP)
    private boolean json;

    private record Restored(int schemaVersions, List<Restore.Result> topics) {}

    @Override
    public void run() {
        new Usage(spec).require(all == (topic == null), "Give either a topic or --all.");
        new Usage(spec).require(newName == null || !all, "--as takes one topic, not --all.");
        new Usage(spec)
                .require(
                        newName != null || !withDeleted,
                        "--with-deleted needs a new name for the topic: add --as NAME.");
        new Usage(spec)
                .require(
                        retention.isEmpty()
                                || (newName != null
                                        && Set.of(RETENTION_MS, RETENTION_BYTES).containsAll(retention.keySet())),
                        "--config needs --as, and takes only retention.ms and retention.bytes.");
        new Usage(spec)
                .require(
                        newName != null || !options.hasTime(),
                        "--until-time needs a new name for the topic: add --as NAME.");
        new Usage(spec).requireAtMostOne("--until-time", "--with-deleted");
        options.run(cluster::connect, topic, dryRun, this::restore, this::print);
    }

    /** Returns -1, for no limit, unless the user gave the setting. */
    private long limit(String setting) {
        String value = new Usage(spec).plain(retention).getOrDefault(setting, "-1");
        new Usage(spec)
                .require(
                        value.matches("-1|\\d{1,18}"),
                        setting + " must be an amount such as 7d or 1GiB, or -1, not '" + value + "'.");
        return Long.parseLong(value);
    }

    private Restored rescue(Rescue rescue, String name) {
        Topic source = rescue.choose(name, options.from());
        int schemaVersions = source.own()
                ? 0
                : rescue.restore()
                        .schemas(Source.of(source))
                        .map(Restore.Count::added)
                        .orElse(0);
        return new Restored(schemaVersions, List.of(rescue.run(source)));
    }

    private Restored restore(SavedTopics saved, Restore restore) {
        if (topic != null && newName != null) {
            return rescue(
                    new Rescue(restore, newName, withDeleted, false, limit(RETENTION_MS), limit(RETENTION_BYTES)),
                    topic);
        }
        List<Topic> topics = saved.withDeadLetters(saved.choose(topic, options.from()));
        RestoreGuard guard = new RestoreGuard(
                restore,
                all ? RestoreGuard.Scope.ALL_TOPICS : RestoreGuard.Scope.ONE_TOPIC,
                topics.stream().collect(Collectors.groupingBy(Source::of)));
        guard.check();
        dryRun = restore.isDryRun();
        int schemaVersions = 0;
        for (Source source : topics.stream()
                .filter(chosen -> !chosen.own())
                .map(Source::of)
                .distinct()
                .toList()) {
            schemaVersions += restore.schemas(source).map(Restore.Count::added).orElse(0);
        }
        List<Restore.Result> results = restore.topics(topics);
        restore.awaitLeaders(results);
        guard.finish();
        if (all && !saved.problems().isEmpty()) {
            restore.problems()
                    .add("the settings of " + Amounts.count(saved.problems().size(), "topic") + " cannot be read");
        }
        return new Restored(schemaVersions, results);
    }

    private void print(Restored restored, Restore.@Nullable ChosenCut cut) {
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(Json.of(
                    restored.topics().stream().map(result -> json(result, cut)).toList()));
            return;
        }
        if (restored.schemaVersions() > 0) {
            out.println(verb() + " " + Amounts.count(restored.schemaVersions(), "schema version"));
        }
        restored.topics().forEach(result -> printTopic(out, result, cut));
        if (dryRun) {
            out.println("Dry run: nothing was restored");
        }
    }

    private String verb() {
        return dryRun ? "Would restore" : "Restored";
    }

    private void printTopic(PrintWriter out, Restore.Result result, Restore.@Nullable ChosenCut cut) {
        Topic saved = result.topic();
        out.printf(
                "%s topic %s from cluster %s, %s%n",
                result.existed() ? "Already restored" : verb(),
                saved.name(),
                saved.clusterId(),
                newName == null
                        ? "with the offsets of " + Amounts.count(result.groups().size(), "group")
                        : "as " + newName + (retention.isEmpty() ? " with unlimited retention" : ""));
        partitions(result).print(out, false);
        CutText.lines(List.of(result), cut).forEach(out::println);
    }

    private Map<String, @Nullable Object> json(Restore.Result result, Restore.@Nullable ChosenCut cut) {
        Topic saved = result.topic();
        return Json.object(
                "topic", newName == null ? saved.name() : newName,
                "from", saved.clusterId(),
                "existed", result.existed(),
                "groups", result.groups(),
                "cut", CutText.json(List.of(result), cut),
                "partitions", partitions(result).rows());
    }

    private static Listing partitions(Restore.Result result) {
        Listing listing = new Listing("partition", "start", "end", "newestRecord", "bytes");
        for (int number = 0; number < result.partitions().size(); number++) {
            Partition partition = result.partitions().get(number);
            long newest = partition.maxTimestamp();
            listing.row(
                    number,
                    partition.startOffset(),
                    partition.endOffset(),
                    newest < 0 ? null : Instant.ofEpochMilli(newest).toString(),
                    partition.bytes());
        }
        return listing;
    }
}
