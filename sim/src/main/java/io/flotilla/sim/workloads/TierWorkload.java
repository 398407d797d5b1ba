package io.flotilla.sim.workloads;

import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Switches tiered storage on for topics that other workloads use, and disturbs the object store. In some runs it switches a topic off
 * and on again.
 */
@NullMarked
public final class TierWorkload implements Workload {
    /** The properties of brokers with an object store. Little is written in a run, so objects are small and come soon. */
    public static final Map<String, String> PROPERTIES = Map.of(
            "remote.log.storage.system.enable", "true",
            "remote.storage.url", "s3://simulated",
            "remote.storage.object.bytes", "2048",
            "remote.storage.upload.interval.ms", "200",
            "remote.storage.delete.delay.ms", "1500",
            "remote.storage.sweep.interval.ms", "1000");

    /** The settings of a topic that keeps as little as it can on disk. */
    public static final Map<String, String> TIERED =
            Map.of("remote.storage.enable", "true", "local.retention.bytes", "1", "segment.ms", "300");

    public static final Map<String, String> SWITCHED_OFF =
            Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true");

    private static final int TIMEOUT_MS = 2_000;
    private static final int RETRY_MS = 200;
    private static final int MAX_PARTITIONS = 4;
    /** In an outage of this length, compaction can remove a tombstone that no backup has. */
    private static final int TOMBSTONE_LIFE_MS = 2_500;

    /** The size of the cluster, the length of the fault phase, and whether the store may fail in it. */
    public record Run(int brokers, int seconds, boolean hasFaults) {}

    private final SimClient client;
    private final History history;
    private final SimObjectStore store;
    private final long runMs;
    private final boolean disturbs;
    private final List<String> topics;
    private final Directory directory;
    private final RandomGenerator random;
    private int changing;
    private boolean healed;

    public TierWorkload(SimClient client, History history, SimObjectStore store, Run run, List<String> topics) {
        this.client = client;
        this.history = history;
        this.store = store;
        this.runMs = run.seconds() * 1_000L;
        this.disturbs = run.hasFaults();
        this.topics = topics;
        this.directory = new Directory(client, run.brokers());
        this.random = client.process().newGenerator();
    }

    /** The request that sets these values on a topic. */
    public static IncrementalAlterConfigsRequest setting(String topic, Map<String, String> values) {
        return ConfigRequests.topic(topic, values);
    }

    @Override
    public void start() {
        for (String topic : topics) {
            Runnable then = random.nextInt(8) == 0 ? () -> switchOffAndOn(topic, runMs / 3) : () -> {};
            set(topic, TIERED, random.nextLong(runMs / 4 + 1), then);
        }
        if (disturbs) {
            client.after(0, this::disturb);
        }
    }

    private void switchOffAndOn(String topic, long delayMs) {
        for (int i = 0; i < MAX_PARTITIONS; i++) {
            history.add(new Event.DeletionAllowed(new Partition(topic, i), Long.MAX_VALUE));
        }
        set(topic, SWITCHED_OFF, delayMs, () -> set(topic, TIERED, random.nextLong(2_000), () -> {}));
    }

    /** Retries until the change is accepted. */
    private void set(String topic, Map<String, String> values, long delayMs, Runnable then) {
        changing++;
        client.after(
                delayMs,
                () -> client.call(
                        directory.anyBroker(),
                        setting(topic, values),
                        IncrementalAlterConfigsResponse.class,
                        TIMEOUT_MS,
                        response -> {
                            changing--;
                            if (response == null || response.responses().get(0).errorCode() != ErrorCode.NONE.code()) {
                                set(topic, values, RETRY_MS, then);
                            } else {
                                client.world().note(topic + " has " + new TreeMap<>(values));
                                then.run();
                            }
                        }));
    }

    private void disturb() {
        if (healed) {
            return;
        }
        store.heal();
        long lengthMs = 100 + random.nextLong(2_000);
        switch (random.nextInt(6)) {
            case 0 -> store.fail(1);
            case 3 -> {
                store.fail(1);
                lengthMs += TOMBSTONE_LIFE_MS;
            }
            case 1 -> store.fail(0.3);
            case 2 -> store.slowDown((20 + random.nextLong(1_000)) * SimWorld.MILLIS);
            default -> {}
        }
        client.after(lengthMs, this::disturb);
    }

    @Override
    public void conclude() {
        healed = true;
        store.heal();
    }

    @Override
    public @Nullable String unfinished() {
        return changing > 0 ? "a change of tiered storage is not accepted" : null;
    }

    /** Returns thresholds so small that a short run merges objects, and saves lists in parts. */
    public static Map<String, String> mergeProperties(long seed) {
        RandomGenerator random = new SplittableRandom(seed * 31);
        return Map.of(
                "remote.storage.merge.objects", String.valueOf(random.nextInt(2, 5)),
                "remote.storage.object.bytes", String.valueOf(2_048 << (2 * random.nextInt(4))));
    }
}
