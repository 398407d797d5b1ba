package io.flotilla.bench.load;

import io.flotilla.bench.cluster.ModelledHardware;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** How long the records of {@link SteadyRate} wait on cloud volumes, of which one keeps stalling. */
@NullMarked
final class StallingDisk extends ResidentMeasurement {
    static final List<Metric> METRICS = List.of(new Metric("p50_ms", "ms"), new Metric("p99_ms", "ms"));

    // AWS's default volume.
    private static final long BYTES_PER_SECOND = 125_000_000;
    private static final int IOPS = 3_000;
    private static final Duration SYNC = Duration.ofMillis(1);

    /** Like each broker, it leads a third of the partitions at first. */
    private static final int STALLING_BROKER = 1;

    private static final Duration STALL = Duration.ofMillis(100);
    private static final Duration PERIOD = Duration.ofSeconds(1);

    @Override
    public void warmUp(Target target) throws IOException {
        target.createBalancedTopic(SteadyRate.TOPIC, SteadyRate.PARTITIONS);
        start(target, SteadyRate.class, SteadyRate.rate(target));
        new WarmUp("cpu_s_per_gb", WarmUp.Better.LOWER).run(target, () -> runRoundWithStalls(target));
    }

    @Override
    public Map<String, Double> measure(Target target) throws IOException {
        beginRound(target);
        return runRoundWithStalls(target);
    }

    private Map<String, Double> runRoundWithStalls(Target target) throws IOException {
        ModelledHardware hardware = target.cluster().hardware();
        hardware.setVolumes(BYTES_PER_SECOND, IOPS, SYNC);
        try (ScheduledExecutorService stalls = Executors.newSingleThreadScheduledExecutor()) {
            var _ = stalls.scheduleAtFixedRate(
                    () -> hardware.stallVolume(STALLING_BROKER, STALL), 0, PERIOD.toMillis(), TimeUnit.MILLISECONDS);
            return runRound(target);
        } finally {
            hardware.removeLimits();
        }
    }
}
