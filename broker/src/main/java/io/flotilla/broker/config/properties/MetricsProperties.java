package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
import org.jspecify.annotations.NullMarked;

/** The properties that decide which series a scrape has. */
@NullMarked
public final class MetricsProperties {
    static final Section SECTION = new Section();

    public static final Property<Boolean> PER_PARTITION = SECTION.bool("metrics.per.partition.enable")
            .byDefault("false")
            .doc("Whether metrics include series for each partition, besides those for each topic and group.");

    public static final Property<Integer> MAX_SERIES = SECTION.integer("metrics.max.series")
            .range(0, 1_000_000)
            .byDefault("10000")
            .doc(
                    "The most series of active groups, topics, idle groups and partitions in one scrape, in this order of priority."
                            + " `flotilla_metrics_dropped_series` counts the rest.");

    public static final Property<Integer> MAX_USERS = SECTION.integer("metrics.max.users")
            .range(0, 10_000)
            .byDefault("0")
            .doc("How many users get metrics of their bytes in and out. Further users share an empty `user` label."
                    + " 0 turns these metrics off, because `/metrics` has no ACLs.");

    public static final Property<Integer> TELEMETRY_MAX_BYTES = SECTION.integer("telemetry.max.bytes")
            .range(1, Integer.MAX_VALUE)
            .byDefault("1048576")
            .doc("The largest push of client metrics, as it is sent.");

    public static final Property<Integer> TELEMETRY_MAX_DECOMPRESSED_BYTES = SECTION.integer(
                    "telemetry.max.decompressed.bytes")
            .range(1, 64 << 20)
            .byDefault("8388608")
            .doc("The largest push of client metrics after decompression.");

    public static final Property<Integer> TELEMETRY_MAX_INSTANCES = SECTION.integer("telemetry.max.instances")
            .range(0, 100_000)
            .byDefault("1000")
            .doc("The most client instances whose metrics this broker keeps.");

    public static final Property<Integer> TELEMETRY_MAX_SERIES = SECTION.integer("telemetry.max.series")
            .range(0, 1_000_000)
            .byDefault("20000")
            .doc("The most series of clients that this broker keeps.");

    public static final Property<Integer> TELEMETRY_MAX_INSTANCE_SERIES = SECTION.integer(
                    "telemetry.max.series.per.instance")
            .range(0, 100_000)
            .byDefault("1000")
            .doc("The most series of one client instance.");

    private MetricsProperties() {}
}
