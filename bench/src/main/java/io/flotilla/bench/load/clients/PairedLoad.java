package io.flotilla.bench.load.clients;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.bench.cluster.ProcessFigures;
import io.flotilla.bench.load.clients.PacedProducer.Burst;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;

/**
 * A program: gives two clusters that both run the same load in turns of a few seconds, A-B-B-A, from producers that live in one JVM. What
 * the machine does meanwhile, such as becoming slower, happens to both alike. Prints one line of JSON: a {@link Cycle} for each four
 * turns.
 */
public final class PairedLoad {
    /** In place of a number of records per second. */
    public static final int AS_FAST_AS_IT_GOES = 0;

    /** Of one turn of one cluster. */
    private static final int TURN_SECONDS = 3;

    /** Before each turn, and not counted: what the processors' caches hold is the other cluster's. */
    private static final int LEAD_IN_SECONDS = 1;

    /** Brokers may go on for a moment after the last acknowledgement: the slowest replica, and what is written behind. */
    private static final int AFTERWARDS_MS = 200;

    private static final double BYTES_PER_GB = 1e9;
    private static final double BYTES_PER_MB = 1e6;

    private final int recordsPerSecond;
    private final int recordBytes;

    private PairedLoad(int recordsPerSecond, int recordBytes) {
        this.recordsPerSecond = recordsPerSecond;
        this.recordBytes = recordBytes;
    }

    /**
     * What became of one side's load, or the mean of two such.
     *
     * @param cpuSecondsPerGb of all brokers
     * @param clientCpuSecondsPerGb of this program
     * @param p50Ms from when a record was due to its acknowledgement, as {@code p99Ms}; NaN where none was due at any time
     */
    public record Turn(
            double mbPerSecond,
            double cpuSecondsPerGb,
            double clientCpuSecondsPerGb,
            double diskBytesPerByte,
            double p50Ms,
            double p99Ms) {
        Turn meanWith(Turn other) {
            return new Turn(
                    (mbPerSecond + other.mbPerSecond) / 2,
                    (cpuSecondsPerGb + other.cpuSecondsPerGb) / 2,
                    (clientCpuSecondsPerGb + other.clientCpuSecondsPerGb) / 2,
                    (diskBytesPerByte + other.diskBytesPerByte) / 2,
                    (p50Ms + other.p50Ms) / 2,
                    (p99Ms + other.p99Ms) / 2);
        }
    }

    /** Four turns, A-B-B-A. */
    public record Cycle(Turn a, Turn b) {}

    /** A cluster and what sends to it. */
    private record Side(List<Long> pids, PacedProducers producers) {
        double cpuSeconds() {
            return pids.stream().mapToDouble(ProcessFigures::cpuSeconds).sum();
        }

        long diskBytes() {
            return pids.stream().mapToLong(ProcessFigures::writtenBytes).sum();
        }
    }

    /**
     * Arguments: bootstrap servers and process ids, with commas between, of A and then of B; topic, records per second or
     * {@link #AS_FAST_AS_IT_GOES}, bytes of a record, linger.ms, cycles to warm up, cycles to measure, producers.
     */
    public static void main(String[] arguments) throws Exception {
        String topic = arguments[4];
        int recordsPerSecond = Integer.parseInt(arguments[5]);
        int recordBytes = Integer.parseInt(arguments[6]);
        int lingerMs = Integer.parseInt(arguments[7]);
        int producers = Integer.parseInt(arguments[10]);
        try (var a = new PacedProducers(
                        producers, () -> new PacedProducer(arguments[0], topic, recordBytes, lingerMs));
                var b = new PacedProducers(
                        producers, () -> new PacedProducer(arguments[2], topic, recordBytes, lingerMs))) {
            PairedLoad load = new PairedLoad(recordsPerSecond, recordBytes);
            Side first = new Side(pids(arguments[1]), a);
            Side second = new Side(pids(arguments[3]), b);
            load.cycles(first, second, Integer.parseInt(arguments[8]));
            List<Cycle> cycles = load.cycles(first, second, Integer.parseInt(arguments[9]));
            System.out.println(new ObjectMapper().writeValueAsString(cycles));
        }
    }

    private static List<Long> pids(String text) {
        return Arrays.stream(text.split(",")).map(Long::valueOf).toList();
    }

    private List<Cycle> cycles(Side a, Side b, int number) throws ExecutionException, InterruptedException {
        List<Cycle> cycles = new ArrayList<>();
        for (int i = 0; i < number; i++) {
            Turn firstOfA = turn(a);
            Turn ofB = turn(b).meanWith(turn(b));
            cycles.add(new Cycle(firstOfA.meanWith(turn(a)), ofB));
        }
        return cycles;
    }

    private Turn turn(Side side) throws ExecutionException, InterruptedException {
        send(side.producers(), LEAD_IN_SECONDS);
        double brokers = side.cpuSeconds();
        double client = ownCpuSeconds();
        long diskBytes = side.diskBytes();
        Sent sent = send(side.producers(), TURN_SECONDS);
        Thread.sleep(AFTERWARDS_MS);
        double bytes = (double) sent.records() * recordBytes;
        return new Turn(
                bytes / BYTES_PER_MB / sent.seconds(),
                (side.cpuSeconds() - brokers) * BYTES_PER_GB / bytes,
                (ownCpuSeconds() - client) * BYTES_PER_GB / bytes,
                (side.diskBytes() - diskBytes) / bytes,
                sent.p50Ms(),
                sent.p99Ms());
    }

    /** What was sent in one go. */
    private record Sent(long records, double seconds, double p50Ms, double p99Ms) {}

    private Sent send(PacedProducers producers, int seconds) throws ExecutionException, InterruptedException {
        if (recordsPerSecond == AS_FAST_AS_IT_GOES) {
            Burst burst = producers.sendAsFastAsItGoes(seconds);
            return new Sent(burst.records(), burst.seconds(), Double.NaN, Double.NaN);
        }
        long[] latencies = producers.send(recordsPerSecond, seconds);
        return new Sent(
                latencies.length,
                seconds,
                ConnectionLoad.quantile(latencies, 0.5),
                ConnectionLoad.quantile(latencies, 0.99));
    }

    private static double ownCpuSeconds() {
        return ProcessFigures.cpuSeconds(ProcessHandle.current().pid());
    }
}
