package io.flotilla.bench.load;

import io.flotilla.bench.cluster.ModelledHardware;
import io.flotilla.bench.load.clients.Flood;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** How much of a modelled volume's or line's bandwidth a producer gets. Both are slow enough for warm brokers on two cores. */
@NullMarked
record BandwidthShare(String topic, Flood.Shape shape, int seconds, long bytesPerSecond, Limit limit)
        implements Measurement {
    static final List<Metric> METRICS = List.of(new Metric("share_pct", "% of the bandwidth"));

    static final BandwidthShare VOLUME = new BandwidthShare(
            "bench-volume",
            new Flood.Shape(30, 16_000, 1, 5),
            15,
            10_000_000,
            (hardware, rate) -> hardware.setVolumes(rate, 1_000, Duration.ofMillis(2)));

    /** A tenth of AWS's default volume. The round is long, so that it includes the syncs that the journal defers. */
    static final BandwidthShare FEW_IOPS = new BandwidthShare(
            "bench-few-iops",
            new Flood.Shape(600, 2_000, 100, 5),
            60,
            12_500_000,
            (hardware, rate) -> hardware.setVolumes(rate, 300, Duration.ofMillis(2)));

    /** Holds as many bytes as 125 MB/s at 80 ms. */
    static final BandwidthShare LINE = new BandwidthShare(
            "bench-line",
            new Flood.Shape(1, 500_000, 1, 30),
            15,
            25_000_000,
            (hardware, rate) -> hardware.setLinks(rate, Duration.ofMillis(400)));

    /** For queues to fill and windows to grow. */
    private static final int LEAD_IN_SECONDS = 10;

    private static final int WARM_UP_SECONDS = 20;

    interface Limit {
        void apply(ModelledHardware hardware, long bytesPerSecond);
    }

    @Override
    public void warmUp(Target target) throws IOException {
        target.createBalancedTopic(topic, shape.partitions());
        try (Flood flood = start(target)) {
            flood.send(target.seconds(WARM_UP_SECONDS, 1));
        }
        cleanUp(target);
    }

    @Override
    public Map<String, Double> measure(Target target) throws IOException {
        try (Flood flood = start(target)) {
            flood.send(target.seconds(LEAD_IN_SECONDS, 1));
            target.onMeasured().begin();
            return Map.of("share_pct", 100 * flood.send(target.seconds(seconds, 1)) / bytesPerSecond);
        }
    }

    @Override
    public void cleanUp(Target target) {
        target.cluster().hardware().removeLimits();
    }

    private Flood start(Target target) {
        limit.apply(target.cluster().hardware(), bytesPerSecond);
        return new Flood(target.cluster().bootstrap(), topic, shape);
    }
}
