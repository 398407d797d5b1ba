package io.flotilla.cli.topic;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.Amounts;
import io.flotilla.client.ClientException;
import io.flotilla.client.admin.Restore;
import io.flotilla.client.admin.SavedTopics;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.ListSavedTopicsResponse.Topic;
import io.flotilla.wire.message.RestoreTopicResponse.Partition;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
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

/** {@code flotilla topic restore}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "restore",
        description = "Restore another cluster's tiered topics, and their groups' offsets, from the object store.")
final class TopicRestoreCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "Its name.")
    private @Nullable String topic;

    @Option(names = "--all", description = "Restore all topics that the cluster saved.")
    private boolean all;

    @Option(
            names = "--from",
            paramLabel = "CLUSTER_ID",
            description = "The cluster to restore from, if several have used the store.")
    private @Nullable String from;

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "N",
            description = "Replicas of each partition. Default: as saved.")
    private @Nullable Short replicationFactor;

    @Option(
            names = "--dry-run",
            description = "Show up to which offset and time each partition goes, and change nothing.")
    private boolean dryRun;

    @Option(names = "--json", description = Json.HELP)
    private boolean json;

    private final List<String> problems = new ArrayList<>();

    @Override
    public void run() {
        Usage usage = new Usage(spec);
        usage.require(all == (topic == null), "Give either a topic or --all.");
        usage.require(replicationFactor == null || replicationFactor > 0, "--replication-factor must be 1 or more");
        try (KafkaClient client = cluster.connect()) {
            SavedTopics saved = SavedTopics.read(client);
            saved.problems().forEach(problem -> spec.commandLine().getErr().println("warning: " + problem));
            restore(new Restore(client, replicationFactor, dryRun), saved.choose(topic, from));
            if (all && !saved.problems().isEmpty()) {
                problems.add("the settings of " + Amounts.count(saved.problems().size(), "topic") + " cannot be read");
            }
        }
        if (!problems.isEmpty()) {
            throw new CommandException(String.join("\n", problems));
        }
    }

    /** One topic that fails does not hold up the others. */
    private void restore(Restore restore, List<Topic> topics) {
        PrintWriter out = spec.commandLine().getOut();
        List<Map<String, @Nullable Object>> results = new ArrayList<>();
        for (Topic saved : topics) {
            try {
                Restore.Result result = restore.run(saved);
                noteProblems(result);
                if (json) {
                    results.add(json(saved, result));
                } else {
                    print(out, saved, result);
                }
            } catch (ClientException e) {
                problems.add(e.getMessage());
            }
        }
        if (json) {
            out.println(Json.of(results));
        } else if (dryRun) {
            out.println("Dry run: nothing was restored");
        }
    }

    private void noteProblems(Restore.Result result) {
        result.activeGroups()
                .forEach(group -> problems.add(
                        "group %s has members, so its offsets in %s were not restored; stop them and repeat this command"
                                .formatted(group, result.topic())));
        int missing =
                result.partitions().stream().mapToInt(Partition::missingObjects).sum();
        if (missing > 0) {
            problems.add(
                    "topic %1$s lacks %2$s; once it is restored, `flotilla topic verify-remote %1$s` names the offsets"
                            .formatted(result.topic(), Amounts.count(missing, "object")));
        }
    }

    private void print(PrintWriter out, Topic saved, Restore.Result result) {
        String verb = dryRun ? "Would restore" : "Restored";
        out.printf(
                "%s topic %s from cluster %s, with the offsets of %s%n",
                result.existed() ? "Already restored" : verb,
                saved.name(),
                saved.clusterId(),
                Amounts.count(result.groups().size(), "group"));
        partitions(result).print(out, false);
        out.flush();
    }

    private static Map<String, @Nullable Object> json(Topic saved, Restore.Result result) {
        return Json.object(
                "topic", saved.name(),
                "from", saved.clusterId(),
                "existed", result.existed(),
                "groups", result.groups(),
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
