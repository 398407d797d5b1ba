package io.flotilla.cli.apply;

import io.flotilla.broker.config.topicrules.TopicRule;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.HumanWriter;
import io.flotilla.cli.output.Json;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.ConfiguredGroups;
import io.flotilla.wire.message.MetadataResponse;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code flotilla export}. */
@Command(name = "export", description = "Print the topics, group settings, ACLs and quotas as a file for apply.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ExportCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Option(names = "--scope", paramLabel = "PREFIX", description = "Only names that start with this. Repeatable.")
    private List<String> prefixes = new ArrayList<>();

    @Option(names = "--json", description = Json.HELP)
    private boolean json;

    @Override
    public void run() {
        new Usage(spec).require(!prefixes.contains(""), "--scope must not be empty");
        List<TopicRule> rules = new ArrayList<>();
        Definitions file = new Definitions(
                new Scope(prefixes),
                List.of(),
                EnumSet.noneOf(Kind.class),
                new TreeMap<>(),
                new TreeSet<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                rules);
        try (KafkaClient client = cluster.connect()) {
            LiveCluster live = new LiveCluster(client);
            addTopics(live, file);
            addGroups(client, file);
            if (prefixes.isEmpty() && live.mayOnCluster(Operation.DESCRIBE_CONFIGS)) {
                rules.addAll(TopicRulesSection.live(client));
            }
            unlessDenied(
                    file,
                    Kind.ACLS,
                    () -> live.acls().ifPresent(acls -> file.acls().addAll(acls)));
            unlessDenied(file, Kind.QUOTAS, () -> file.quotas().putAll(live.quotas()));
        }
        file.acls().removeIf(acl -> !file.scope().covers(acl));
        file.quotas().keySet().removeIf(target -> !file.scope().covers(target));
        PrintWriter out = HumanWriter.forDocument(spec.commandLine().getOut());
        out.print(json ? DefinitionsWriter.json(file) : DefinitionsWriter.yaml(file));
        out.flush();
        if (!file.incomplete().isEmpty()) {
            spec.commandLine()
                    .getErr()
                    .println("warning: this user's rights may hide some " + file.incomplete()
                            + ". The file marks them as incomplete, so that apply does not prune them.");
        }
    }

    private static void addTopics(LiveCluster live, Definitions file) {
        List<MetadataResponse.Topic> topics = live.topics().values().stream()
                .filter(topic -> !LiveCluster.isInternal(topic) && file.scope().covers(topic.name()))
                .toList();
        if (!live.seesAllTopics(file.scope())) {
            file.incomplete().add(Kind.TOPICS);
        }
        Map<String, LiveCluster.Settings> settings =
                live.settings(topics.stream().map(MetadataResponse.Topic::name).toList());
        for (MetadataResponse.Topic topic : topics) {
            LiveCluster.Settings known = settings.get(topic.name());
            if (known == null) {
                file.incomplete().add(Kind.SETTINGS);
            }
            file.topics()
                    .put(
                            topic.name(),
                            new Definitions.Topic(
                                    topic.partitions().size(),
                                    LiveCluster.replicationFactor(topic),
                                    known == null ? new TreeMap<>() : known.own()));
        }
    }

    private static void addGroups(KafkaClient client, Definitions file) {
        ConfiguredGroups groups = ConfiguredGroups.readAll(client, file.scope()::covers);
        file.groups().putAll(groups.settings());
        if (!groups.complete()) {
            file.incomplete().add(Kind.GROUPS);
        }
    }

    private static void unlessDenied(Definitions file, Kind kind, Runnable read) {
        try {
            read.run();
        } catch (ClientException e) {
            if (!e.isDenial()) {
                throw e;
            }
            file.incomplete().add(kind);
        }
    }
}
