package io.flotilla.sim.mirror;

import io.flotilla.sim.faults.Fault;
import io.flotilla.sim.workloads.KeyedRecords;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.workloads.transactions.TransactionWorkload;
import io.flotilla.sim.world.Subnet;
import io.flotilla.wire.message.CreateTopicsRequest;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a seed with two clusters plays.
 *
 * @param partitions of each new topic
 * @param deleteRetentionMs of the compacted topics
 * @param waits whether the link ends in a promotion, and not a failover
 */
public record MirrorPlan(
        int sourceBrokers,
        int standbyBrokers,
        int partitions,
        boolean tiered,
        long deleteRetentionMs,
        Mishap mishap,
        boolean waits,
        boolean endsInFaults,
        boolean mirrorsBack) {
    /** What happens to {@link #FRAGILE} at the source. */
    public enum Mishap {
        NONE,
        TRUNCATED,
        RECREATED
    }

    static final String EVENTS = "events";
    static final String FRAGILE = "fragile";
    static final String LATER = "later";

    /** The topics that exist from the start to the end. */
    static final List<String> LASTING = Stream.concat(
                    Stream.of(EVENTS, KeyedRecords.TOPIC), TransactionWorkload.TOPICS.stream())
            .toList();

    /** The links to the primary and back. */
    static final String FORTH = "primary";

    static final String BACK = "standby";

    private static final long DAY_MS = 86_400_000;
    private static final Set<Fault> OF_DATA = EnumSet.of(Fault.DELETE_RECORDS, Fault.RETENTION, Fault.MORE_PARTITIONS);
    private static final Set<Fault> OF_ONE_BROKER = EnumSet.of(
            Fault.KILL,
            Fault.POWER,
            Fault.SAVE_POINT,
            Fault.RESTART,
            Fault.PAUSE,
            Fault.CLOCK,
            Fault.SLOW_DISK,
            Fault.FULL_DISK);
    private static final Set<Fault> OF_SEVERAL =
            EnumSet.of(Fault.PARTITION, Fault.ONE_WAY, Fault.TRANSFER, Fault.REASSIGN);
    private static final Set<Fault> OF_THE_STANDBY = EnumSet.of(
            Fault.BLACKOUT, Fault.BREAK, Fault.DELAY, Fault.HANGING_DISK, Fault.MOVE_DIRECTORY, Fault.ABSENCE);
    private static final Set<Fault> LOSE_DATA = EnumSet.of(Fault.REPLACE, Fault.BIT_FLIP, Fault.DISK_FAILURE);

    public static MirrorPlan draw(int standbyBrokers, RandomGenerator random) {
        Mishap mishap = switch (random.nextInt(8)) {
            case 0 -> Mishap.TRUNCATED;
            case 1 -> Mishap.RECREATED;
            default -> Mishap.NONE;
        };
        boolean endsInFaults = random.nextInt(5) < 2;
        return new MirrorPlan(
                mishap == Mishap.TRUNCATED || random.nextInt(5) < 2 ? 3 : 1,
                standbyBrokers,
                random.nextInt(4) == 0 ? 2 : 1,
                random.nextInt(5) == 0,
                random.nextInt(3) == 0 ? 250L << random.nextInt(4) : DAY_MS,
                mishap,
                random.nextBoolean(),
                endsInFaults,
                random.nextInt(endsInFaults ? 10 : 4) == 0);
    }

    int brokers(Subnet subnet) {
        return subnet == Subnet.PRIMARY ? sourceBrokers : standbyBrokers;
    }

    /** Whether a copy can lag behind for longer than tombstones last. */
    boolean purgesEarly() {
        return deleteRetentionMs < DAY_MS;
    }

    Map<String, String> properties(Subnet subnet) {
        Subnet other = subnet == Subnet.PRIMARY ? Subnet.STANDBY : Subnet.PRIMARY;
        String link = "mirror.link." + (subnet == Subnet.PRIMARY ? BACK : FORTH);
        Map<String, String> properties =
                new TreeMap<>(subnet == Subnet.STANDBY && tiered ? TierWorkload.PROPERTIES : Map.of());
        properties.put(
                link + ".bootstrap.servers",
                IntStream.rangeClosed(1, brokers(other))
                        .mapToObj(id -> other.host(id) + ":9092")
                        .collect(Collectors.joining(",")));
        if (partitions > 1) {
            // Partitions compete for so small a response, and the link changes between fetches with and without its
            // session.
            properties.put(link + ".fetch.max.bytes", "4096");
        }
        properties.put("mirror.sync.interval.ms", "500");
        properties.put("mirror.promotion.quiet.ms", "300");
        properties.put("feature.auto.upgrade.enable", "true");
        properties.put("default.replication.factor", String.valueOf(Math.min(3, brokers(subnet))));
        return properties;
    }

    List<CreateTopicsRequest.Config> configs(String topic) {
        return !KeyedRecords.isKeyed(topic)
                ? List.of()
                : List.of(
                        new CreateTopicsRequest.Config("cleanup.policy", "compact"),
                        new CreateTopicsRequest.Config("segment.ms", "400"),
                        new CreateTopicsRequest.Config("delete.retention.ms", String.valueOf(deleteRetentionMs)),
                        new CreateTopicsRequest.Config("min.cleanable.dirty.ratio", "0.1"));
    }

    /** The topics that the standby may tier. */
    public List<String> tierable() {
        return LASTING.stream().filter(topic -> !KeyedRecords.isKeyed(topic)).toList();
    }

    /** Whether a cluster can survive a fault, and the checks can tell what is right after it. */
    public boolean allows(Subnet subnet, Fault fault) {
        if (fault == Fault.CLOCK && purgesEarly()) {
            // A jump would be longer than tombstones last.
            return false;
        } else if (LOSE_DATA.contains(fault) && sourceBrokers == 1) {
            // Its mirrors begin with one replica too.
            return false;
        } else if (subnet == Subnet.STANDBY) {
            return Stream.of(OF_ONE_BROKER, OF_SEVERAL, OF_THE_STANDBY, LOSE_DATA)
                    .anyMatch(kinds -> kinds.contains(fault));
        }
        return OF_DATA.contains(fault)
                || (mishap != Mishap.TRUNCATED
                        && (OF_ONE_BROKER.contains(fault)
                                || fault == Fault.REPLACE
                                || (sourceBrokers > 1 && OF_SEVERAL.contains(fault))));
    }
}
