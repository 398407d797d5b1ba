package io.flotilla.broker.metrics;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A metric whose series come and go with topics, groups or partitions.
 *
 * @param name without a counter's {@code _total}
 * @param labels the names of its labels
 */
@NullMarked
public record Family(String name, String help, boolean isCounter, List<String> labels) {
    public static Family gauge(String name, String help, String... labels) {
        return new Family(name, help, false, List.of(labels));
    }

    public static Family counter(String name, String help, String... labels) {
        return new Family(name, help, true, List.of(labels));
    }
}
