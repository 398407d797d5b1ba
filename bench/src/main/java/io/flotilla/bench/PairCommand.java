package io.flotilla.bench;

import io.flotilla.bench.PairRun.Load;
import io.flotilla.bench.PairRun.Storage;
import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.clients.PairedLoad;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code flotilla bench pair}: tells small differences between two systems. */
@Command(
        name = "pair",
        description = {
            "Run two systems side by side and give them the same load in turns of 3 s, A-B-B-A, from warm producers.",
            "",
            "This shows differences of a few percent, even on a machine whose speed changes from"
                    + " minute to minute. The full size is 8 minutes, of which the first third is a warm-up."
        })
public final class PairCommand implements Callable<Integer> {
    private static final int MOST_RECORDS = 1_000_000;
    private static final int MOST_BYTES = 1_000_000;
    private static final int MOST_LINGER = 1_000;
    private static final int MAX_PRODUCERS = 100;
    private static final int MAX_PARTITIONS = 10_000;
    private static final int MAX_VOLUME_MB = 100_000;
    private static final int MAX_SYNC_MICROS = 1_000_000;

    @Spec
    private CommandSpec spec;

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Records per second; both systems must sustain it. 0 sends at full speed and compares rates"
                    + " instead of latencies (default: ${DEFAULT-VALUE}).")
    private int rate = 20_000;

    @Option(
            names = "--record-size",
            paramLabel = "BYTES",
            description = "Bytes of a record (default: ${DEFAULT-VALUE}).")
    private int recordBytes = 1024;

    @Option(
            names = "--linger",
            paramLabel = "MS",
            description = "The producer's linger.ms; 0 has most records sent alone (default: ${DEFAULT-VALUE}).")
    private int lingerMs = 5;

    @Option(
            names = "--producers",
            paramLabel = "N",
            description = "Producers that share the load (default: ${DEFAULT-VALUE}).")
    private int producers = 1;

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "Partitions of the topic (default: ${DEFAULT-VALUE}).")
    private int partitions = 6;

    @Option(
            names = "--one-replica",
            description = "Put the topic on one broker, which leaves a small machine CPU to spare.")
    private boolean oneReplica;

    @Option(
            names = "--volume-mb",
            paramLabel = "MB/S",
            description =
                    "Run on modelled volumes of this speed; needs gcc and two Flotillas. 0 uses the real disk (default: ${DEFAULT-VALUE}).")
    private int volumeMb;

    @Option(
            names = "--sync-micros",
            paramLabel = "N",
            description = "The latency of a modelled volume's syncs (default: ${DEFAULT-VALUE}).")
    private int syncMicros = 100;

    @Override
    public Integer call() throws IOException {
        check("--rate", rate, PairedLoad.AS_FAST_AS_IT_GOES, MOST_RECORDS);
        check("--record-size", recordBytes, 1, MOST_BYTES);
        check("--linger", lingerMs, 0, MOST_LINGER);
        check(
                "--producers",
                producers,
                1,
                rate == PairedLoad.AS_FAST_AS_IT_GOES ? MAX_PRODUCERS : Math.min(rate, MAX_PRODUCERS));
        check("--partitions", partitions, 1, MAX_PARTITIONS);
        check("--volume-mb", volumeMb, 0, MAX_VOLUME_MB);
        check("--sync-micros", syncMicros, 0, MAX_SYNC_MICROS);
        common.check();
        List<SystemUnderTest> systems = common.systems("flotilla,kafka");
        if (systems.size() != 2) {
            throw common.refuse("--systems: must be two of them");
        }
        Storage storage = new Storage(partitions, oneReplica, volumeMb, syncMicros);
        if (storage.isModelled() && !systems.stream().allMatch(SystemUnderTest::isFlotilla)) {
            throw common.refuse(
                    "--volume-mb: only Flotilla runs on modelled volumes; use --systems flotilla,flotilla-other");
        }
        Load load = new Load(rate, recordBytes, lingerMs, producers);
        return Session.run(common, spec.commandLine().getErr(), session -> {
            new PairRun(session, common, systems, load, storage)
                    .run(spec.commandLine().getOut());
            return 0;
        });
    }

    private void check(String option, int value, int least, int most) {
        if (value < least || value > most) {
            throw common.refuse(option + " " + value + ": must be " + least + " to " + most);
        }
    }
}
