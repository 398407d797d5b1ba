package io.flotilla.bench.load;

import io.flotilla.bench.load.clients.Jvms;

/**
 * One figure of a workload.
 *
 * @param key its name in files and tables
 * @param unit what it counts
 * @param moreIsBetter false where less is better
 * @param targetVsKafka the goal of Flotilla's figure divided by that of Kafka's default; NaN for none
 * @param targetVsFsync the same against Kafka that syncs each message
 * @param targetVsFloor the same against {@code bare-durable}
 * @param targetVsOther the same against {@code flotilla-other}
 * @param target the goal of Flotilla's figure itself, in its unit; NaN for none
 */
public record Metric(
        String key,
        String unit,
        boolean moreIsBetter,
        double targetVsKafka,
        double targetVsFsync,
        double targetVsFloor,
        double targetVsOther,
        double target) {
    /** The unit of figures that count records. */
    public static final String RECORDS = "records";

    static final Metric COMPILING = less(Jvms.COMPILING, "% of a core");

    public Metric(String key, String unit, boolean moreIsBetter, double targetVsKafka, double targetVsFsync) {
        this(key, unit, moreIsBetter, targetVsKafka, targetVsFsync, Double.NaN, Double.NaN, Double.NaN);
    }

    Metric withTargetVsOther(double ratio) {
        return new Metric(key, unit, moreIsBetter, targetVsKafka, targetVsFsync, targetVsFloor, ratio, target);
    }

    Metric withTarget(double goal) {
        return new Metric(key, unit, moreIsBetter, targetVsKafka, targetVsFsync, targetVsFloor, targetVsOther, goal);
    }

    Metric withTargetVsFloor(double ratio) {
        return new Metric(key, unit, moreIsBetter, targetVsKafka, targetVsFsync, ratio, targetVsOther, target);
    }

    public Metric withKey(String other) {
        return new Metric(
                other, unit, moreIsBetter, targetVsKafka, targetVsFsync, targetVsFloor, targetVsOther, target);
    }

    static Metric more(String key, String unit) {
        return more(key, unit, Double.NaN, Double.NaN);
    }

    static Metric more(String key, String unit, double targetVsKafka, double targetVsFsync) {
        return new Metric(key, unit, true, targetVsKafka, targetVsFsync);
    }

    static Metric less(String key, String unit) {
        return less(key, unit, Double.NaN, Double.NaN);
    }

    public static Metric less(String key, String unit, double targetVsKafka, double targetVsFsync) {
        return new Metric(key, unit, false, targetVsKafka, targetVsFsync);
    }
}
