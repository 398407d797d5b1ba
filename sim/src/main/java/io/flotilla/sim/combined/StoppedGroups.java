package io.flotilla.sim.combined;

import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.ConfigRequests;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Leaves the offsets of many finished groups in the events, and limits the groups' pool to what the running clients need beyond those.
 * So a growth that stored anything for them would fill it. On the admin's loop.
 */
final class StoppedGroups {
    private static final int GROUPS = 200;

    /** With distant brokers, more commits on one connection would time out, and their retries would too. */
    private static final int IN_FLIGHT = 10;

    /** For the members, offsets and share states that the run adds. */
    private static final long SPARE_BYTES = 32 << 10;

    private final Stage stage;
    private final Admin admin;
    private int committed;
    private boolean limited;

    StoppedGroups(Stage stage) {
        this.stage = stage;
        this.admin = new Admin(stage.newClient("batch-jobs"));
    }

    void start() {
        Map<Partition, Long> offsets = new TreeMap<>();
        Shop.firstPartitions(Shop.EVENTS).forEach(partition -> offsets.put(partition, 0L));
        admin.client().after(0, () -> IntStream.range(0, IN_FLIGHT).forEach(group -> commitFrom(group, offsets)));
    }

    private void commitFrom(int group, Map<Partition, Long> offsets) {
        admin.commit("finished-" + group, "", offsets, () -> {
            if (++committed == GROUPS) {
                // One broker may come to lead all coordinators.
                limit(pools().mapToLong(MemoryPool::usedBytes).sum() + SPARE_BYTES, () -> limited = true);
            } else if (group + IN_FLIGHT < GROUPS) {
                commitFrom(group + IN_FLIGHT, offsets);
            }
        });
    }

    boolean isSetUp() {
        return limited;
    }

    private void limit(long bytes, Runnable done) {
        stage.world().note("the operator limits the groups to " + bytes + " bytes");
        admin.configure(
                ConfigRequests.allBrokers(Map.of("group.coordinator.max.heap.bytes", String.valueOf(bytes))), done);
    }

    private Stream<MemoryPool> pools() {
        return stage.cluster().running().stream()
                .map(broker -> broker.broker().memory().pool(Pool.GROUPS));
    }
}
