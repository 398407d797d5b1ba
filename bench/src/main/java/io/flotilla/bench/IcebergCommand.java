package io.flotilla.bench;

import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.Lake;
import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.TableExport;
import io.flotilla.bench.report.DocPage;
import io.flotilla.bench.report.Rows;
import io.flotilla.cli.options.CommandException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code flotilla bench iceberg}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "iceberg",
        description = {
            "Copy a topic to a table with iceberg.mode and with Iceberg's Connect sink, and compare rate, CPU and delay.",
            "",
            "The full size is 4 million records. It needs SeaweedFS: weed on the PATH, or in FLOTILLA_WEED."
        })
public final class IcebergCommand implements Callable<Integer> {
    /** Three replicas and four tables, at scale 1. */
    private static final double MAX_GB = 5;

    @Spec
    private CommandSpec spec;

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Override
    public Integer call() throws IOException {
        common.check();
        List<SystemUnderTest> systems = common.systems(SystemUnderTest.FLOTILLA.option());
        if (systems.size() != 1 || !systems.get(0).isFlotilla()) {
            throw common.refuse("--systems: must be one kind of Flotilla");
        }
        if (common.secure()) {
            throw common.refuse("--secure: this benchmark speaks only plaintext");
        }
        common.requireFree(MAX_GB * common.scale());
        return Session.run(common, spec.commandLine().getErr(), session -> {
            report(session, measure(session, systems.get(0)));
            return 0;
        });
    }

    private Rows measure(Session session, SystemUnderTest system) throws IOException {
        session.progress("starting SeaweedFS and three brokers");
        Lake lake = Lake.start(session.programs());
        try (BenchCluster cluster = session.start(system, lake.brokerProperties());
                TableExport workload = new TableExport(session.target(cluster), lake)) {
            session.progress("filling the topic");
            workload.fill();
            session.progress("exporting with iceberg.mode=schema");
            TableExport.Figures ours = workload.withBrokers();
            session.progress(
                    "the brokers took %.1f us of CPU per row, and %.1f when warm",
                    ours.cold().cpuSecondsPerRow() * 1e6, ours.warm().cpuSecondsPerRow() * 1e6);
            session.progress("producing without a table");
            double baseline = workload.produceSteadily();
            session.progress("exporting with the Connect sink");
            TableExport.Figures sink = workload.withSink(common.heap());
            return new Rows(
                    List.of("figure", "brokers", "Connect sink", "brokers / sink"),
                    List.of(
                            row(
                                    "thousand_rows_s",
                                    ours.cold().rowsPerSecond() / 1e3,
                                    sink.cold().rowsPerSecond() / 1e3),
                            row(
                                    "cpu_us_per_row",
                                    ours.cold().cpuSecondsPerRow() * 1e6,
                                    sink.cold().cpuSecondsPerRow() * 1e6),
                            row(
                                    "warm_thousand_rows_s",
                                    ours.warm().rowsPerSecond() / 1e3,
                                    sink.warm().rowsPerSecond() / 1e3),
                            row(
                                    "warm_cpu_us_per_row",
                                    ours.warm().cpuSecondsPerRow() * 1e6,
                                    sink.warm().cpuSecondsPerRow() * 1e6),
                            row("max_delay_in_intervals", ours.maxDelayIntervals(), sink.maxDelayIntervals()),
                            row("produce_p99_ms", ours.produceP99Ms(), sink.produceP99Ms()),
                            row(
                                    "produce_p99_vs_no_table",
                                    ours.produceP99Ms() / baseline,
                                    sink.produceP99Ms() / baseline)));
        } catch (ExecutionException e) {
            throw new CommandException("the producer failed: " + e.getMessage());
        }
    }

    private void report(Session session, Rows table) throws IOException {
        spec.commandLine().getOut().println(table.text());
        spec.commandLine().getOut().flush();
        Optional<Path> docs = common.docs(session.installation().home());
        if (docs.isPresent()) {
            DocPage.put(
                    docs.get(),
                    "iceberg",
                    "Measured on " + session.machine().text() + ".\n\n```\nbin/flotilla bench iceberg " + common.text()
                            + "\n```\n\n" + table.markdown());
            session.progress("the table is in %s", docs.get());
        }
    }

    private static List<String> row(String figure, double ours, double sink) {
        return Stream.concat(
                        Stream.of(figure),
                        Stream.of(ours, sink, ours / sink).map(number -> String.format(Locale.ROOT, "%.2f", number)))
                .toList();
    }
}
