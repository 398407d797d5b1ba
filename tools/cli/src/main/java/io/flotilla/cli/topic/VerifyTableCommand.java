package io.flotilla.cli.topic;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.cli.output.ProgressLine;
import io.flotilla.cli.output.Terminal;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.tables.IcebergTable;
import io.flotilla.client.tables.TableVerification;
import io.flotilla.client.tables.TableVerification.Result;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla topic verify-table}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "verify-table",
        description = "Compare a topic's records with its Iceberg table; exit with 1 if they differ.")
final class VerifyTableCommand implements Runnable {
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
        try (KafkaClient client = cluster.connect()) {
            // Waits for the leaders.
            client.topic(topic, false);
            IcebergTable table = IcebergTable.of(client, new Topics(client).details(topic))
                    .orElseThrow(
                            () -> new CommandException(
                                    "topic " + topic
                                            + " has no Iceberg table, or you lack READ on it\nsee iceberg.mode in docs/develop/iceberg.md"));
            if (!json) {
                TopicFormat.print(spec.commandLine().getOut(), table);
            }
            report(table, verify(client));
        } catch (ClientException e) {
            throw e.needing(Right.Operation.READ);
        }
    }

    private List<Result> verify(KafkaClient client) {
        long start = System.nanoTime();
        try (ProgressLine line = new ProgressLine(spec.commandLine().getErr(), Terminal.isPresent())) {
            TableVerification.Progress progress = (fraction, records) -> line.show(
                    Duration.ofNanos(System.nanoTime() - start), fraction, Amounts.count(records, "record") + " equal");
            return new TableVerification(client, topic, progress).run();
        }
    }

    private void report(IcebergTable table, List<Result> results) {
        Listing listing = new Listing(
                "partition", "start", "end", "equal", "missing", "doubled", "extra", "changed", "compacted", "pending");
        List<String> differences = new ArrayList<>();
        for (Result result : results) {
            listing.row(
                    result.partition(),
                    result.start(),
                    result.end(),
                    result.equal(),
                    result.count("missing"),
                    result.count("doubled"),
                    result.count("extra"),
                    result.count("changed"),
                    result.compacted(),
                    result.pending());
            result.differences()
                    .forEach(found -> differences.add("%s-%d: %s, the first at offset %d"
                            .formatted(
                                    topic,
                                    result.partition(),
                                    Amounts.count(found.count(), found.kind() + " row"),
                                    found.firstOffset())));
        }
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(Json.of(Json.object(
                    "topic",
                    topic,
                    "iceberg",
                    TopicFormat.fields(table),
                    "differences",
                    differences,
                    "partitions",
                    listing.rows())));
        } else {
            listing.print(out, false);
        }
        if (!differences.isEmpty()) {
            throw new CommandException(
                    "table " + table.name() + " differs from the topic\n" + String.join("\n", differences));
        }
        if (!json) {
            long pending = results.stream().mapToLong(Result::pending).sum();
            out.println("No difference in "
                    + Amounts.count(results.stream().mapToLong(Result::equal).sum(), "record")
                    + (pending == 0 ? "" : "; the table is yet to get " + Amounts.count(pending, "offset")));
        }
    }
}
