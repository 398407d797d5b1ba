package io.flotilla.sim.combined;

import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.ConfigRequests;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Leaves the offsets of many finished groups in the events, and limits the groups' pool to what the running clients need beyond those.
 * So a growth that stored anything for them would fill it. On the admin's loop.
 */
final class StoppedGroups {
    private static final int GROUPS = 200;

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
        admin.client().after(0, () -> {
            for (int i = 0; i < GROUPS; i++) {
                admin.commit("finished-" + i, "", offsets, () -> {
                    if (++committed == GROUPS) {
                        // One broker may come to lead all coordinators.
                        limit(pools().mapToLong(MemoryPool::usedBytes).sum() + SPARE_BYTES, () -> limited = true);
                    }
                });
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
