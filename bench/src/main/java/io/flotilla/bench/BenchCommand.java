package io.flotilla.bench;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Workload;
import io.flotilla.bench.mixed.MixedCommand;
import io.flotilla.bench.profile.Profiler;
import io.flotilla.bench.report.Comparison;
import io.flotilla.bench.report.ComparisonReport;
import io.flotilla.cli.ExtraCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code flotilla bench}: compares systems, or takes profiles. */
@Command(
        name = "bench",
        subcommands = {
            PairCommand.class,
            ScaleCommand.class,
            MixedCommand.class,
            MirrorCommand.class,
            IcebergCommand.class,
            MicroCommand.class
        },
        description = {
            "Compare Flotilla with Apache Kafka on this machine.",
            "",
            "Each system runs as three brokers on free ports of 127.0.0.1 with data in a temporary directory. One system runs at a time, and is warmed up until its figure stops improving."
                    + " Everything that is started is stopped and deleted at the end. With the defaults it"
                    + " takes about two hours on two cores. It needs a source checkout, kcat and gcc."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:everything was measured", "1:something failed; the output says what", "2:wrong usage"})
public final class BenchCommand implements ExtraCommand {
    private static final int MOST_ROUNDS = 20;
    private static final Pattern PART_NAME = Pattern.compile("[a-z][a-z0-9-]*");

    @Spec
    private CommandSpec spec;

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Option(
            names = "--workloads",
            paramLabel = "LIST",
            description =
                    "What to measure: standard, all, or with commas between steady_6k, latency_fractions, produce_1k, produce_100b, produce_lz4, produce_zstd,"
                            + " latency_1k, consume_1k, latency_curve, end_to_end, spread_300, highest_rate, services_50,"
                            + " sync_producer, follower_reads, keyed_50, fan_out_100, pipeline_tls, replay, replay_keyed, replay_tls, lagging_readers,"
                            + " transactions_1, transactions_16, share_8, quiet_wait, quota, event_loops, idle_1000, rebalance_200, crash_start, failover, tls_1k,"
                            + " stalling_disk, volume_16k, volume_2k, long_line, round_trips, partitions_10k, topics_3k, topics_series, topics_30k, partitions_50k, partitions_100k"
                            + " (default: ${DEFAULT-VALUE}, which runs what the README and the sizing model need). quiet_wait plays one seed of `flotilla bench mixed`.")
    private String workloads = Plan.STANDARD;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description =
                    "How often each system is measured, 1 to 20 (default: ${DEFAULT-VALUE}). The standard plan runs failover at least ten times unless this is 1.")
    private int rounds = 3;

    @Option(
            names = "--smoke",
            description =
                    "Only check that everything runs, with tiny sizes and no warm-up; writes no page unless --docs names one.")
    private boolean smoke;

    @Option(
            names = "--from",
            paramLabel = "FILE",
            description = "Measure nothing, but report the raw figures that a run has saved, even an interrupted one.")
    private Path from;

    @Option(
            names = "--resume",
            paramLabel = "FILE",
            description =
                    "Continue the run that saved these raw figures: measure what failed or is missing, and add it. Repeat that run's other options.")
    private Path resume;

    @Option(
            names = "--redo",
            paramLabel = "LIST",
            description = "With --resume, also measure these workloads again; the report says so.")
    private String redo;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Where the raw figures go, as JSON (default: benchmarks/PART.json beside the page).")
    private Path out;

    @Option(
            names = "--part",
            paramLabel = "NAME",
            description = "The part of the page to rewrite; a new part is added at the end (default: comparison,"
                    + " or write-caching where --systems names flotilla-write-caching).")
    private String part;

    @Option(
            names = "--profile",
            paramLabel = "LIST",
            description =
                    "Do not compare, but take a profile of the brokers under each of these workloads; summary and flame graph go"
                            + " to profiles/ beside the page.")
    private String profile;

    @Option(
            names = "--profile-event",
            paramLabel = "EVENT",
            description = "What is sampled: cpu, alloc or wall (default: ${DEFAULT-VALUE}).")
    private String profileEvent = "cpu";

    @Override
    public Integer call() throws IOException {
        if (rounds < 1 || rounds > MOST_ROUNDS) {
            throw common.refuse("--rounds " + rounds + ": must be 1 to " + MOST_ROUNDS);
        }
        if (part != null && !PART_NAME.matcher(part).matches()) {
            throw common.refuse("--part '" + part + "': must be lower-case letters, digits and hyphens");
        }
        if (out != null && !CommonOptions.isWritable(out)) {
            throw common.refuse("--out " + out + ": must be a file that can be written");
        }
        boolean profiling = profile != null;
        Plan plan = plan(profiling ? "--profile" : "--workloads", profiling ? profile : workloads);
        List<Workload> chosen = plan.workloads();
        Profiler.Event event = Profiler.Event.named(profileEvent)
                .orElseThrow(() -> common.refuse(
                        "--profile-event: there is no '" + profileEvent + "'; there are " + Profiler.Event.names()));
        common.forComparison(plan.standard() && !profiling, smoke);
        common.check();
        if (resume != null && (from != null || profiling)) {
            throw common.refuse("--resume excludes --from and --profile");
        }
        List<Workload> again = redo == null ? List.of() : plan("--redo", redo).workloads();
        if (redo != null && (resume == null || !chosen.containsAll(again))) {
            throw common.refuse("--redo needs --resume, and takes only workloads of that run");
        }
        Comparison earlier = resume == null ? null : read("--resume", resume);
        if (from != null) {
            return report(from);
        }
        if (profiling && !common.writesDocs()) {
            throw common.refuse("--profile has nothing to do with --no-docs");
        }
        common.requireFree(plan.mostGb(common.scale()));
        return Session.run(common, spec.commandLine().getErr(), session -> {
            if (profiling) {
                new ProfileRun(session, common, event).run(chosen);
                return 0;
            }
            ComparisonRun run = new ComparisonRun(session, common, plan, rounds, part);
            if (earlier != null) {
                run.resume(earlier, again);
            }
            return run.run(spec.commandLine().getOut(), out == null ? resume : out) ? 0 : 1;
        });
    }

    private Comparison read(String option, Path saved) {
        try {
            return Comparison.read(saved);
        } catch (IOException e) {
            throw common.refuse(option + " " + saved + ": must be the raw figures of a comparison; " + e.getMessage());
        }
    }

    private int report(Path saved) throws IOException {
        Comparison comparison = read("--from", saved);
        ComparisonReport report = new ComparisonReport(comparison);
        report.print(spec.commandLine().getOut());
        Optional<Path> page = common.docs(Path.of(System.getProperty("flotilla.home", ".")));
        if (page.isPresent()) {
            report.write(
                    page.get(),
                    part == null ? comparison.settings().getOrDefault("part", ComparisonReport.MAIN_PART) : part);
        }
        return 0;
    }

    private Plan plan(String option, String names) {
        if (names.equals(Plan.STANDARD)) {
            return Plan.standardWith(common.systems(SystemUnderTest.FLOTILLA.option()), common.references());
        }
        if (names.equals("all")) {
            return Plan.of(Stream.of(Workload.values())
                    .filter(workload -> workload != Workload.QUIET_WAIT || !common.secure())
                    .toList());
        }
        List<Workload> chosen = common.list(option, names, Workload::named, "standard, all, " + Workload.names());
        if (common.secure() && chosen.contains(Workload.QUIET_WAIT)) {
            throw common.refuse(option + ": quiet_wait has its own TLS and SASL clients, so run it without --secure");
        }
        // In the order in which they can run: failover leaves a broker dead.
        chosen.sort(null);
        return Plan.of(chosen);
    }
}
