package io.flotilla.bench.load;

import io.flotilla.bench.cluster.Kcat;
import io.flotilla.bench.load.clients.Stopwatch;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The most that brokers take from a load that leaves them the CPU, and what a gigabyte then costs. */
@NullMarked
final class HighestRate {
    static final List<Metric> METRICS = List.of(
            Metric.more("mb_s", "MB/s", 2.5, Double.NaN),
            Metric.less("cpu_s_per_gb", "s/GB", 0.3, Double.NaN),
            Metric.less("client_cpu_s_per_gb", "s/GB"),
            Metric.COMPILING);

    private static final String TOPIC = "bench-highest";

    /** 2 GB, for the warm-up and for each attempt. */
    private static final int BLOCKS = 2_000;

    private static final int ATTEMPTS = 3;

    private HighestRate() {}

    static Map<String, Double> measure(Target target) throws IOException {
        long blocks = target.count((int) Math.min(BLOCKS, target.scaled(2L * BLOCKS, 1)), 5);
        target.cluster().createTopic(TOPIC, 6);
        target.step().progress("warming up");
        try (Kcat kcat = Kcat.prepare(target.cluster(), blocks)) {
            kcat.produce(TOPIC);
            target.onMeasured().begin();
            target.step().save(target.settled(ATTEMPTS, () -> send(target, kcat, blocks)));
        }
        target.discard(TOPIC);
        return target.step().figures();
    }

    private static Map<String, Double> send(Target target, Kcat kcat, long blocks) throws IOException {
        target.step().progress("measuring");
        double cpuBefore = target.cluster().cpuSeconds();
        double clientBefore = target.programs().cpuSeconds();
        Stopwatch stopwatch = new Stopwatch();
        kcat.produce(TOPIC);
        double bytes = (double) blocks * Kcat.BLOCK_BYTES;
        return Map.of(
                "mb_s", bytes / (1 << 20) / stopwatch.seconds(),
                "cpu_s_per_gb", (target.cluster().cpuSeconds() - cpuBefore) * 1e9 / bytes,
                "client_cpu_s_per_gb", (target.programs().cpuSeconds() - clientBefore) * 1e9 / bytes);
    }
}
