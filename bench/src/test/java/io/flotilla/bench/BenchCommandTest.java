package io.flotilla.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Workload;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class BenchCommandTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--rounds 0 | --rounds 0: must be 1 to 20",
                "--rounds 21 | --rounds 21: must be 1 to 20",
                "--scale 0 | --scale 0.0: must be 0.01 to 10",
                "--scale NaN | --scale NaN: must be 0.01 to 10",
                "--heap 1x | --heap 1x: must be a number and m or g, such as 1g",
                "--systems redpanda | --systems: there is no 'redpanda'; there are flotilla, flotilla-write-caching, flotilla-other, kafka, kafka-fsync, bare-durable",
                "--workloads produce_1k,sleep | --workloads: there is no 'sleep'; there are standard, all, steady_6k, latency_fractions",
                "--profile sleep | --profile: there is no 'sleep'",
                "--profile-event mutex | --profile-event: there is no 'mutex'; there are cpu, alloc, wall",
                "--data /does/not/exist | --data /does/not/exist: must be a directory that exists",
                "--systems flotilla-other | --systems flotilla-other goes together with --other or --other-options",
                "--from pom.xml | --from pom.xml: must be the raw figures of a comparison",
                "--resume pom.xml | --resume pom.xml: must be the raw figures of a comparison",
                "--resume a --from b | --resume excludes --from and --profile",
                "--redo failover | --redo needs --resume",
                "--resume a --redo quota | takes only workloads of that run",
                "--other . | --other .: must be a directory with a bin/flotilla",
                "--workloads failover --other . | --systems flotilla-other goes together with --other or --other-options",
                "--systems flotilla-other --other src | --other src: must be a directory with a bin/flotilla",
                "--broker-cpus 0 | --broker-cpus and --load-cpus go together",
                "--broker-cpus 0 --load-cpus one | each takes CPU numbers such as 0 or 0-3,6",
                "--part A/b | --part 'A/b': must be lower-case letters, digits and hyphens",
                "--no-docs --docs x.md | --docs and --no-docs exclude each other",
                "--out src | --out src: must be a file that can be written",
                "--out pom.xml/figures.json | --out pom.xml/figures.json: must be a file that can be written",
                "--docs src | --docs src: must be a file that can be written",
                "--profile failover --no-docs | --profile has nothing to do with --no-docs",
                "scale | --axis",
                "scale --axis depth | --axis: there is no 'depth'; there are partitions, connections, record-size",
                "scale --axis partitions --points 1,0 | --points: there is no '0'; there are whole numbers from 1 to 1000000",
                "scale --axis partitions --systems instant | --systems: bare-durable keeps nothing",
                "pair --rate -1 | --rate -1: must be 0 to 1000000",
                "pair --record-size 2000000 | --record-size 2000000: must be 1 to 1000000",
                "pair --linger -1 | --linger -1: must be 0 to 1000",
                "pair --rate 5 --producers 6 | --producers 6: must be 1 to 5",
                "pair --partitions 0 | --partitions 0: must be 1 to 10000",
                "pair --volume-mb 125 | --volume-mb: only Flotilla runs on modelled volumes",
                "pair --systems kafka | --systems: must be two of them",
                "mixed --seeds 0 | --seeds 0: must be 1 or more",
                "mixed --seconds 9 | --seconds 9: must be 10 to 300",
                "mixed --other src | --other src: must be a directory with a bin/flotilla",
                "--workloads quiet_wait --secure | quiet_wait has its own TLS and SASL clients",
                "micro --seconds 0 | --seconds 0: must be 1 to 60",
                "micro --filter ( | --filter (:",
                "micro --docs src | --docs src: must be a file that can be written",
            })
    void whatIsWrongIsSaidBeforeAnythingStarts(String arguments, String message) {
        StringWriter err = new StringWriter();
        CommandLine command = new CommandLine(new BenchCommand()).setErr(new PrintWriter(err));

        int exitCode = command.execute(arguments.split(" "));

        assertThat(exitCode).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(err.toString()).contains(message);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "takes /proc for a full disk")
    void aFullDiskIsRefused() {
        whatIsWrongIsSaidBeforeAnythingStarts(
                "--data /proc", "0 GB are free in /proc, and brokers may need 12; choose another --data");
    }

    @Test
    void theHelpNamesEveryWorkload() {
        assertThat(new CommandLine(new BenchCommand()).getUsageMessage())
                .contains(Arrays.stream(Workload.values()).map(Workload::option).toList());
    }

    @Test
    void theNamesOfFormerStandInsAreAliases() {
        assertThat(SystemUnderTest.named("instant")).contains(SystemUnderTest.BARE_DURABLE);
        assertThat(SystemUnderTest.named("bare")).contains(SystemUnderTest.BARE_DURABLE);
    }

    @Test
    void theStandardPlanRunsReferencesOnlyWhereTheReportNeedsThem() {
        Plan plan = Plan.standardWith(List.of(SystemUnderTest.BARE_DURABLE), List.of(SystemUnderTest.FLOTILLA_OTHER));

        assertThat(workloads(plan, SystemUnderTest.FLOTILLA)).isEqualTo(plan.workloads());
        assertThat(workloads(plan, SystemUnderTest.FLOTILLA_OTHER)).containsExactly(Workload.PARTITIONS_10K);
        assertThat(workloads(plan, SystemUnderTest.BARE_DURABLE))
                .containsExactly(Workload.PRODUCE_1K, Workload.SPREAD_300);
        assertThat(workloads(plan, SystemUnderTest.KAFKA))
                .containsExactly(
                        Workload.STEADY_6K,
                        Workload.HIGHEST_RATE,
                        Workload.SYNC_PRODUCER,
                        Workload.FOLLOWER_READS,
                        Workload.KEYED_50,
                        Workload.REPLAY,
                        Workload.REPLAY_KEYED,
                        Workload.TRANSACTIONS_16,
                        Workload.FAILOVER,
                        Workload.STALLING_DISK);
    }

    @Test
    void theStandardPlanRunsThreeWorkloadsAtTheOtherSystemsGuarantee() {
        List<SystemUnderTest> variants = List.of(SystemUnderTest.KAFKA_FSYNC, SystemUnderTest.FLOTILLA_WRITE_CACHING);
        Plan plan = Plan.standardWith(List.of(), variants);

        assertThat(plan.workloads()).isEqualTo(workloads(plan, SystemUnderTest.KAFKA));
        assertThat(variants)
                .allSatisfy(system -> assertThat(workloads(plan, system))
                        .containsExactly(Workload.STEADY_6K, Workload.HIGHEST_RATE, Workload.SYNC_PRODUCER));
    }

    @Test
    void kafkaRunsTheWholeStandardPlanOnThreeClusters() {
        Plan plan = Plan.standardWith(List.of(), List.of());

        assertThat(workloads(plan, SystemUnderTest.KAFKA)).isEqualTo(plan.workloads());
        assertThat(plan.byCluster())
                .hasSize(3)
                .contains(List.of(Workload.STALLING_DISK), List.of(Workload.TRANSACTIONS_16));
    }

    @Test
    void onlyTheStandardPlanChangesTheRounds() {
        Plan standard = Plan.standardWith(List.of(), List.of());

        assertThat(standard.rounds(Workload.KEYED_50, 3)).isEqualTo(3);
        assertThat(standard.rounds(Workload.PARTITIONS_10K, 3)).isEqualTo(1);
        assertThat(standard.rounds(Workload.FAILOVER, 3)).isEqualTo(10);
        assertThat(Plan.of(standard.workloads()).rounds(Workload.PARTITIONS_10K, 3))
                .isEqualTo(3);
    }

    private static List<Workload> workloads(Plan plan, SystemUnderTest system) {
        return plan.workloads().stream()
                .filter(workload -> plan.runs(workload, system))
                .toList();
    }

    @Test
    void namedWorkloadsRunOnTheClustersTheyNeed() {
        Plan plan = Plan.of(List.of(
                Workload.STEADY_6K,
                Workload.SPREAD_300,
                Workload.QUOTA,
                Workload.FAILOVER,
                Workload.TLS_1K,
                Workload.PARTITIONS_10K));

        assertThat(plan.byCluster())
                .containsExactly(
                        List.of(Workload.STEADY_6K, Workload.FAILOVER),
                        List.of(Workload.SPREAD_300, Workload.QUOTA),
                        List.of(Workload.TLS_1K),
                        List.of(Workload.PARTITIONS_10K));
    }

    @Test
    void everySecondRoundIsTheOtherWayRound() {
        List<SystemUnderTest> systems = List.of(SystemUnderTest.FLOTILLA, SystemUnderTest.KAFKA);

        assertThat(Turn.alternating(systems, 3))
                .map(turn -> turn.round() + " " + turn.system().option())
                .containsExactly("1 flotilla", "1 kafka", "2 kafka", "2 flotilla", "3 flotilla", "3 kafka");
    }
}
