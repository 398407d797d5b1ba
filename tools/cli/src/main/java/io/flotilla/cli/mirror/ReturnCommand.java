package io.flotilla.cli.mirror;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.ProgressLine;
import io.flotilla.cli.output.Terminal;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.mirror.MirrorLink;
import io.flotilla.client.mirror.MirrorTopic;
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.client.mirror.TrialReporter;
import io.flotilla.client.mirror.back.MirrorReturn;
import io.flotilla.client.mirror.back.ReturnReport;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla mirror return}. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "return",
        description = {
            "Go back to Kafka: append what was written since the promotion, at the same offsets, and move the groups.",
            "It deletes nothing, and resumes if you repeat it. Exits with 1 if a partition is blocked, a share group would lose its position, or applications still run here."
        })
final class ReturnCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Mixin
    private SourceOption source;

    @Parameters(paramLabel = "NAME", description = MirrorCommand.LINK)
    private String name;

    @Option(
            names = "--follow",
            description = "Keep Kafka current while the applications run here, until you stop the command.")
    private boolean follow;

    @Option(
            names = "--yes",
            description = "Do it. Without this, only show whether the way is open, and how long it takes.")
    private boolean yes;

    @Option(names = "--without-groups", description = "Go on although share groups would repeat or skip jobs on Kafka.")
    private boolean withoutGroups;

    @Option(names = "--json", description = "Print JSON; with --follow, one line every few seconds.")
    private boolean json;

    @Override
    public Integer call() {
        ReturnReport report;
        ReturnOutput output;
        try (KafkaClient kafka = source.connect();
                KafkaClient client = cluster.connect();
                ProgressLine line = new ProgressLine(spec.commandLine().getErr(), Terminal.shows("stderr"));
                TrialReporter trial =
                        new TrialReporter(client, name, text -> line.note("warning: " + Escapes.line(text)))) {
            client.setTimeoutMs(SourceOption.TIMEOUT_MS);
            output = new ReturnOutput(name, spec.commandLine().getOut(), line, json);
            MirrorReturn back = new MirrorReturn(
                    client, kafka, new MirrorReturn.Selection(name, topics(client), withoutGroups), trial, output);
            if (yes) {
                report = follow ? back.follow(output::following) : back.finish();
            } else {
                report = back.preview();
            }
        }
        if (!yes) {
            output.preview(report);
        } else if (follow) {
            output.following(report);
        } else {
            output.result(report);
        }
        return report.isOk() ? 0 : 1;
    }

    /** Without {@code --topics}: the link's topics, and those that its pattern matches. */
    private Predicate<String> topics(KafkaClient client) {
        if (spec.commandLine().getParseResult().hasMatchedOption("--topics")) {
            return source.topics();
        }
        MirrorLink link = new Mirrors(client).status().link(name);
        Set<String> mirrors = link.topics().stream().map(MirrorTopic::name).collect(Collectors.toSet());
        return source.matcher("the link's pattern", link.topicPattern()).or(mirrors::contains);
    }
}
