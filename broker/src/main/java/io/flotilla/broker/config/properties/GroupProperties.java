package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
import java.util.List;

/** The properties of consumer groups, and of the topic that keeps their offsets. */
public final class GroupProperties {
    private static final int INT_MAX = Integer.MAX_VALUE;

    static final Section SECTION = new Section();

    public static final Property<Integer> OFFSETS_PARTITIONS = SECTION.integer("offsets.topic.num.partitions")
            .range(1, 1_000)
            .byDefault("50")
            .doc("Partitions of `__consumer_offsets`. Counts when the topic is created and must not change after.");

    public static final Property<Integer> OFFSETS_REPLICATION_FACTOR = SECTION.integer(
                    "offsets.topic.replication.factor")
            .range(1, 15)
            .byDefault("3")
            .doc("Replicas of each partition of `__consumer_offsets`. Counts when the topic is created. While nobody"
                    + " sets it, a smaller cluster starts with one, and gets three when a third broker joins.");

    public static final Property<Integer> OFFSETS_SEGMENT_BYTES = SECTION.integer("offsets.topic.segment.bytes")
            .range(16_384, INT_MAX)
            .acceptingFrom(1)
            .byDefault("104857600")
            .doc(
                    "`segment.bytes` of `__consumer_offsets`. Counts when the topic is created. Segments close at 4 MiB at the latest.");

    public static final Property<Integer> OFFSETS_RETENTION_MINUTES = SECTION.integer("offsets.retention.minutes")
            .range(1, INT_MAX)
            .byDefault("10080")
            .changeable()
            .doc(
                    "Offsets of a group without members expire after this, in minutes. Unless you set it, they also stay while their topic keeps the group's next record.");

    public static final Property<Long> OFFSETS_RETENTION_CHECK_MS = SECTION.longInteger(
                    "offsets.retention.check.interval.ms")
            .range(1, Long.MAX_VALUE)
            .byDefault("600000")
            .doc("How often groups are looked at for offsets to forget, in milliseconds.");

    public static final Property<Integer> OFFSET_METADATA_MAX_BYTES = SECTION.integer("offset.metadata.max.bytes")
            .range(0, INT_MAX)
            .byDefault("4096")
            .doc("Longest text that may go with a committed offset, in bytes.");

    public static final Property<Integer> MIN_SESSION_TIMEOUT_MS = SECTION.integer("group.min.session.timeout.ms")
            .range(1, INT_MAX)
            .acceptingFrom(0)
            .byDefault("6000")
            .doc("Shortest session timeout a group member may ask for, in milliseconds.");

    public static final Property<Integer> MAX_SESSION_TIMEOUT_MS = SECTION.integer("group.max.session.timeout.ms")
            .range(1, INT_MAX)
            .byDefault("1800000")
            .doc("Longest session timeout a group member may ask for, in milliseconds.");

    public static final Property<Integer> MAX_SIZE = SECTION.integer("group.max.size")
            .range(1, INT_MAX)
            .byDefault("10000")
            .doc("Members of one group; more are refused. Kafka's default is no limit.");

    public static final Property<Long> MAX_HEAP_BYTES = SECTION.longInteger("group.coordinator.max.heap.bytes")
            .range(1024, Long.MAX_VALUE)
            .changeable()
            .doc(
                    "Estimated heap for the groups that a broker coordinates, with their members and offsets, in bytes. Past it, new groups"
                            + " of the largest principals wait, and existing ones use a reserve. Unset: the memory plan decides. Kafka has no such limit.");

    public static final Property<Integer> STREAMS_MAX_SIZE = SECTION.integer("group.streams.max.size")
            .range(1, INT_MAX)
            .byDefault("10000")
            .doc("Members of one streams group; more are refused. Kafka's default is no limit.");

    public static final Property<List<String>> STREAMS_ASSIGNORS = SECTION.someOf(
                    "group.streams.assignors", GroupKeys.STICKY)
            .byDefault(GroupKeys.STICKY)
            .doc("The assignors of streams groups. Flotilla has one, and loads no others.");

    public static final Property<Integer> INITIAL_REBALANCE_DELAY_MS = SECTION.integer(
                    "group.initial.rebalance.delay.ms")
            .range(0, INT_MAX)
            .byDefault("3000")
            .doc("How long the first rebalance of an empty group waits for more members, in milliseconds.");

    private GroupProperties() {}
}
