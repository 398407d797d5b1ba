package io.flotilla.bench.load;

import io.flotilla.bench.load.clients.ReplayLoad;
import io.flotilla.bench.load.clients.ServicesLoad;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** What brokers pay to serve stored records in bulk from the page cache. */
@NullMarked
final class Replay extends ResidentMeasurement {
    static final List<Metric> METRICS =
            List.of(new Metric("mb_s", "MB/s"), new Metric("cpu_s_per_gb", "s/GB"), new Metric("from_disk_pct", "%"));

    /** Gigabytes, for which the brokers take a hundred ticks of the CPU clock or more. */
    private static final int SECONDS = 10;

    /** At the default scale 500 MB, which exceed the processor's caches. */
    private static final int RECORDS = 1_000_000;

    private final int partitions;
    private final int batchBytes;

    private Replay(int partitions, int batchBytes) {
        this.partitions = partitions;
        this.batchBytes = batchBytes;
    }

    static Replay defaultBatches() {
        return new Replay(6, 16_384);
    }

    /** What many keyed producers leave behind: a batch for each record. */
    static Replay smallBatches() {
        return new Replay(ServicesLoad.Shape.KEYED.partitions(), 0);
    }

    @Override
    public void warmUp(Target target) throws IOException {
        String topic = "bench-replay-" + partitions;
        target.createBalancedTopic(topic, partitions);
        start(target, ReplayLoad.class, topic, partitions, target.scaled(RECORDS, 1), batchBytes);
        // The load stores its records before it answers.
        run(1);
        new WarmUp("cpu_s_per_gb", WarmUp.Better.LOWER).run(target, () -> read(target));
    }

    @Override
    public Map<String, Double> measure(Target target) throws IOException {
        beginRound(target);
        return read(target);
    }

    private Map<String, Double> read(Target target) throws IOException {
        long readBefore = target.cluster().readBytes();
        Map<String, Double> figures = run(target.seconds(SECONDS, 1));
        double bytes = Objects.requireNonNull(figures.get(ReplayLoad.BYTES));
        figures.put("from_disk_pct", 100 * (target.cluster().readBytes() - readBefore) / bytes);
        return figures;
    }
}
