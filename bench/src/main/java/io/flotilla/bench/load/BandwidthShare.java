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
record BandwidthShare(
        String topic, int partitions, int batchBytes, int requestsInFlight, long bytesPerSecond, Limit limit)
        implements Measurement {
    static final List<Metric> METRICS = List.of(new Metric("share_pct", "% of the bandwidth"));

    static final BandwidthShare VOLUME = new BandwidthShare(
            "bench-volume",
            30,
            16_000,
            5,
            10_000_000,
            (hardware, rate) -> hardware.setVolumes(rate, Duration.ofMillis(2)));

    /** Holds as many bytes as 125 MB/s at 80 ms. */
    static final BandwidthShare LINE = new BandwidthShare(
            "bench-line",
            1,
            500_000,
            30,
            25_000_000,
            (hardware, rate) -> hardware.setLinks(rate, Duration.ofMillis(400)));

    /** For queues to fill and windows to grow. */
    private static final int LEAD_IN_SECONDS = 10;

    private static final int SECONDS = 15;

    interface Limit {
        void apply(ModelledHardware hardware, long bytesPerSecond);
    }

    @Override
    public void warmUp(Target target) throws IOException {
        target.createBalancedTopic(topic, partitions);
        measure(target.unprofiled());
        cleanUp(target);
    }

    @Override
    public Map<String, Double> measure(Target target) throws IOException {
        limit.apply(target.cluster().hardware(), bytesPerSecond);
        try (Flood flood = new Flood(target.cluster().bootstrap(), topic, partitions, batchBytes, requestsInFlight)) {
            flood.send(target.seconds(LEAD_IN_SECONDS, 1));
            target.onMeasured().begin();
            return Map.of("share_pct", 100 * flood.send(target.seconds(SECONDS, 1)) / bytesPerSecond);
        }
    }

    @Override
    public void cleanUp(Target target) {
        target.cluster().hardware().removeLimits();
    }
}
