package io.flotilla.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.clients.PairedLoad;
import io.flotilla.bench.load.clients.PairedLoad.Cycle;
import io.flotilla.bench.load.clients.PairedLoad.Turn;
import io.flotilla.bench.report.DocPage;
import io.flotilla.bench.report.Machine;
import io.flotilla.bench.report.Rows;
import io.flotilla.bench.report.Spread;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Gives two clusters that run side by side the same load in turns, and tells how they compare. */
final class PairRun {
    private static final String TOPIC = "bench-pair";
    private static final int FULL_CYCLES = 20;
    private static final int CYCLE_SECONDS = 17;

    /** Flat out, both would fill a disk within minutes; so they keep about 250 MB of each partition. */
    private static final String SHORT_LOGS = """
            log.segment.bytes=134217728
            log.retention.bytes=134217728
            log.retention.check.interval.ms=5000
            log.segment.delete.delay.ms=1000
            """;

    private final Session session;
    private final CommonOptions options;
    private final SystemUnderTest a;
    private final SystemUnderTest b;
    private final Load load;
    private final Storage storage;

    PairRun(Session session, CommonOptions options, List<SystemUnderTest> systems, Load load, Storage storage) {
        this.session = session;
        this.options = options;
        this.a = systems.get(0);
        this.b = systems.get(1);
        this.load = load;
        this.storage = storage;
    }

    /** What both get. */
    record Load(int recordsPerSecond, int recordBytes, int lingerMs, int producers) {
        boolean isPaced() {
            return recordsPerSecond != PairedLoad.AS_FAST_AS_IT_GOES;
        }

        /** The part of the page that tells of it. */
        String part() {
            return isPaced() ? "pair" : "pair-flat-out";
        }

        String text() {
            return "--rate " + recordsPerSecond + " --record-size " + recordBytes + " --linger " + lingerMs
                    + " --producers " + producers;
        }
    }

    /**
     * Where both keep it.
     *
     * @param volumeMb the MB/s of each broker's modelled volume; 0 for the real disk
     */
    record Storage(int partitions, boolean oneReplica, int volumeMb, int syncMicros) {
        boolean isModelled() {
            return volumeMb > 0;
        }

        void prepare(BenchCluster cluster) {
            if (isModelled()) {
                cluster.hardware().setVolumes(volumeMb * 1_000_000L, 0, Duration.ofNanos(syncMicros * 1_000L));
            }
            if (oneReplica) {
                cluster.requestTopicOnLastBroker(TOPIC, partitions);
                cluster.leaders().await(TOPIC);
            } else {
                cluster.createTopic(TOPIC, partitions);
            }
        }

        String text() {
            return "--partitions " + partitions + (oneReplica ? " --one-replica" : "")
                    + (isModelled() ? " --volume-mb " + volumeMb + " --sync-micros " + syncMicros : "");
        }
    }

    /** What stands in the file of raw figures. */
    record Raw(Machine machine, String command, List<Cycle> cycles) {}

    void run(PrintWriter out) throws IOException {
        List<Cycle> cycles;
        session.progress("starting three brokers of %s and three of %s", a.option(), b.option());
        try (BenchCluster clusterA = session.start(a, SHORT_LOGS, storage.isModelled());
                BenchCluster clusterB = session.start(b, SHORT_LOGS, storage.isModelled())) {
            storage.prepare(clusterA);
            storage.prepare(clusterB);
            int measured = (int) Math.max(1, Math.round(FULL_CYCLES * options.scale()));
            int warmUp = (measured + 1) / 2;
            int seconds = CYCLE_SECONDS * (warmUp + measured);
            session.progress(
                    "%d cycles of %d s to warm up, then %d that count: about %d min",
                    warmUp, CYCLE_SECONDS, measured, (seconds + 59) / 60);
            String output = session.programs()
                    .ownProgram(
                            PairedLoad.class,
                            // Flat out, a turn ends when all that was sent is acknowledged.
                            60 + 3 * seconds,
                            clusterA.bootstrap(),
                            pids(clusterA),
                            clusterB.bootstrap(),
                            pids(clusterB),
                            TOPIC,
                            load.recordsPerSecond(),
                            load.recordBytes(),
                            load.lingerMs(),
                            warmUp,
                            measured,
                            load.producers());
            cycles = List.of(new ObjectMapper().readValue(output, Cycle[].class));
        }
        Rows table = table(cycles);
        out.println(table.text());
        out.flush();
        Optional<Path> docs = options.docs(session.installation().home());
        if (docs.isPresent()) {
            write(docs.get(), cycles, table);
        }
    }

    private static String pids(BenchCluster cluster) {
        return cluster.pids().stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private Rows table(List<Cycle> cycles) {
        List<List<String>> rows = new ArrayList<>();
        if (!load.isPaced()) {
            rows.add(row("mb_s", "MB/s", cycles, Turn::mbPerSecond));
        }
        rows.add(row("cpu_s_per_gb", "s/GB", cycles, Turn::cpuSecondsPerGb));
        rows.add(row("client_cpu_s_per_gb", "s/GB", cycles, Turn::clientCpuSecondsPerGb));
        rows.add(row("disk_bytes", "per byte sent", cycles, Turn::diskBytesPerByte));
        if (load.isPaced()) {
            rows.add(row("p50_ms", "ms", cycles, Turn::p50Ms));
            rows.add(row("p99_ms", "ms", cycles, Turn::p99Ms));
        }
        return new Rows(List.of("figure", "unit", a.option(), b.option(), a.option() + " / " + b.option()), rows);
    }

    private static List<String> row(String key, String unit, List<Cycle> cycles, ToDoubleFunction<Turn> figure) {
        List<Double> ofA =
                cycles.stream().map(cycle -> figure.applyAsDouble(cycle.a())).toList();
        List<Double> ofB =
                cycles.stream().map(cycle -> figure.applyAsDouble(cycle.b())).toList();
        List<Double> ratios = cycles.stream()
                .map(cycle -> figure.applyAsDouble(cycle.a()) / figure.applyAsDouble(cycle.b()))
                .toList();
        return List.of(
                key,
                unit,
                Spread.ofMiddleHalf(ofA).text(),
                Spread.ofMiddleHalf(ofB).text(),
                Spread.ofMiddleHalf(ratios).text());
    }

    private void write(Path page, List<Cycle> cycles, Rows table) throws IOException {
        String file = load.part() + ".json";
        Path raw = page.resolveSibling("benchmarks").resolve(file);
        Session.writeJson(raw, new Raw(session.machine(), command(), cycles));
        String text = "Measured on " + session.machine().text() + ".\n\n```\n" + command() + "\n```\n\n"
                + "Figures are medians of " + cycles.size()
                + " cycles, and between what the middle half of them lies; the ratio is"
                + " taken in each cycle.\n\n" + table.markdown()
                + "\nThe raw figures are in [" + file + "](benchmarks/" + file + ").\n";
        DocPage.put(page, load.part(), text);
        session.progress("the table is in %s", page);
    }

    private String command() {
        return "bin/flotilla bench pair " + options.text() + " " + load.text() + " " + storage.text();
    }
}
