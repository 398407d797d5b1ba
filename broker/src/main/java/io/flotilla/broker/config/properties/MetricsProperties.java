package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.Property;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The properties that decide which series a scrape has. */
@NullMarked
public final class MetricsProperties {
    public static final Property<Boolean> PER_PARTITION = Property.bool("metrics.per.partition.enable")
            .byDefault("false")
            .doc("Whether metrics include series for each partition, besides those for each topic and group.");

    public static final Property<Integer> MAX_SERIES = Property.integer("metrics.max.series")
            .range(0, 1_000_000)
            .byDefault("10000")
            .doc("The most series of groups, topics and partitions in one scrape, in this order of priority."
                    + " `flotilla_metrics_dropped_series` counts the rest.");

    static final List<Property<?>> ALL = List.of(PER_PARTITION, MAX_SERIES);

    private MetricsProperties() {}
}
