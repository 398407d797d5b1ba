package io.flotilla.cli.mirror;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.mirror.MirrorLink;
import io.flotilla.client.mirror.MirrorStatus;
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.client.mirror.Mirrors.Action;
import io.flotilla.client.mirror.Mirrors.Selection;
import io.flotilla.wire.message.AlterMirrorResponse;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla mirror}. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "mirror",
        description = "Copy topics from another cluster with the same offsets, and switch over.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            CheckCommand.class,
            LinkCommand.Create.class,
            LinkCommand.Update.class,
            VerifyCommand.class,
            PromoteCommand.class,
            FailoverCommand.class,
            RecopyCommand.class,
            ReopenCommand.class,
            ReturnCommand.class,
        })
public final class MirrorCommand implements Runnable {
    /** The description of every command's first parameter. */
    static final String LINK = "The link.";

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "Say what to do: " + String.join(", ", spec.subcommands().keySet()) + ".");
    }

    @Command(name = "list", description = "List the links.")
    void list(@Mixin BootstrapOption cluster, @Option(names = "--json", description = Json.HELP) boolean json) {
        StatusFormat.listing(read(cluster, Mirrors::status).links()).print(out(), json);
    }

    @Command(
            name = "status",
            description = "Show each mirror topic's state and lag, and what a failover would cost now.")
    void status(
            @Mixin BootstrapOption cluster,
            @Parameters(paramLabel = "NAME", arity = "0..1", description = "The link (default: all).") @Nullable
                    String name,
            @Option(names = "--partitions", description = "Show each partition.") boolean partitions,
            @Option(names = "--json", description = "Print JSON, with every partition.") boolean json) {
        MirrorStatus status = read(cluster, Mirrors::statusWithGroups);
        List<MirrorLink> links = name == null ? status.links() : List.of(status.link(name));
        if (json) {
            out().println(Json.of(StatusJson.of(links, status.missingBrokers())));
        } else {
            new StatusFormat(out(), System.currentTimeMillis()).print(links, partitions);
        }
    }

    private MirrorStatus read(BootstrapOption cluster, Function<Mirrors, MirrorStatus> question) {
        try (KafkaClient client = cluster.connect()) {
            return question.apply(new Mirrors(client));
        }
    }

    @Command(name = "pause", description = "Stop copying until resume. The mirrors stay readable.")
    void pause(@Mixin BootstrapOption cluster, @Parameters(paramLabel = "NAME", description = LINK) String name) {
        alter(cluster, name, Action.PAUSE);
        out().println("Paused link " + name);
    }

    @Command(name = "resume", description = "Continue copying after a pause.")
    void resume(@Mixin BootstrapOption cluster, @Parameters(paramLabel = "NAME", description = LINK) String name) {
        alter(cluster, name, Action.RESUME);
        out().println("Resumed link " + name);
    }

    @Command(
            name = "end-trial",
            description = "Stay here: stop the warnings that Kafka falls behind after `return --follow`.")
    void endTrial(@Mixin BootstrapOption cluster, @Parameters(paramLabel = "NAME", description = LINK) String name) {
        alter(cluster, name, Action.END_TRIAL);
        out().println("Link " + name + " has no trial now. Stop `mirror return --follow` if it still runs.");
    }

    @Command(
            name = "delete",
            description = "Delete a link, but no topic or record. Mirrors that are not promoted still refuse writes.")
    void delete(@Mixin BootstrapOption cluster, @Parameters(paramLabel = "NAME", description = LINK) String name) {
        alter(cluster, name, Action.DELETE);
        out().println("Deleted link " + name + ". Its topics keep their records.");
    }

    private void alter(BootstrapOption cluster, String name, Action action) {
        try (KafkaClient client = cluster.connect()) {
            warn(spec, new Mirrors(client).alter(name, action, Selection.ofTopics(null), false));
        }
    }

    static void warn(CommandSpec command, AlterMirrorResponse response) {
        response.warnings().forEach(warning -> warn(command, warning));
    }

    static void warn(CommandSpec command, String warning) {
        command.commandLine().getErr().println("warning: " + Escapes.line(warning));
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
