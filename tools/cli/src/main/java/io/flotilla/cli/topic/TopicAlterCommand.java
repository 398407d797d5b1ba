package io.flotilla.cli.topic;

import io.flotilla.broker.config.SettingScope;
import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.Bulk;
import io.flotilla.cli.options.Confirmation;
import io.flotilla.cli.options.SettingOptions;
import io.flotilla.cli.options.TimeArgument;
import io.flotilla.cli.options.TopicSelection;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.partition.MoveCommand;
import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.RetentionLoss;
import io.flotilla.client.admin.TopicChange;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.RetentionHolder;
import io.flotilla.client.growth.KeySplit;
import io.flotilla.client.preview.Preview;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code flotilla topic alter}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "alter",
        description = {
            "Change topics' settings, partitions or replication factor.",
            "If one part is refused, nothing changes in that topic."
        })
final class TopicAlterCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Mixin
    private TopicSelection selection;

    @Mixin
    private SettingOptions settings;

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description =
                    "Grow to this many partitions. Most keys then go to another partition, so a script needs --yes if the topic is compacted and has records, or if a group lags on records with keys.")
    private @Nullable Integer partitions;

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "N",
            description = "Add or remove replicas until each partition has this many.")
    private @Nullable Integer replicationFactor;

    @Option(names = "--wait", description = "Return only when the replicas have been added or removed.")
    private boolean wait;

    @Option(
            names = "--yes",
            description = Confirmation.HELP + " With --regex, change the matches; without it they are only listed.")
    private boolean yes;

    @Override
    public void run() {
        Usage usage = new Usage(spec);
        usage.require(
                !settings.change().isEmpty() || partitions != null || replicationFactor != null,
                "Say what to change: --config, --delete-config, --partitions or --replication-factor.");
        usage.requirePositive("--partitions", partitions, Integer.MAX_VALUE);
        usage.requirePositive("--replication-factor", replicationFactor, Short.MAX_VALUE);
        try (KafkaClient client = cluster.connect()) {
            List<String> topics = selection.resolve(client);
            if (!confirm(client, topics)) {
                return;
            }
            Set<TopicPartition> moving = new LinkedHashSet<>();
            Bulk.forEach(spec, "topics", topics, topic -> {
                TopicChange change = ClientException.beforeAlteringCluster(
                        () -> TopicChange.plan(client, topic, settings.change(), partitions, replicationFactor));
                change.apply();
                print(topic, change);
                new HoldWarnings(client, topic, spec)
                        .ofUnknownGroups(settings.change().set().get(RetentionHolder.SETTING));
                moving.addAll(change.moves().keySet());
            });
            if (wait) {
                MoveCommand.await(client, moving, spec.commandLine());
            }
        }
    }

    /** Returns whether the command may go on. */
    private boolean confirm(KafkaClient client, List<String> topics) {
        Preview loss = new RetentionLoss(client, TimeArgument.LOCAL)
                .ofTopics(topics.stream().collect(Collectors.toMap(topic -> topic, topic -> settings.change())));
        Preview split = keySplit(client, topics);
        // Scripts rely on this question since 0.5.0.
        Confirmation confirmation =
                cluster.confirmation(client).askingScripts(RetentionLoss.shortensRetention(settings.change(), loss));
        if (split.isHarmless() || selection.isPattern()) {
            return selection.confirm(topics, confirmation, split.and(loss), yes, "change");
        }
        confirmation.requireConsent(
                split.and(loss), yes, "more partitions would split the records of a key; add --yes to accept that");
        return true;
    }

    private Preview keySplit(KafkaClient client, List<String> topics) {
        if (partitions == null) {
            return Preview.HARMLESS;
        }
        KeySplit.Growth growth =
                new KeySplit.Growth(partitions, settings.change().set());
        return Preview.all(List.copyOf(KeySplit.of(
                        client, topics.stream().collect(Collectors.toMap(topic -> topic, topic -> growth)))
                .values()));
    }

    private void print(String topic, TopicChange change) {
        PrintWriter out = spec.commandLine().getOut();
        if (!selection.isSingle()) {
            out.println("Topic " + topic + ":");
        }
        settings.print(SettingScope.TOPIC, out);
        if (partitions != null) {
            out.printf(
                    "Topic %s has %s, %d of them new%n",
                    topic, Amounts.count(partitions, "partition"), change.addedPartitions());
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
