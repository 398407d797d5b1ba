package io.flotilla.bench.report;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Latency;
import io.flotilla.bench.load.SteadyLoad;
import io.flotilla.bench.load.WarmUp;
import io.flotilla.bench.load.Workload;
import io.flotilla.bench.load.clients.Jvms;
import io.flotilla.bench.load.clients.ServicesLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Marks the figures of a system that had not settled, fell behind or bypassed its followers, and each p99 of less than a minute in all. */
@NullMarked
final class Caveats {
    private static final Pattern CPU_OR_LATENCY = Pattern.compile("cpu_|p50|p99|avg_ms");

    /** The last record of a measurement is due just before its end, and may be acknowledged before it too. */
    private static final double LEAST_P99_SECONDS = Latency.P99_SECONDS - 0.1;

    /** Followers hold two thirds of what a consumer in each rack reads. */
    private static final double LEAST_FROM_FOLLOWERS_PCT = 60;

    private Caveats() {}

    /** Returns what to append to a figure, such as {@code " [unsettled]"}; empty if it needs no mark. */
    static String of(Comparison comparison, SystemUnderTest system, String workload, String key) {
        boolean sensitive = CPU_OR_LATENCY.matcher(key).find();
        Optional<Boolean> settled = settled(comparison, system, workload, key);
        if (settled.isEmpty()) {
            return sensitive ? " [unchecked]" : "";
        }
        List<String> marks = new ArrayList<>();
        if (sensitive && fellBehind(comparison, system, workload, suffix(key))) {
            marks.add("behind");
        }
        if (workload.equals(Workload.FOLLOWER_READS.option())
                && comparison.figures(system.option(), workload, ServicesLoad.FROM_FOLLOWERS + suffix(key)).stream()
                        .anyMatch(pct -> pct < LEAST_FROM_FOLLOWERS_PCT)) {
            marks.add("from leaders");
        }
        if (!settled.get()) {
            marks.add("unsettled");
        }
        double seconds = comparison.figures(system.option(), workload, beside(key, Jvms.SECONDS)).stream()
                .mapToDouble(Double::doubleValue)
                .sum();
        if (key.contains("p99") && seconds < LEAST_P99_SECONDS) {
            marks.add("under a minute");
        }
        return marks.isEmpty() ? "" : " " + marks;
    }

    /**
     * Whether a system had settled in all rounds; empty if the workload does not check. Without a {@link WarmUp}, the compilers must have
     * been nearly idle.
     */
    static Optional<Boolean> settled(Comparison comparison, SystemUnderTest system, String workload, String key) {
        List<Double> warmUps = comparison.figures(system.option(), workload, WarmUp.SETTLED);
        if (!warmUps.isEmpty()) {
            // Compilers can pause long enough to end a warm-up, and then go on.
            List<Double> shares = comparison.figures(system.option(), workload, Jvms.COMPILER_SHARE + suffix(key));
            boolean compiling = !shares.isEmpty() && Spread.of(shares).median() > WarmUp.MAX_COMPILER_SHARE_PCT;
            return Optional.of(!warmUps.contains(0.0) && !compiling);
        }
        return comparison.figures(system.option(), workload, beside(key, Jvms.COMPILING)).stream()
                .max(Double::compare)
                .map(compiling -> compiling <= Jvms.SETTLED_PCT);
    }

    /** A workload with several measurements has keys such as p99_ms@half, or consume_cpu_s_per_gb. */
    private static String beside(String key, String figure) {
        return (key.startsWith("consume_") ? "consume_" : "") + figure + suffix(key);
    }

    private static String suffix(String key) {
        return key.contains("@") ? key.substring(key.indexOf('@')) : "";
    }

    /** Whether a system did not keep up with a paced load in some round. */
    static boolean fellBehind(Comparison comparison, SystemUnderTest system, String workload, String suffix) {
        return Stream.of("acknowledged_share", ServicesLoad.TIMELY_SHARE)
                .flatMap(key -> comparison.figures(system.option(), workload, key + suffix).stream())
                .anyMatch(share -> share < SteadyLoad.SUSTAINED);
    }
}
