package io.flotilla.cli.mirror;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.output.Escapes;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.client.mirror.Mirrors.Action;
import io.flotilla.client.mirror.Mirrors.Selection;
import io.flotilla.client.preview.Preview;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla mirror recopy}. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "recopy",
        description =
                "On a former primary, delete the topics that cannot mirror back, and copy them again. They keep their own settings.")
final class RecopyCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "NAME", description = MirrorCommand.LINK)
    private String name;

    @Option(names = "--topics", paramLabel = "REGEX", description = "Only topics whose whole name matches.")
    private @Nullable String topics;

    @Option(
            names = "--yes",
            description = "Do it. Without this, only show how to save the records that the source lacks.")
    private boolean yes;

    @Override
    public void run() {
        PrintWriter out = spec.commandLine().getOut();
        try (KafkaClient client = cluster.connect()) {
            Mirrors mirrors = new Mirrors(client);
            AlterMirrorResponse plan = mirrors.alter(name, Action.RECOPY, Selection.ofTopics(topics), true);
            plan.warnings().forEach(line -> out.println(Escapes.line(line)));
            if (plan.topics().isEmpty()) {
                out.println("Link " + name + " has no topic to copy again.");
                return;
            }
            cluster.confirmation(client)
                    .warn(Preview.of("This deletes the records that the source of link " + name + " lacks in "
                            + StatusFormat.some(plan.topics()) + "."));
            if (!yes) {
                out.println("Nothing was changed. Add --yes to do it.");
                return;
            }
            int replaced = mirrors.alter(name, Action.RECOPY, Selection.ofTopics(topics), false)
                    .topics()
                    .size();
            out.printf(
                    "Replaced %s. Follow the copy with: flotilla mirror status %s%n",
                    Amounts.count(replaced, "topic"), name);
        }
    }
}
