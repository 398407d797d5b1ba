package io.flotilla.bench;

import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.Lake;
import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.TableExport;
import io.flotilla.bench.load.TableExport.Figures;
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
import java.util.function.ToDoubleFunction;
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

    private static final String UNSETTLED =
            "This run does not wait for the JVMs to settle, so take no ratio from its figures.";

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
        try (BenchCluster cluster = session.startBeside(system, lake.brokerProperties());
                TableExport workload = new TableExport(session.target(cluster), lake)) {
            session.progress("filling the topic");
            workload.fill();
            session.progress("exporting with iceberg.mode=schema");
            Figures ours = workload.withBrokers();
            session.progress("producing without a table");
            double baseline = workload.produceSteadily();
            session.progress("exporting with the Connect sink");
            Figures sink = workload.withSink(common.heap());
            return table(ours, sink, baseline);
        } catch (ExecutionException e) {
            throw new CommandException("the producer failed: " + e.getMessage());
        }
    }

    private static Rows table(Figures ours, Figures sink, double baselineP99Ms) {
        List<Figures> both = List.of(ours, sink);
        return new Rows(
                List.of("figure", "brokers", "Connect sink"),
                List.of(
                        List.of("rows", Long.toString(ours.rows()), Long.toString(sink.rows())),
                        row("first_thousand_rows_s", both, side -> side.first().rowsPerSecond() / 1e3),
                        row("first_cpu_us_per_row", both, side -> side.first().cpuSecondsPerRow() * 1e6),
                        row(
                                "second_thousand_rows_s",
                                both,
                                side -> side.second().rowsPerSecond() / 1e3),
                        row("second_cpu_us_per_row", both, side -> side.second().cpuSecondsPerRow() * 1e6),
                        row("max_delay_in_intervals", both, Figures::maxDelayIntervals),
                        row("produce_p99_ms", both, Figures::produceP99Ms),
                        row("produce_p99_ms_without_table", both, side -> baselineP99Ms)));
    }

    private void report(Session session, Rows table) throws IOException {
        spec.commandLine().getOut().println(table.text() + "\n" + UNSETTLED);
        spec.commandLine().getOut().flush();
        Optional<Path> docs = common.docs(session.installation().home());
        if (docs.isPresent()) {
            DocPage.put(
                    docs.get(),
                    "iceberg",
                    "Measured on " + session.machine().text() + ".\n\n```\nbin/flotilla bench iceberg " + common.text()
                            + "\n```\n\n" + table.markdown() + "\n" + UNSETTLED);
            session.progress("the table is in %s", docs.get());
        }
    }

    private static List<String> row(String name, List<Figures> sides, ToDoubleFunction<Figures> figure) {
        return Stream.concat(
                        Stream.of(name),
                        sides.stream().map(side -> String.format(Locale.ROOT, "%.2f", figure.applyAsDouble(side))))
                .toList();
    }
}
