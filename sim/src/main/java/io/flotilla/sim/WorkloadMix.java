package io.flotilla.sim;

import io.flotilla.sim.cluster.SlowHardware;
import io.flotilla.sim.faults.Fault;
import io.flotilla.sim.workloads.BulkWorkload;
import io.flotilla.sim.workloads.FloodWorkload;
import io.flotilla.sim.workloads.LeaderRackWorkload;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.workloads.groups.StreamsWorkload;
import io.flotilla.sim.workloads.share.ShareWorkload;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/**
 * Which of the optional workloads a seed runs. One seed in four runs all features at once, because bugs hide where they meet.
 *
 * @param flood whether brokers have a small request budget, and a {@link FloodWorkload} tries to use it up
 * @param racks whether brokers have racks, among which a {@link LeaderRackWorkload} chooses
 * @param slow whether brokers have {@link SlowHardware}, which a {@link BulkWorkload} saturates
 * @param holds whether groups hold the retention of a topic
 */
@NullMarked
record WorkloadMix(
        boolean tiered,
        boolean share,
        boolean deadLetters,
        boolean streams,
        boolean flood,
        boolean racks,
        boolean slow,
        boolean holds) {
    static WorkloadMix draw(long seed, boolean cachesWrites, RandomGenerator random) {
        boolean slow = isSlow(seed);
        boolean flood = random.nextInt(6) == 0 && !cachesWrites && !slow;
        boolean racks = seed % 3 == 0;
        boolean holds = seed % 5 == 1;
        if (random.nextInt(4) == 0) {
            return new WorkloadMix(true, true, true, true, flood, racks, slow, holds);
        }
        boolean share = random.nextInt(4) == 0;
        return new WorkloadMix(
                seed % 5 == 0, share, share && random.nextBoolean(), random.nextInt(4) == 0, flood, racks, slow, holds);
    }

    static boolean isSlow(long seed) {
        return seed % 7 == 2;
    }

    /** Returns the broker properties that these workloads need. */
    Map<String, String> properties(long seed) {
        Map<String, String> properties = new TreeMap<>(StreamsWorkload.PROPERTIES);
        properties.putAll(ShareWorkload.properties());
        if (tiered) {
            properties.putAll(TierWorkload.PROPERTIES);
            properties.putAll(TierWorkload.mergeProperties(seed));
            properties.put("log.backup.enable", "true");
            properties.put("remote.storage.backup.interval.ms", "2000");
        }
        if (flood) {
            properties.putAll(FloodWorkload.PROPERTIES);
        }
        if (slow) {
            properties.putAll(SlowHardware.PROPERTIES);
        }
        if (racks) {
            properties.put("broker.rack", LeaderRackWorkload.RACK);
        }
        return properties;
    }

    /** The flooded topic has two replicas, so it has no majority left if one of them loses data. */
    boolean allows(Fault fault) {
        return !flood || !fault.losesData();
    }
}
