package io.flotilla.cli.mirror;

import io.flotilla.broker.config.ClosedTopic;
import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.message.MetadataResponse;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code flotilla mirror reopen}. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "reopen",
        description = "On a former primary, accept writes again in the topics that its standby has closed.")
final class ReopenCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Option(names = "--topics", paramLabel = "REGEX", description = "Only topics whose whole name matches.")
    private Pattern topics = Pattern.compile(".*");

    @Option(names = "--yes", description = "Do it. Without this, only list the closed topics.")
    private boolean yes;

    @Override
    public void run() {
        PrintWriter out = spec.commandLine().getOut();
        try (KafkaClient client = cluster.connect()) {
            Configs configs = new Configs(client);
            List<String> closed = closedTopics(client, configs);
            if (closed.isEmpty()) {
                out.println("No topic is closed, of those whose settings you may read.");
            } else if (yes) {
                var reopen = new Configs.Change(Map.of(), List.of(ClosedTopic.NAME));
                closed.forEach(topic -> configs.alter(Configs.Resource.TOPIC, topic, reopen));
                out.printf("Reopened %s. The standby gets none of their new records.%n", StatusFormat.some(closed));
            } else {
                out.printf(
                        "This would reopen %s. The standby would get none of their new records.%n",
                        StatusFormat.some(closed));
                out.println("Nothing was changed. Add --yes to do it.");
            }
        }
    }

    private List<String> closedTopics(KafkaClient client, Configs configs) {
        List<String> selected = new Topics(client)
                .list().stream()
                        .map(MetadataResponse.Topic::name)
                        .filter(name -> topics.matcher(BuiltInDeadLetterTopic.sourceOrSelf(name))
                                .matches())
                        .toList();
        return configs.ofTopics(selected, List.of(ClosedTopic.NAME)).entrySet().stream()
                .filter(topic -> ClosedTopic.isClosed(topic.getValue()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
