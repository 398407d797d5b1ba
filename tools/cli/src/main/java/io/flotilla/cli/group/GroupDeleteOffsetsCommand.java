package io.flotilla.cli.group;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.Bulk;
import io.flotilla.cli.options.Confirmation;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.groups.OffsetDeletion;
import io.flotilla.client.preview.Preview;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla group delete-offsets}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "delete-offsets",
        description = {
            "Delete a group's offsets in topics that it no longer reads.",
            "Its members may keep reading other topics, but a share group must have no members."
        })
final class GroupDeleteOffsetsCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "GROUP", description = "Its id.")
    private String id;

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            split = ",",
            required = true,
            description = "The topics.")
    private List<String> topics;

    @Option(names = "--yes", description = Confirmation.HELP)
    private boolean yes;

    @Override
    public void run() {
        try (KafkaClient client = cluster.connect()) {
            Group group = new Groups(client).describe(id);
            Map<String, OffsetDeletion> deletions = new LinkedHashMap<>();
            topics.forEach(topic -> deletions.put(topic, OffsetDeletion.plan(client, group, topic)));
            Preview preview = Preview.all(
                    deletions.values().stream().map(OffsetDeletion::preview).toList());
            cluster.confirmation(client).require(preview, yes);
            Bulk.forEach(spec, "topics", List.copyOf(deletions.keySet()), topic -> {
                Objects.requireNonNull(deletions.get(topic)).apply();
                spec.commandLine().getOut().println("Deleted the offsets of group " + id + " in topic " + topic);
            });
        }
    }
}
