package io.flotilla.bench.report;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Latency;
import io.flotilla.bench.load.SteadyLoad;
import io.flotilla.bench.load.clients.Jvms;
import io.flotilla.bench.load.clients.ServicesLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Marks CPU and latency figures of unsettled JVMs or of a system that fell behind, and each p99 of less than a minute in all. */
@NullMarked
final class Caveats {
    private static final Pattern CPU_OR_LATENCY = Pattern.compile("cpu_|p50|p99|avg_ms");

    /** The last record of a measurement is due just before its end, and may be acknowledged before it too. */
    private static final double LEAST_P99_SECONDS = Latency.P99_SECONDS - 0.1;

    private Caveats() {}

    /** Returns what to append to a figure, such as {@code " [unsettled]"}; empty if it needs no mark. */
    static String of(Comparison comparison, SystemUnderTest system, String workload, String key) {
        if (!CPU_OR_LATENCY.matcher(key).find()) {
            return "";
        }
        // A workload with several measurements has keys such as p99_ms@half, or consume_cpu_s_per_gb.
        String prefix = key.startsWith("consume_") ? "consume_" : "";
        String suffix = key.contains("@") ? key.substring(key.indexOf('@')) : "";
        List<Double> compiling = comparison.figures(system.option(), workload, prefix + Jvms.COMPILING + suffix);
        List<Double> seconds = comparison.figures(system.option(), workload, prefix + Jvms.SECONDS + suffix);
        if (compiling.isEmpty() || seconds.isEmpty()) {
            return " [unchecked]";
        }
        List<String> marks = new ArrayList<>();
        if (fellBehind(comparison, system, workload, suffix)) {
            marks.add("behind");
        }
        if (Spread.of(compiling).max() > Jvms.SETTLED_PCT) {
            marks.add("unsettled");
        }
        if (key.contains("p99")
                && seconds.stream().mapToDouble(Double::doubleValue).sum() < LEAST_P99_SECONDS) {
            marks.add("under a minute");
        }
        return marks.isEmpty() ? "" : " " + marks;
    }

    /** Whether a system did not keep up with a paced load in some round. */
    static boolean fellBehind(Comparison comparison, SystemUnderTest system, String workload, String suffix) {
        return Stream.of("acknowledged_share", ServicesLoad.TIMELY_SHARE)
                .flatMap(key -> comparison.figures(system.option(), workload, key + suffix).stream())
                .anyMatch(share -> share < SteadyLoad.SUSTAINED);
    }
}
