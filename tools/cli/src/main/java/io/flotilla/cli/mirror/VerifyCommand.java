package io.flotilla.cli.mirror;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.ProgressLine;
import io.flotilla.cli.output.Terminal;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.mirror.MirrorLink;
import io.flotilla.client.mirror.MirrorTopic;
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.client.mirror.verify.MirrorVerification;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla mirror verify}. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "verify",
        description = {
            "Compare the mirrors with their source, record by record.",
            "The brokers read both sides; with --source, this command does. Exits with 1 if a record differs, a partition cannot be read, or the source has more than a promoted topic."
        })
final class VerifyCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Mixin
    private SourceOption source;

    @Parameters(paramLabel = "NAME", description = MirrorCommand.LINK)
    private String link;

    @Option(names = "--json", description = "Print JSON, with every partition.")
    private boolean json;

    @Override
    public Integer call() {
        VerificationFormat report = verify(source.topics());
        if (json) {
            spec.commandLine().getOut().println(Json.of(report.toJson(link)));
        } else {
            report.print(spec.commandLine().getOut());
        }
        return report.isOk() ? 0 : 1;
    }

    private VerificationFormat verify(Predicate<String> selected) {
        long start = System.nanoTime();
        try (KafkaClient direct = source.isGiven() ? source.connect() : null;
                KafkaClient client = cluster.connect();
                ProgressLine line = new ProgressLine(spec.commandLine().getErr(), Terminal.shows("stderr"))) {
            MirrorLink status = new Mirrors(client).status().link(link);
            List<MirrorTopic> topics = status.topics().stream()
                    .filter(topic -> selected.test(topic.name()))
                    .toList();
            if (topics.isEmpty()) {
                throw new CommandException(
                        "link %1$s has no such topic; `flotilla mirror status %1$s` lists its topics".formatted(link));
            }
            MirrorVerification.Progress progress = (fraction, partition, records) -> {
                Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
                if (elapsed.compareTo(CheckCommand.QUIET) > 0) {
                    line.show(elapsed, fraction, Amounts.count(records, "record") + " compared, now " + partition);
                }
            };
            client.setTimeoutMs(SourceOption.TIMEOUT_MS);
            return new VerificationFormat(
                    new MirrorVerification(client, direct, link, progress).run(topics),
                    status.topicsWithoutMirror().stream()
                            .filter(notice -> selected.test(notice.name()))
                            .toList());
        }
    }
}
