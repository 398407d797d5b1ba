package io.flotilla.cli.group;

import io.flotilla.broker.config.SettingScope;
import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.PauseWaitOption;
import io.flotilla.cli.options.SettingOptions;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupPause;
import io.flotilla.client.groups.GroupType;
import io.flotilla.client.groups.Groups;
import java.io.PrintWriter;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla group}. */
@NullMarked
@Command(
        name = "group",
        description =
                "List, describe, explain, configure, pause, seek, restore and delete consumer, share and streams groups.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            GroupDeleteCommand.class,
            GroupDeleteOffsetsCommand.class,
            GroupExplainCommand.class,
            GroupExportCommand.class,
            GroupRedriveCommand.class,
            GroupRestoreCommand.class,
            GroupSeekCommand.class
        })
public final class GroupCommand implements Runnable {
    static final String OLDER_RECORDS =
            "the group lacks offsets in partitions with older records; wait until it commits there, or add --yes";

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "Say what to do: list, describe, explain, alter, pause, resume, seek, export, redrive, restore, delete-offsets or delete.");
    }

    @Command(name = "list", description = "List the groups, with their dead letters if there are any.")
    void list(
            @Mixin BootstrapOption cluster,
            @Option(names = "--type", paramLabel = "TYPE", description = "Only one of ${COMPLETION-CANDIDATES}.")
                    @Nullable
                    GroupType type,
            @Option(names = "--lag", description = "Add each group's number of members and its total lag.") boolean lag,
            @Option(
                            names = "--dead-letters",
                            description =
                                    "List the dead letters in built-in topics instead, also those of deleted groups.")
                    boolean deadLetters,
            @Option(names = "--json", description = Json.HELP) boolean json) {
        Usage.of(spec, "list").requireAtMostOne("--dead-letters", "--lag");
        Usage.of(spec, "list").requireAtMostOne("--dead-letters", "--type");
        try (KafkaClient client = cluster.connect()) {
            GroupList list = new GroupList(client, type, json);
            Listing listing = deadLetters ? list.deadLetters() : lag ? list.withLag() : list.plain();
            listing.print(out(), json);
            list.note().ifPresent(spec.commandLine().getErr()::println);
        }
    }

    @Command(
            name = "describe",
            description = {
                "Show a group's offsets, its lag, and which member reads what.",
                "For a share group, also count the records that are ready, in flight, waiting and dead.",
                "For a group that reads no partitions, such as Kafka Connect's workers, show its members."
            })
    void describe(
            @Mixin BootstrapOption cluster,
            @Parameters(paramLabel = "GROUP", description = "Its id.") String id,
            @Option(names = "--members", description = "Show the members instead of the offsets.") boolean members,
            @Option(names = "--settings", description = "Show the group's settings instead; it need not exist yet.")
                    boolean settings,
            @Option(names = "--json", description = Json.HELP) boolean json) {
        Usage.of(spec, "describe").requireAtMostOne("--members", "--settings");
        try (KafkaClient client = cluster.connect()) {
            if (settings) {
                SettingOptions.listing(new Configs(client).describe(Configs.Resource.GROUP, id))
                        .print(out(), json);
                return;
            }
            Group group = new Groups(client).describe(id);
            GroupFormat format = GroupFormat.of(client, group);
            if (json) {
                out().println(format.json());
            } else {
                format.print(out(), members);
            }
        }
    }

    @Command(name = "alter", description = "Change a group's settings, also before it exists.")
    void alter(
            @Mixin BootstrapOption cluster,
            @Parameters(paramLabel = "GROUP", description = "Its id.") String id,
            @Mixin SettingOptions settings) {
        Usage.of(spec, "alter")
                .require(!settings.change().isEmpty(), "Say what to change: --config or --delete-config.");
        Usage.of(spec, "alter")
                .require(
                        !"true".equalsIgnoreCase(settings.change().set().get("paused")),
                        "Use `flotilla group pause`, which keeps the group from skipping records.");
        try (KafkaClient client = cluster.connect()) {
            new Configs(client).alter(Configs.Resource.GROUP, id, settings.change());
            settings.print(SettingScope.GROUP, out());
        }
    }

    @Command(
            name = "pause",
            description = {
                "Stop a group's reading while its members keep running.",
                "Returns once they have given up their partitions. Refuses Kafka Streams and Connect's workers."
            })
    void pause(
            @Mixin BootstrapOption cluster,
            @Parameters(paramLabel = "GROUP", description = "Its id.") String id,
            @Mixin PauseWaitOption waitOption,
            @Option(
                            names = "--yes",
                            description = "Agree that the group restarts at the oldest record where it has no offset.")
                    boolean yes) {
        GroupPause.Wait wait = waitOption.toWait(spec);
        try (KafkaClient client = cluster.connect()) {
            GroupPause pause = new GroupPause(client, id);
            Group before = yes ? new Groups(client).describe(id) : pause.awaitFirstCommit();
            cluster.confirmation(client).requireConsent(pause.preview(before), yes, OLDER_RECORDS);
            pause.start();
            pause.await(wait);
            Group after = new Groups(client).describe(id);
            out().println("Paused group " + id);
            GroupPause.caution(after).ifPresent(out()::println);
        }
    }

    @Command(name = "resume", description = "Let a paused group read again.")
    void resume(@Mixin BootstrapOption cluster, @Parameters(paramLabel = "GROUP", description = "Its id.") String id) {
        try (KafkaClient client = cluster.connect()) {
            if (new GroupPause(client, id).resume()) {
                out().println("Resumed group " + id);
            } else {
                Group existing = new Groups(client).describe(id);
                out().println("Group " + existing.id() + " was not paused");
            }
        }
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
