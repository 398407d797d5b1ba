package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;

/** The properties that say how replicas and leaderships move between brokers. */
public final class BalanceProperties {
    /** Half of what a leader runs at once by default, so that few planned moves wait while the plan ages. */
    private static final int MOVES_PER_BROKER = 5;

    private static final int MAX_MOVES = 1_000;

    static final Section SECTION = new Section();

    public static final Property<Boolean> AUTO_LEADER_REBALANCE = SECTION.bool("auto.leader.rebalance.enable")
            .byDefault("true")
            .doc(
                    "Whether leaderships go back to the preferred replicas by themselves, as after a broker's failure. Never to a"
                            + " replica that has not caught up, or has no room for records.");

    public static final Property<Integer> LEADER_IMBALANCE_CHECK_SECONDS = SECTION.integer(
                    "leader.imbalance.check.interval.seconds")
            .range(1, 1_000_000)
            .byDefault("5")
            .doc("How often the balancer checks leaders and replicas, in seconds. Kafka's default is 300.");

    public static final Property<Integer> LEADER_IMBALANCE_PERCENTAGE = SECTION.integer(
                    "leader.imbalance.per.broker.percentage")
            .range(0, 100)
            .byDefault("0")
            .doc(
                    "Leaderships are moved to a broker that lacks more than this share of those it is preferred for, in percent.");

    public static final Property<Integer> LEADER_CONCURRENT_TRANSFERS = SECTION.integer(
                    "leader.rebalance.concurrent.transfers")
            .range(1, 1_000)
            .byDefault("20")
            .doc("Leaderships moved at the same time, in the whole cluster. Kafka moves all at once.");

    public static final Property<LeaderPreference> LEADERS_PREFERENCE = LeaderPreference.property(
                    "default.leaders.preference")
            .changeable()
            .in(SECTION)
            .doc("The default of a topic's `leaders.preference`, also for internal topics and the cluster metadata.");

    public static final Property<Boolean> AUTO_REPLICA_REBALANCE = SECTION.bool("auto.replica.rebalance.enable")
            .changeable()
            .doc(
                    "Whether the balancer moves replicas by itself: to new brokers, off full disks and away from brokers that are"
                            + " gone. If not set, true in a new cluster and false in one that a release without the balancer founded.");

    public static final Property<Long> REBUILD_DELAY_MS = SECTION.longInteger("replica.rebuild.delay.ms")
            .range(1_000, Long.MAX_VALUE)
            .byDefault("900000")
            .changeable()
            .doc(
                    "How long a broker must be down before the balancer rebuilds its replicas elsewhere, in milliseconds. Does"
                            + " not apply to a broker in maintenance.");

    public static final Property<Integer> REBALANCE_MOVES = SECTION.integer("replica.rebalance.concurrent.moves")
            .range(1, MAX_MOVES)
            .byDefault("20")
            .changeable()
            .doc("The balancer starts moves only while fewer partitions than this are moving in the whole cluster."
                    + " From five brokers on, the default is five per broker.");

    public static final Property<Integer> DISK_CEILING_PERCENT = SECTION.integer(
                    "replica.rebalance.disk.ceiling.percent")
            .range(10, 100)
            .byDefault("85")
            .changeable()
            .doc(
                    "No move of the balancer fills a log directory's disk beyond this share, and replicas leave a directory that passes it."
                            + " `log.dir.min.free.bytes` counts as used. The metadata leader's value applies.");

    public static final Property<Long> REBALANCE_THROTTLED_RATE = SECTION.longInteger(
                    "replica.rebalance.throttled.rate")
            .range(1, Long.MAX_VALUE)
            .byDefault("67108864")
            .changeable()
            .doc(
                    "Bytes per second that this broker sends to new replicas while moves of the balancer are in progress. A lower"
                            + " `leader.replication.throttled.rate` applies too.");

    public static final Property<Integer> CONCURRENT_MOVES = SECTION.integer("reassignment.concurrent.partitions")
            .range(1, 10_000)
            .byDefault("10")
            .doc(
                    "Partitions led by this broker that change their replicas at the same time; the others wait. One that waits"
                            + " for a broker that cannot be reached does not count.");

    public static final Property<Long> LEADER_THROTTLED_RATE = SECTION.longInteger("leader.replication.throttled.rate")
            .range(1, Long.MAX_VALUE)
            .changeable()
            .doc(
                    "Bytes that this broker, where it leads, sends per second in all to replicas that are being added and copy the"
                            + " log. Other replicas are not held back.");

    public static final Property<Long> FOLLOWER_THROTTLED_RATE = SECTION.longInteger(
                    "follower.replication.throttled.rate")
            .range(1, Long.MAX_VALUE)
            .changeable()
            .doc("Bytes that this broker receives per second in all for replicas that are being added."
                    + " Internal topics, and replicas that commits need, are not held back.");

    public static final Property<Long> ALTER_LOG_DIRS_RATE = SECTION.longInteger(
                    "replica.alter.log.dirs.io.max.bytes.per.second")
            .range(1, Long.MAX_VALUE)
            .changeable()
            .doc("Most bytes per second that are copied when replicas move between directories of this broker.");

    private BalanceProperties() {}

    /** The default of {@link #REBALANCE_MOVES} in a cluster of this size. */
    public static int defaultMoves(int brokers) {
        return Math.min(MAX_MOVES, Math.max(REBALANCE_MOVES.defaultValue(), MOVES_PER_BROKER * brokers));
    }

    /**
     * Returns a throttle in bytes per second, or {@link Long#MAX_VALUE} if none is set. Throttles have no default, because Cruise Control
     * waits until a deleted one is described without a value.
     */
    public static long throttle(ConfigLayers layers, Property<Long> rate) {
        return layers.explicitValue(rate).orElse(Long.MAX_VALUE);
    }
}
