package io.flotilla.bench.load;

import io.flotilla.bench.load.clients.Jvms;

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

    public Metric withKey(String other) {
        return new Metric(other, unit);
    }
}
