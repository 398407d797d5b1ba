package io.flotilla.cli.topic;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.SettingOptions;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.partition.MoveCommand;
import io.flotilla.client.admin.TopicChange;
import io.flotilla.client.connection.KafkaClient;
import java.io.PrintWriter;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla topic alter}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "alter",
        description = {
            "Change a topic's settings, partitions or replication factor.",
            "If one part is refused, nothing changes."
        })
final class TopicAlterCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "TOPIC", description = "Its name.")
    private String topic;

    @Mixin
    private SettingOptions settings;

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "Grow to this many partitions. Most keys then go to another partition than before.")
    private @Nullable Integer partitions;

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "N",
            description = "Add or remove replicas until each partition has this many.")
    private @Nullable Integer replicationFactor;

    @Option(names = "--wait", description = "Return only when the replicas have been added or removed.")
    private boolean wait;

    @Override
    public void run() {
        Usage usage = new Usage(spec);
        usage.require(
                !settings.change().isEmpty() || partitions != null || replicationFactor != null,
                "Say what to change: --config, --delete-config, --partitions or --replication-factor.");
        usage.requirePositive("--partitions", partitions, Integer.MAX_VALUE);
        usage.requirePositive("--replication-factor", replicationFactor, Short.MAX_VALUE);
        try (KafkaClient client = cluster.connect()) {
            TopicChange change = TopicChange.plan(client, topic, settings.change(), partitions, replicationFactor);
            change.apply();
            print(change);
            if (wait) {
                MoveCommand.await(client, change.moves().keySet(), spec.commandLine());
            }
        }
    }

    private void print(TopicChange change) {
        PrintWriter out = spec.commandLine().getOut();
        settings.print(out);
        if (partitions != null) {
            out.printf("Topic %s has %d partitions, %d of them new%n", topic, partitions, change.addedPartitions());
        }
        if (replicationFactor == null) {
            return;
        }
        if (change.moves().isEmpty()) {
            out.printf("Topic %s already has replication factor %d%n", topic, replicationFactor);
        } else {
            out.printf("Changing the replication factor of %s to %d%n", topic, replicationFactor);
        }
        TopicCommand.warnOfTwoReplicas(replicationFactor, spec);
    }
}
