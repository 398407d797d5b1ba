package io.flotilla.cli.backup;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.ProgressLine;
import io.flotilla.cli.output.Terminal;
import io.flotilla.client.backup.BackupVerification;
import io.flotilla.client.backup.BackupVerification.Result;
import io.flotilla.client.backup.ClusterBackup;
import io.flotilla.client.backup.LostStore;
import io.flotilla.client.backup.TopicBackup;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla backup}. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "backup",
        description = "Show and check what the cluster has saved to its object store.",
        synopsisSubcommandLabel = "COMMAND")
public final class BackupCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "Say what to do: status, verify or declare-lost. To restore, see flotilla cluster restore.");
    }

    @Command(name = "status", description = "Show what is saved and how far behind it is, and what is not saved.")
    void status(
            @Mixin BootstrapOption cluster,
            @Option(names = "--json", description = "Print JSON, with every partition.") boolean json) {
        try (KafkaClient client = cluster.connect()) {
            ClusterBackup backup = ClusterBackup.read(client);
            if (json) {
                out().println(Json.of(BackupFormat.json(backup)));
            } else {
                BackupFormat.print(backup, out());
            }
        }
    }

    @Command(name = "verify", description = "Read and check all that a restore would read. Exits 1 if it would fail.")
    void verify(
            @Mixin BootstrapOption cluster,
            @Parameters(
                            paramLabel = "TOPIC",
                            arity = "0..1",
                            description = "Read only this topic's records and dead letters.")
                    @Nullable
                    String topic,
            @Option(names = "--json", description = Json.HELP) boolean json) {
        Result result = check(cluster, topic);
        boolean intact = result.problems().isEmpty();
        if (json) {
            out().println(Json.of(Json.object(
                    "intact",
                    intact,
                    "partitions",
                    result.partitions(),
                    "bytes",
                    result.bytes(),
                    "problems",
                    result.problems(),
                    "erasure",
                    ErasureOutput.toJson(result.erasure()))));
        } else if (intact) {
            out().println("The backup is intact: " + (result.withState() ? "the cluster's state, and " : "")
                    + Amounts.bytes(result.bytes()) + " of records in "
                    + Amounts.count(result.partitions(), "partition"));
        } else {
            result.problems().forEach(problem -> out().println(Escapes.line(problem)));
        }
        if (!json) {
            ErasureOutput.print(result.erasure(), out(), spec.commandLine().getErr());
        }
        if (!intact) {
            throw new CommandException("a restore would be incomplete: "
                    + Amounts.count(result.problems().size(), "problem")
                    + ". See docs/operate/backups.md for the repair");
        }
    }

    @Command(name = "declare-lost", description = "Go on with a store that has lost all of this cluster's objects.")
    void declareLost(
            @Mixin BootstrapOption cluster,
            @Option(names = "--yes", description = "Confirm that the objects will not return.") boolean yes) {
        try (KafkaClient client = cluster.connect()) {
            LostStore store = LostStore.find(client);
            if (!yes) {
                throw new CommandException(
                        "nothing was changed: no broker finds this cluster's mark in the store. If a share is"
                                + " unmounted or remote.storage.url is wrong, repair that instead, or it will hide new uploads."
                                + " Add --yes to give up the records that only the store had");
            }
            store.accept();
            out().println("Declared the store lost. The brokers save again what they have on disk");
        }
    }

    private Result check(BootstrapOption cluster, @Nullable String topic) {
        long start = System.nanoTime();
        try (KafkaClient client = cluster.connect();
                ProgressLine line = new ProgressLine(spec.commandLine().getErr(), Terminal.isPresent())) {
            ClusterBackup backup = ClusterBackup.read(client, false);
            if (!backup.hasStore()) {
                throw new CommandException(ClusterBackup.NO_STORE);
            }
            if (topic != null && backup.limited()) {
                // Tells a missing right from a missing topic.
                new Topics(client).describe(topic);
            }
            List<TopicBackup> topics = topic == null ? backup.savedTopics() : withLetters(backup, saved(backup, topic));
            return new BackupVerification(
                            client,
                            topics,
                            (fraction, bytes) -> line.show(
                                    Duration.ofNanos(System.nanoTime() - start),
                                    fraction,
                                    Amounts.bytes(bytes) + " checked"))
                    .lacking(topic == null ? backup.overlookedTopics() : List.of())
                    .run(!backup.limited(), topic == null ? backup.unsavedWithObjects() : List.of());
        }
    }

    private static List<TopicBackup> withLetters(ClusterBackup backup, TopicBackup source) {
        return backup.topics().stream()
                .filter(topic -> topic.equals(source)
                        || BuiltInDeadLetterTopic.sourceOrSelf(topic.name()).equals(source.name()))
                .toList();
    }

    private static TopicBackup saved(ClusterBackup backup, String name) {
        TopicBackup topic = backup.topics().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new CommandException("topic " + name + " does not exist"));
        if (!topic.enabled()) {
            throw new CommandException("topic " + name + " is not saved. Set backup.enable=true on it");
        }
        return topic;
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
