package io.flotilla.bench.load;

import io.flotilla.bench.load.clients.PerfTools.EndToEnd;
import io.flotilla.bench.load.clients.PerfTools.Produced;
import io.flotilla.bench.load.clients.PerfTools.Sending;
import java.io.IOException;
import java.util.Map;

/** How long things take under a load that leaves room. */
public final class Latency {
    /** The shortest measurement, all rounds together, whose p99 is published without a mark. */
    public static final int P99_SECONDS = 60;

    /** The figure with the offered rate. */
    public static final String RATE = "records_s";

    private static final int SMOKE_RECORDS_PER_SECOND = 200;
    private static final int RECORDS_PER_SECOND = 4_000;
    private static final int RECORD_BYTES = 1024;
    private static final int TIMEOUT_SECONDS = 900;
    private static final int MAX_WARM_UP_SECONDS = 60;
    private static final int WARM_UP_SECONDS = 10;
    private static final int SECONDS = 30;
    private static final long END_TO_END_RECORDS = 10_000;
    private static final double BYTES_PER_GB = 1e9;

    private Latency() {}

    static Map<String, Double> produce(Target target) throws IOException {
        return warm(target, "bench-latency", 6, 0);
    }

    static Map<String, Double> spread(Target target) throws IOException {
        Map<String, Double> figures = warm(target, "bench-spread", target.count(300, 12), 5);
        target.step().save(figures);
        target.discard("bench-spread");
        return figures;
    }

    private static Map<String, Double> warm(Target target, String topic, int partitions, int lingerMs)
            throws IOException {
        target.cluster().createTopic(topic, partitions);
        int seconds = target.seconds(P99_SECONDS, 2);
        int rate = target.count(RECORDS_PER_SECOND, SMOKE_RECORDS_PER_SECOND);
        return warm(target, topic, lingerMs, rate, seconds, target.seconds(MAX_WARM_UP_SECONDS, 1));
    }

    /** Runs a {@link SteadyLoad}. */
    static Map<String, Double> warm(
            Target target, String topic, int lingerMs, int rate, int seconds, int maxWarmUpSeconds) throws IOException {
        target.step()
                .progress("warming up for at most %d s, then measuring for %d s".formatted(maxWarmUpSeconds, seconds));
        target.onMeasured().begin();
        return target.run(
                SteadyLoad.class, TIMEOUT_SECONDS, target.jvms(), topic, lingerMs, rate, seconds, maxWarmUpSeconds);
    }

    /** What came of a steady rate after a warm-up. */
    record Steady(Produced produced, double cpuSecondsPerGb) {}

    static Steady steadily(Target target, String topic, Sending sending) throws IOException {
        int rate = sending.recordsPerSecond();
        target.tools().produce(topic, (long) rate * target.seconds(WARM_UP_SECONDS, 2), sending);
        long records = target.scaled((long) rate * SECONDS, 2L * rate);
        target.onMeasured().begin();
        double cpuBefore = target.cluster().cpuSeconds();
        Produced produced = target.tools().produce(topic, records, sending);
        double cpu = target.cluster().cpuSeconds() - cpuBefore;
        return new Steady(produced, cpu * BYTES_PER_GB / ((double) records * sending.recordBytes()));
    }

    static Map<String, Double> endToEnd(Target target) throws IOException {
        target.cluster().createTopic("bench-end-to-end", 1);
        target.onMeasured().begin();
        EndToEnd result =
                target.tools().endToEnd("bench-end-to-end", target.scaled(END_TO_END_RECORDS, 200), RECORD_BYTES);
        return Map.of(
                "avg_ms", result.averageMs(),
                "p50_ms", (double) result.p50Ms(),
                "p99_ms", (double) result.p99Ms(),
                "p99.9_ms", (double) result.p999Ms());
    }
}
