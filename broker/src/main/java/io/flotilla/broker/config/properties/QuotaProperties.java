package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
import org.jspecify.annotations.NullMarked;

/** The properties of quotas. The quotas of users, client ids and addresses themselves are cluster metadata. */
@NullMarked
public final class QuotaProperties {
    static final Section SECTION = new Section();

    public static final Property<Integer> MAX_CONNECTION_RATE = SECTION.integer("max.connection.creation.rate")
            .range(1, Integer.MAX_VALUE)
            .byDefault("2147483647")
            .changeable()
            .doc("New client connections that a broker serves per second. Further ones wait up to 5 s for their turn,"
                    + " or are closed. Connections of other brokers never wait.");

    public static final Property<Integer> WINDOW_SECONDS = SECTION.integer("quota.window.size.seconds")
            .range(1, 86_400)
            .byDefault("1")
            .doc(
                    "Seconds of unused quota that a client can save up for a burst of bytes, request time or connections.");

    public static final Property<Integer> CONTROLLER_WINDOW_SECONDS = SECTION.integer(
                    "controller.quota.window.size.seconds")
            .range(1, 86_400)
            .byDefault("1")
            .doc("Multiplied by controller.quota.window.num: seconds of unused controller_mutation_rate that a client"
                    + " can save up.");

    public static final Property<Integer> CONTROLLER_WINDOWS = SECTION.integer("controller.quota.window.num")
            .range(1, 10_000)
            .byDefault("11")
            .doc("See controller.quota.window.size.seconds.");

    private QuotaProperties() {}
}
