package io.flotilla.bench.load;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Produce latency against offered load, from a warm producer with default settings. */
@NullMarked
public final class LatencyCurve {
    /** Records per second. From 12,000 on, a half and a quarter of each rate are steps too. */
    public static final List<Integer> RATES = List.of(
            1_000, 3_000, 4_000, 6_000, 8_000, 12_000, 16_000, 24_000, 32_000, 48_000, 64_000, 96_000, 128_000, 192_000,
            256_000, 384_000, 512_000);

    /** The figure with the highest of the {@link #RATES} that the cluster sustained; missing if it sustained none. */
    public static final String HIGHEST_RATE = "highest_rate";

    static final List<Metric> METRICS = List.of(
            new Metric(HIGHEST_RATE, "records/s"),
            new Metric("warm_up_s", "s"),
            new Metric("compiling_pct", "% of a core"));

    private static final int DEFAULT_LINGER_MS = 5;
    private static final int STEP_SECONDS = 6;
    private static final int MAX_WARM_UP_SECONDS = 90;

    private LatencyCurve() {}

    /** Returns the key of a figure such as {@code p99_ms} at one of the {@link #RATES}. */
    public static String key(String figure, int rate) {
        return figure + "@" + rate;
    }

    static Map<String, Double> measure(Target target) throws IOException {
        target.cluster().createTopic("bench-curve", 6);
        return Latency.warm(
                target,
                "bench-curve",
                DEFAULT_LINGER_MS,
                SteadyLoad.CURVE,
                target.seconds(STEP_SECONDS, 1),
                target.seconds(MAX_WARM_UP_SECONDS, 1));
    }
}
