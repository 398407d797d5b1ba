package io.flotilla.cli.topic;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.cli.output.ProgressLine;
import io.flotilla.cli.output.Terminal;
import io.flotilla.client.admin.RemoteVerification;
import io.flotilla.client.admin.RemoteVerification.Result;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla topic verify-remote}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(name = "verify-remote", description = "Read and check all of a topic's records in the object store.")
final class VerifyRemoteCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "TOPIC", description = "Its name.")
    private String topic;

    @Option(names = "--json", description = Json.HELP)
    private boolean json;

    @Override
    public void run() {
        List<Result> results = verify();
        PrintWriter out = spec.commandLine().getOut();
        Listing listing = new Listing("partition", "start", "end", "bytes", "problems");
        results.forEach(result -> listing.row(
                result.partition(),
                result.start(),
                result.end(),
                result.bytes(),
                json ? result.problems() : result.problems().size()));
        listing.print(out, json);
        List<String> problems = results.stream()
                .flatMap(result ->
                        result.problems().stream().map(problem -> topic + "-" + result.partition() + ", " + problem))
                .toList();
        if (!problems.isEmpty()) {
            throw new CommandException(String.join("\n", problems));
        }
        if (!json) {
            long bytes = results.stream().mapToLong(Result::bytes).sum();
            out.println(
                    bytes == 0
                            ? "Topic " + topic + " has no records in the object store"
                            : "All " + Amounts.bytes(bytes) + " of topic " + topic + " in the object store are intact");
        }
    }

    private List<Result> verify() {
        long start = System.nanoTime();
        try (KafkaClient client = cluster.connect();
                ProgressLine line = new ProgressLine(spec.commandLine().getErr(), Terminal.isPresent())) {
            RemoteVerification.Progress progress = (fraction, bytes) ->
                    line.show(Duration.ofNanos(System.nanoTime() - start), fraction, Amounts.bytes(bytes) + " checked");
            return new RemoteVerification(client, topic, progress).run();
        }
    }
}
