package io.flotilla.bench.load;

import io.flotilla.bench.cluster.BenchCluster;
import io.flotilla.bench.cluster.ControlFile;
import io.flotilla.bench.cluster.Kcat;
import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.clients.Stopwatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The most that brokers take from a load that leaves them the CPU, and what a gigabyte then costs. */
@NullMarked
final class HighestRate implements Measurement {
    static final List<Metric> METRICS = List.of(
            new Metric("mb_s", "MB/s"),
            new Metric("control_disk_mb_s", "MB/s"),
            new Metric("cpu_s_per_gb", "s/GB"),
            new Metric("disk_bytes_per_byte", "per replica"),
            new Metric("cached_bytes_per_byte", "on all replicas"),
            new Metric("replay_from_disk_pct", "%"));

    /** 2 GB for each round. */
    private static final int BLOCKS = 2_000;

    private static final int WARM_UP_BLOCKS = 500;

    /** So many that the disk's bandwidth limits the control, and not its latency. */
    private static final int CONTROL_MIB_PER_SYNC = 8;

    private @Nullable Kcat kcat;
    private int topics;

    @Override
    public void warmUp(Target target) throws IOException {
        int blocks = Math.min(WARM_UP_BLOCKS, blocks(target));
        try (Kcat few = Kcat.prepare(target.cluster(), blocks)) {
            // The rate follows the disk, so the CPU shows better whether the brokers still improve.
            new WarmUp("cpu_s_per_gb", WarmUp.Better.LOWER).run(target, () -> {
                Map<String, Double> figures = sendToNewTopic(target, few);
                cleanUp(target);
                return figures;
            });
        }
        kcat = Kcat.prepare(target.cluster(), blocks(target));
    }

    @Override
    public Map<String, Double> measure(Target target) throws IOException {
        double disk = diskMbPerSecond(target);
        target.programs().syncDisk();
        if (!target.smoke()) {
            // The control and the last round have freed gigabytes.
            target.programs().fillMemory();
        }
        Map<String, Double> figures = sendToNewTopic(target, Objects.requireNonNull(kcat));
        figures.put("control_disk_mb_s", disk);
        figures.putAll(pageCache(target, kcat));
        return figures;
    }

    /** What the page cache holds of the last topic, and what it lacks for a consumer. */
    private Map<String, Double> pageCache(Target target, Kcat client) throws IOException {
        BenchCluster cluster = target.cluster();
        double bytes = (double) blocks(target) * Kcat.BLOCK_BYTES;
        long cached = cluster.cachedBytes(topic());
        long readBefore = cluster.readBytes();
        if (cluster.system() != SystemUnderTest.BARE_DURABLE) {
            client.replay(topic());
        }
        return Map.of(
                "cached_bytes_per_byte", cached / bytes,
                "replay_from_disk_pct", 100 * (cluster.readBytes() - readBefore) / bytes);
    }

    private String topic() {
        return "bench-highest-" + topics;
    }

    /** Writes three synced copies of half a round's bytes at once, and returns the rate of one. */
    private static double diskMbPerSecond(Target target) throws IOException {
        Path directory = target.programs().directory();
        long bytes = (long) blocks(target) * Kcat.BLOCK_BYTES / 2;
        Stopwatch stopwatch = new Stopwatch();
        try (var first = new ControlFile(directory, CONTROL_MIB_PER_SYNC, Duration.ZERO, bytes);
                var second = new ControlFile(directory, CONTROL_MIB_PER_SYNC, Duration.ZERO, bytes);
                var third = new ControlFile(directory, CONTROL_MIB_PER_SYNC, Duration.ZERO, bytes)) {
            return (first.awaitFull() + second.awaitFull() + third.awaitFull()) / 3e6 / stopwatch.seconds();
        }
    }

    private Map<String, Double> sendToNewTopic(Target target, Kcat records) throws IOException {
        topics++;
        String topic = topic();
        target.createBalancedTopic(topic, 6);
        target.onMeasured().begin();
        return target.settled(1, () -> send(target, records, topic));
    }

    @Override
    public void cleanUp(Target target) {
        target.discardAll();
    }

    @Override
    public void close() throws IOException {
        if (kcat != null) {
            kcat.close();
        }
    }

    private static Map<String, Double> send(Target target, Kcat records, String topic) throws IOException {
        BenchCluster cluster = target.cluster();
        double cpuBefore = cluster.cpuSeconds();
        double clientBefore = target.programs().cpuSeconds();
        long writtenBefore = cluster.writtenBytes();
        Stopwatch stopwatch = new Stopwatch();
        double bytes = (double) records.produce(topic);
        return Map.of(
                "mb_s", bytes / 1e6 / stopwatch.seconds(),
                "cpu_s_per_gb", (cluster.cpuSeconds() - cpuBefore) * 1e9 / bytes,
                "client_cpu_s_per_gb", (target.programs().cpuSeconds() - clientBefore) * 1e9 / bytes,
                "disk_bytes_per_byte", (cluster.writtenBytes() - writtenBefore) / bytes / cluster.size());
    }

    private static int blocks(Target target) {
        return target.count((int) Math.min(BLOCKS, target.scaled(2L * BLOCKS, 1)), 5);
    }
}
