package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The properties of groups that use the consumer protocol (KIP-848). Their timeouts are in {@link GroupKeys}. */
@NullMarked
public final class ConsumerGroupProperties {
    static final Section SECTION = new Section();

    public static final Property<Integer> MAX_SIZE = SECTION.integer("group.consumer.max.size")
            .range(1, Integer.MAX_VALUE)
            .byDefault("10000")
            .doc("Members of one consumer group; more are refused. Kafka's default is no limit.");

    public static final Property<List<String>> ASSIGNORS = SECTION.someOf(
                    "group.consumer.assignors", "uniform", "range")
            .byDefault("uniform,range")
            .doc(
                    "The assignors that consumers may name in `group.remote.assignor`, the default first. Empty offers both.");

    public static final Property<String> MIGRATION_POLICY = SECTION.oneOf(
                    "group.consumer.migration.policy", "bidirectional", "upgrade", "downgrade", "disabled")
            .byDefault("bidirectional")
            .doc(
                    "Whether a group with members may change from classic to consumer (`upgrade`) and back (`downgrade`).");

    public static final Property<Integer> REGEX_REFRESH_INTERVAL_MS = SECTION.integer(
                    "group.consumer.regex.refresh.interval.ms")
            .range(10_000, Integer.MAX_VALUE)
            .byDefault("600000")
            .doc(
                    "How often subscriptions by regular expression are matched again while topics and ACLs stay the same, in"
                            + " milliseconds.");

    private ConsumerGroupProperties() {}
}
