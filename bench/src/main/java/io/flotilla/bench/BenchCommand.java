package io.flotilla.bench;

import io.flotilla.bench.load.Workload;
import io.flotilla.bench.profile.Profiler;
import io.flotilla.cli.ExtraCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code flotilla bench}: compares systems, or takes profiles. */
@Command(
        name = "bench",
        subcommands = {PairCommand.class, ScaleCommand.class, MirrorCommand.class, MicroCommand.class},
        description = {
            "Compare Flotilla with Apache Kafka on this machine.",
            "",
            "Each system runs as three brokers on free ports of 127.0.0.1 with data in a temporary directory, one system at a time,"
                    + " in turns A-B-B-A. Everything that is started is stopped and deleted at the end. With the defaults it"
                    + " takes about 45 minutes on two cores. It needs a source checkout."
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
                    "What to measure: standard, all, or with commas between produce_1k, produce_100b, produce_lz4, produce_zstd,"
                            + " latency_1k, consume_1k, latency_curve, end_to_end, spread_300, services_50, lagging_readers,"
                            + " transactions_1, transactions_16, share_8, quota, event_loops, idle_1000, rebalance_200, failover, tls_1k,"
                            + " partitions_10k, partitions_50k (default: ${DEFAULT-VALUE}, which runs most of them once and repeats four).")
    private String workloads = Plan.STANDARD;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "How often each system is measured, 1 to 20; A-B-B-A is 2 (default: ${DEFAULT-VALUE}).")
    private int rounds = 2;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Where the raw figures go, as JSON (default: benchmarks/PART.json beside the page).")
    private Path out;

    @Option(
            names = "--part",
            paramLabel = "NAME",
            description = "The part of the page to rewrite; a new part is added at the end (default: comparison,"
                    + " or write-caching where flotilla-write-caching is measured).")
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
        common.check();
        if (profiling && !common.writesDocs()) {
            throw common.refuse("--profile has nothing to do with --no-docs");
        }
        common.requireFree(chosen.stream()
                .mapToDouble(workload -> workload.mostGb(common.scale()))
                .sum());
        return Session.run(common, spec.commandLine().getErr(), session -> {
            if (profiling) {
                new ProfileRun(session, common, event).run(chosen);
                return 0;
            }
            ComparisonRun run = new ComparisonRun(session, common, plan, rounds, part);
            return run.run(spec.commandLine().getOut(), out) ? 0 : 1;
        });
    }

    private Plan plan(String option, String names) {
        if (names.equals(Plan.STANDARD)) {
            return Plan.standardWith(common.references());
        }
        if (names.equals("all")) {
            return Plan.of(List.of(Workload.values()));
        }
        List<Workload> chosen = common.list(option, names, Workload::named, "standard, all, " + Workload.names());
        // In the order in which they can run: failover leaves a broker dead.
        chosen.sort(null);
        return Plan.of(chosen);
    }
}
