package io.flotilla.cli.topic;

import io.flotilla.broker.config.read.NearestName;
import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.RegistryOptions;
import io.flotilla.cli.output.Json;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.GroupSummary;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.records.Decoded;
import io.flotilla.client.records.Decoder;
import io.flotilla.client.topics.TopicUsers;
import io.flotilla.client.topics.Topics;
import io.flotilla.client.usage.FrequentKeys;
import io.flotilla.client.usage.KeySampler;
import io.flotilla.client.usage.PartitionShares;
import io.flotilla.console.schemas.RegistryDecoder;
import io.flotilla.schemas.client.RecordDecoder;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla topic explain}. */
@Command(
        name = "explain",
        description = {
            "Show who writes to a topic and who reads it, each partition's share, and the most frequent keys.",
            "It needs DESCRIBE_CONFIGS on the topic, and READ for the keys."
        })
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class TopicExplainCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Mixin
    private RegistryOptions registry;

    @Parameters(paramLabel = "TOPIC", description = "The topic.")
    private String name;

    @Option(names = "--json", description = Json.HELP)
    private boolean json;

    /** Null until a key names a schema. */
    private @Nullable Decoder schemas;

    @Override
    public void run() {
        UsageReport report;
        try (KafkaClient client = cluster.connect()) {
            report = report(client, describe(client));
        }
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(Json.of(report.json()));
        } else {
            report.print(out);
        }
    }

    private MetadataResponse.Topic describe(KafkaClient client) {
        Topics topics = new Topics(client);
        try {
            return topics.describe(name);
        } catch (ClientException e) {
            // To a user with rights on only some topics, a misspelled name is a denial. Brokers list only those topics.
            boolean mayBeTypo = e.isDenial()
                    || e.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                    || e.error() == ErrorCode.INVALID_TOPIC_EXCEPTION;
            String nearest = mayBeTypo
                    ? NearestName.of(
                            name,
                            topics.list().stream()
                                    .map(MetadataResponse.Topic::name)
                                    .toList())
                    : null;
            throw nearest == null ? e : new CommandException(e.getMessage() + "\ndid you mean " + nearest + "?");
        }
    }

    private UsageReport report(KafkaClient client, MetadataResponse.Topic topic) {
        TopicUsers users = TopicUsers.of(client, name);
        Instant now = Instant.now();
        List<GroupSummary> groups = new Groups(client).reading(topic).items();
        PartitionShares partitions = PartitionShares.measure(client, topic, now);
        FrequentKeys keys = null;
        String keysProblem = null;
        try {
            keys = KeySampler.sample(client, name, partitions, this::decode);
        } catch (ClientException e) {
            keysProblem = e.getMessage();
        }
        return new UsageReport(name, now, users, groups, partitions, keys, keysProblem);
    }

    /** Without a registry, keys stay bytes: they may only look as if they named a schema. */
    private @Nullable Decoded decode(String topic, boolean isKey, ByteBuf bytes, List<RecordHeader> headers) {
        if (schemas == null) {
            try {
                schemas = new RegistryDecoder(new RecordDecoder(registry.connect(cluster), SchemaLimits.DEFAULT), ".");
            } catch (CommandException | ClientException e) {
                schemas = Decoder.NONE;
            }
        }
        return schemas.decode(topic, isKey, bytes, headers);
    }
}
