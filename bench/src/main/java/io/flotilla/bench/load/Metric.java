package io.flotilla.bench.load;

import io.flotilla.bench.load.clients.Jvms;
import java.util.List;
import java.util.stream.Stream;

/**
 * One figure of a workload.
 *
 * @param key its name in files and tables
 * @param unit what it counts
 */
public record Metric(String key, String unit) {
    /** The unit of figures that count records. */
    public static final String RECORDS = "records";

    static final Metric COMPILING = new Metric(Jvms.COMPILING, "% of a core");

    /** The metrics once for each variant of a load, such as {@code p50_ms@busy}. */
    static List<Metric> forEach(List<String> variants, Metric... metrics) {
        return variants.stream()
                .flatMap(variant -> Stream.of(metrics).map(metric -> metric.withKey(metric.key + variant)))
                .toList();
    }

    public Metric withKey(String other) {
        return new Metric(other, unit);
    }
}
