package io.flotilla.sim.workloads.share;

import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Gives the running share group a backoff, and in some runs a delay. {@link BackoffCheck} finds a record
 * that returns early. One that never returns holds back the start offset, so {@link ShareWorkload} does not finish.
 */
@NullMarked
public final class BackoffWorkload implements Workload {
    private static final String BACKOFF = "share.redelivery.backoff.ms";
    private static final int WATCH_MS = 20;
    private static final int RETRY_MS = 200;
    private static final int TIMEOUT_MS = 2_000;

    private final SimClient client;
    private final SimCluster cluster;
    private final ShareWorkload group;
    private final RandomGenerator random;
    private final Map<String, String> settings;

    public BackoffWorkload(SimClient client, SimCluster cluster, ShareWorkload group) {
        this.client = client;
        this.cluster = cluster;
        this.group = group;
        this.random = client.process().newGenerator();
        this.settings = Map.of(
                BACKOFF,
                String.valueOf(BackoffCheck.FIRST_MS),
                "share.redelivery.backoff.max.ms",
                String.valueOf(BackoffCheck.MAX_MS),
                "share.delivery.delay.ms",
                random.nextBoolean() ? "700" : "0");
    }

    @Override
    public void start() {
        client.after(0, this::configure);
        client.after(0, this::watch);
    }

    private void configure() {
        if (!isInEffect()) {
            client.call(
                    1 + random.nextInt(cluster.size()),
                    ConfigRequests.group(ShareWorkload.GROUP, settings),
                    IncrementalAlterConfigsResponse.class,
                    TIMEOUT_MS,
                    response -> client.after(RETRY_MS, this::configure));
        }
    }

    /** Goes on to the end of the run, because a restarted broker may begin with older metadata. */
    private void watch() {
        group.setBackoffInEffect(isInEffect());
        client.after(WATCH_MS, this::watch);
    }

    private boolean isInEffect() {
        return !cluster.running().isEmpty() && cluster.running().stream().allMatch(BackoffWorkload::hasSettings);
    }

    @Override
    public void conclude() {}

    /** A broker whose disk hangs may never get the settings, so one broker is enough. */
    @Override
    public @Nullable String unfinished() {
        return cluster.running().stream().anyMatch(BackoffWorkload::hasSettings)
                ? null
                : "no broker knows the share group's backoff";
    }

    private static boolean hasSettings(SimBroker broker) {
        return broker.broker().image().groupConfigs(ShareWorkload.GROUP).containsKey(BACKOFF);
    }
}
