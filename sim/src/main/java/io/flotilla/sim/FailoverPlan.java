package io.flotilla.sim;

import io.flotilla.sim.world.Subnet;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * What a seed of the {@link FailoverSimulation} plays.
 *
 * @param bytesPerSecond the link's rate; -1 for no limit
 * @param roundTripMs between the clusters
 * @param primaryDies false if it only loses its clients, so that the link's rounds go on during the failover
 */
@NullMarked
public record FailoverPlan(
        int primaryBrokers,
        int standbyBrokers,
        long bytesPerSecond,
        int roundTripMs,
        boolean primaryDies,
        Crash crash) {
    static final String LINK = "primary";

    /** When the standby's metadata leader crashes. */
    public enum Crash {
        NEVER,
        WHILE_COPYING,
        BEFORE_THE_FAILOVER,
        DURING_THE_FAILOVER
    }

    public static FailoverPlan draw(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        return new FailoverPlan(
                random.nextInt(5) == 0 ? 3 : 1,
                random.nextInt(3) == 0 ? 3 : 1,
                random.nextInt(4) == 0 ? -1 : 1_024L << random.nextInt(4),
                1 << random.nextInt(8),
                random.nextInt(3) > 0,
                Crash.values()[random.nextInt(Crash.values().length)]);
    }

    int brokers(Subnet subnet) {
        return subnet == Subnet.PRIMARY ? primaryBrokers : standbyBrokers;
    }

    Map<String, String> properties(Subnet subnet) {
        String servers = IntStream.rangeClosed(1, primaryBrokers)
                .mapToObj(id -> Subnet.PRIMARY.host(id) + ":9092")
                .collect(Collectors.joining(","));
        return Map.of(
                "mirror.link." + LINK + ".bootstrap.servers",
                servers,
                // Partitions compete for so small a response, so some fall further behind than others.
                "mirror.link." + LINK + ".fetch.max.bytes",
                "1024",
                "mirror.sync.interval.ms",
                "300",
                "mirror.promotion.quiet.ms",
                "500",
                "feature.auto.upgrade.enable",
                "true",
                "default.replication.factor",
                String.valueOf(brokers(subnet)));
    }
}
