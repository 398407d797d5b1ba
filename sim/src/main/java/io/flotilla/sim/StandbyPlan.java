package io.flotilla.sim;

import io.flotilla.sim.RestorePlan.Store;
import io.flotilla.sim.pipeline.Pipeline;
import io.flotilla.sim.world.Subnet;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * What a seed of {@link StandbySimulation} plays.
 *
 * @param roundTripMs between the clusters
 * @param trimsInputs whether the transfers are purged, as the repartition topic always is
 * @param riskyClients whether clients also abort, hang and crash
 * @param primaryHasBackups so that its backup and the link both ask for cuts
 * @param standbyStore what the mirrors keep in the standby's object store
 * @param awaitsCut whether the link reaches its first cut before the trouble begins
 * @param troubles how many faults and changes precede the failover
 * @param primaryDies false if it only loses its clients, so that the link goes on during the failover
 * @param purges false if no client trims any topic
 */
@NullMarked
public record StandbyPlan(
        int primaryBrokers,
        int standbyBrokers,
        int roundTripMs,
        boolean trimsInputs,
        boolean riskyClients,
        boolean primaryHasBackups,
        Store standbyStore,
        boolean awaitsCut,
        int troubles,
        boolean primaryDies,
        Ending ending,
        boolean purges) {

    static final String FORTH = "primary";
    static final String BACK = "standby";

    /** What follows once the pipeline has finished on the standby. */
    public enum Ending {
        NONE,
        /** The old primary copies the standby, and takes the pipeline over again. */
        SWITCH_BACK,
        /** The standby loses its disks, and returns from its object store. */
        RESTORE
    }

    public static StandbyPlan draw(long seed) {
        RandomGenerator random = new SplittableRandom(~seed);
        Ending ending = Ending.values()[random.nextInt(Ending.values().length)];
        boolean hasStore = ending == Ending.RESTORE || random.nextInt(4) == 0;
        // A mirror has as many replicas as its source.
        int size = random.nextInt(10);
        return new StandbyPlan(
                size < 3 ? 3 : 1,
                size < 4 ? 3 : 1,
                1 << random.nextInt(8),
                random.nextInt(3) == 0,
                random.nextInt(3) == 0,
                random.nextInt(5) == 0,
                !hasStore ? Store.NOTHING : random.nextBoolean() ? Store.TIERS : Store.BACKUPS,
                random.nextInt(8) > 0,
                random.nextInt(8),
                random.nextInt(4) > 0,
                ending,
                true);
    }

    /** Without purges, which spoil a lagging link's cuts before the source's compaction can. */
    public static StandbyPlan withOnlyCompaction() {
        return new StandbyPlan(1, 1, 4, false, false, false, Store.NOTHING, true, 5, true, Ending.NONE, false);
    }

    int brokers(Subnet subnet) {
        return subnet == Subnet.PRIMARY ? primaryBrokers : standbyBrokers;
    }

    Store store(Subnet subnet) {
        return subnet == Subnet.STANDBY ? standbyStore : primaryHasBackups ? Store.BACKUPS : Store.NOTHING;
    }

    Map<String, String> properties(Subnet subnet) {
        Subnet source = subnet == Subnet.PRIMARY ? Subnet.STANDBY : Subnet.PRIMARY;
        String link = "mirror.link." + (source == Subnet.PRIMARY ? FORTH : BACK);
        Map<String, String> properties = RestorePlan.properties(store(subnet), brokers(subnet));
        properties.put(
                link + ".bootstrap.servers",
                IntStream.rangeClosed(1, brokers(source))
                        .mapToObj(id -> source.host(id) + ":9092")
                        .collect(Collectors.joining(",")));
        if (source == Subnet.PRIMARY) {
            // Partitions compete for so small a response, so some fall further behind than others.
            properties.put(link + ".fetch.max.bytes", String.valueOf(Math.max(4_096, 256 * roundTripMs)));
        }
        properties.put("mirror.sync.interval.ms", "300");
        properties.put("mirror.promotion.quiet.ms", "300");
        properties.put("log.cleaner.backoff.ms", "200");
        properties.put("transaction.state.log.num.partitions", "2");
        if (store(subnet) != Store.NOTHING) {
            properties.put("remote.storage.backup.interval.ms", "500");
            properties.put("backup.generation.max.age.ms", "200");
        }
        return properties;
    }

    /** Returns the settings of a new topic. */
    Map<String, String> settings(Subnet subnet, String topic) {
        Map<String, String> settings = new HashMap<>(storeSettings(subnet, topic));
        if (topic.equals(Pipeline.CHANGELOG.topic())) {
            // Markers stay, so that a gap stops no mirror.
            settings.putAll(Map.of(
                    "cleanup.policy", "compact",
                    "max.compaction.lag.ms", "60000",
                    "segment.ms", "200",
                    "min.cleanable.dirty.ratio", "0.1"));
        }
        return settings;
    }

    /** Returns the settings that no link copies. */
    Map<String, String> storeSettings(Subnet subnet, String topic) {
        boolean compacted = topic.equals(Pipeline.CHANGELOG.topic());
        return switch (store(subnet)) {
            case NOTHING -> Map.of();
            case BACKUPS -> RestorePlan.topicSettings(Store.BACKUPS);
            case TIERS ->
                compacted
                        ? RestorePlan.topicSettings(Store.BACKUPS)
                        : Map.of("remote.storage.enable", "true", "local.retention.bytes", "1");
        };
    }
}
