package io.flotilla.cli.topic;

import io.flotilla.broker.config.SettingScope;
import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.Bulk;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.Confirmation;
import io.flotilla.cli.options.SettingOptions;
import io.flotilla.cli.options.TopicSelection;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.ClientException;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.deletion.TopicDeletion;
import io.flotilla.client.groups.RetentionHolder;
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.tables.IcebergTable;
import io.flotilla.client.topics.TopicDetails;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla topic}. */
@Command(
        name = "topic",
        description = "Create, list, describe, explain, alter, trim, delete and restore topics.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            TopicExplainCommand.class,
            TopicAlterCommand.class,
            TopicTrimCommand.class,
            TopicRestoreCommand.class,
            VerifyRemoteCommand.class,
            VerifyTableCommand.class
        })
public final class TopicCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "Say what to do: create, list, describe, explain, alter, trim, delete, restore, verify-remote or verify-table.");
    }

    @Command(name = "create", description = "Create topics.")
    void create(
            @Mixin BootstrapOption cluster,
            @Parameters(
                            paramLabel = "TOPIC",
                            arity = "1..*",
                            description = "Their names: letters, digits, '.', '_' and '-'.")
                    List<String> names,
            @Option(
                            names = {"-p", "--partitions"},
                            paramLabel = "N",
                            description = "Number of partitions (default: the cluster's num.partitions).")
                    Integer partitions,
            @Option(
                            names = {"-r", "--replication-factor"},
                            paramLabel = "N",
                            description =
                                    "Replicas of each partition (default: the cluster's default.replication.factor).")
                    Integer replicationFactor,
            @Option(
                            names = {"-c", "--config"},
                            paramLabel = "NAME=VALUE",
                            description =
                                    "Topic configuration, such as retention.ms=7d or segment.bytes=1GiB; may be repeated.")
                    Map<String, String> configs,
            @Option(names = "--if-not-exists", description = "Leave a topic that exists as it is, and do not fail.")
                    boolean ifNotExists) {
        Usage usage = Usage.of(spec, "create");
        usage.requirePositive("--partitions", partitions, Integer.MAX_VALUE);
        usage.requirePositive("--replication-factor", replicationFactor, Short.MAX_VALUE);
        TopicSelection.requireNames(usage.command(), names);
        Map<String, String> settings = configs == null ? Map.of() : usage.plain(configs);
        usage.warnOfIgnored(SettingScope.TOPIC, settings.keySet());
        try (KafkaClient client = cluster.connect()) {
            Bulk.forEach(spec, "topics", names.stream().distinct().toList(), name -> {
                CreateTopicsResponse.Topic created;
                try {
                    created = new Topics(client).create(name, partitions, replicationFactor, settings);
                } catch (ClientException e) {
                    if (!ifNotExists || e.error() != ErrorCode.TOPIC_ALREADY_EXISTS) {
                        throw e;
                    }
                    out().println("Topic " + name + " exists; its partitions and settings are unchanged");
                    return;
                }
                printCreated(created, partitions, replicationFactor);
                new HoldWarnings(client, name, spec).ofUnknownGroups(settings.get(RetentionHolder.SETTING));
            });
        }
    }

    /** Brokers report -1 for both numbers to a user who may not describe the topic's settings. Then only what was asked for is known. */
    private void printCreated(CreateTopicsResponse.Topic created, Integer askedPartitions, Integer askedFactor) {
        int partitions =
                askedPartitions == null || created.numPartitions() > 0 ? created.numPartitions() : askedPartitions;
        int factor = askedFactor == null || created.replicationFactor() > 0 ? created.replicationFactor() : askedFactor;
        StringJoiner known = new StringJoiner(", ", ": ", "").setEmptyValue("");
        if (partitions > 0) {
            known.add(Amounts.count(partitions, "partition"));
        }
        if (factor > 0) {
            known.add("replication factor " + factor);
        }
        out().println("Created topic " + created.name() + known);
        warnOfTwoReplicas(factor, spec);
    }

    static void warnOfTwoReplicas(int replicationFactor, CommandSpec command) {
        if (replicationFactor == 2) {
            command.commandLine()
                    .getErr()
                    .println(
                            "Warning: 2 replicas survive no failure, because a partition needs a majority of its replicas. Use 3 to survive one.");
        }
    }

    @Command(name = "list", description = "List the topics, one name per line.")
    void list(
            @Mixin BootstrapOption cluster,
            @Option(names = "--internal", description = "Also those that brokers use themselves.") boolean internal,
            @Option(
                            names = {"-l", "--details"},
                            description =
                                    "Add partitions, replication factor and the size of one copy: local, in the object store and in total.")
                    boolean details,
            @Option(names = "--json", description = "Print JSON with these details, for programs.") boolean json) {
        try (KafkaClient client = cluster.connect()) {
            Topics topics = new Topics(client);
            if (!details && !json) {
                topics.list().stream()
                        .filter(topic -> internal || !topic.isInternal())
                        .forEach(topic -> out().println(topic.name()));
                return;
            }
            List<TopicDetails> shown = topics.sizes().stream()
                    .filter(topic -> internal || !topic.internal())
                    .toList();
            TopicFormat.listing(shown, json).print(out(), json);
        }
    }

    @Command(
            name = "describe",
            description = "Show topics' own settings, and their partitions' leaders, replicas, offsets and sizes.")
    void describe(
            @Mixin BootstrapOption cluster,
            @Mixin TopicSelection selection,
            @Option(names = "--settings", description = "Show all settings instead, defaults included.")
                    boolean allSettings,
            @Option(
                            names = "--json",
                            description = "Print JSON, for programs; an array for several names or a pattern.")
                    boolean json) {
        try (KafkaClient client = cluster.connect()) {
            List<String> names = selection.resolve(client);
            List<Object> described = new ArrayList<>();
            try {
                Bulk.forEach(spec, "topics", names, name -> {
                    if (!json && !name.equals(names.get(0))) {
                        out().println();
                    }
                    described.add(
                            allSettings
                                    ? describeSettings(client, name, selection.isSingle(), json)
                                    : describe(client, name, json));
                });
            } finally {
                if (json && !described.isEmpty()) {
                    out().println(Json.of(selection.isSingle() ? described.get(0) : described));
                }
            }
        }
    }

    /** Returns the topic for {@link Json}, and prints it unless {@code json} is set. */
    private Object describe(KafkaClient client, String name, boolean json) {
        TopicDetails topic = new Topics(client).details(name);
        List<Configs.Setting> settings = null;
        try {
            settings = new Configs(client).describe(Configs.Resource.TOPIC, name);
        } catch (ClientException e) {
            if (!e.isDenial()) {
                throw e;
            }
            spec.commandLine().getErr().println("warning: the settings are left out; " + e.getMessage());
        }
        boolean mayHaveTable = settings != null
                && settings.stream()
                        .anyMatch(setting ->
                                setting.name().equals(IcebergTable.MODE) && IcebergTable.isOn(setting.value()));
        IcebergTable table = mayHaveTable ? IcebergTable.of(client, topic).orElse(null) : null;
        TopicFormat format = new TopicFormat(
                topic, settings, new Mirrors(client).origin(name).orElse(null), table);
        if (!json) {
            format.print(out());
        }
        if (settings != null) {
            settings.stream()
                    .filter(setting -> setting.name().equals(RetentionHolder.SETTING))
                    .forEach(setting -> new HoldWarnings(client, name, spec).ofUnknownGroups(setting.value()));
        }
        return format.fields();
    }

    /** Likewise, for all its settings. */
    private Object describeSettings(KafkaClient client, String name, boolean single, boolean json) {
        // Fails with the better message for a topic that does not exist.
        new Topics(client).describe(name);
        Listing listing = SettingOptions.listing(new Configs(client).describe(Configs.Resource.TOPIC, name));
        if (!json) {
            if (!single) {
                out().println("Topic " + name);
            }
            listing.print(out(), false);
        }
        return single ? listing.rows() : Json.object("topic", name, "settings", listing.rows());
    }

    @Command(name = "delete", description = "Delete topics with all their records.")
    void delete(
            @Mixin BootstrapOption cluster,
            @Mixin TopicSelection selection,
            @Option(
                            names = "--yes",
                            description = Confirmation.HELP
                                    + " With --regex, delete the matches; without it they are only listed.")
                    boolean yes,
            @Option(names = "--force", description = "Delete a topic even if brokers use it themselves.")
                    boolean force) {
        try (KafkaClient client = cluster.connect()) {
            Topics topics = new Topics(client);
            List<String> names = selection.resolve(client);
            for (String name : names) {
                if (!force && topics.isInternal(name)) {
                    throw new CommandException(name + " is an internal topic, and deleting it erases "
                            + (name.equals("__consumer_offsets")
                                    ? "the offsets of all consumer groups"
                                    : "state that brokers need")
                            + "\nnothing was deleted; add --force to delete it anyway");
                }
            }
            Preview preview = TopicDeletion.preview(client, names);
            if (!selection.confirm(names, cluster.confirmation(client), preview, yes, "delete")) {
                return;
            }
            Bulk.forEach(spec, "topics", names, name -> {
                topics.delete(name);
                out().println("Deleted topic " + name);
            });
        }
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
