package io.flotilla.sim.cluster;

import static io.flotilla.sim.world.SimWorld.MILLIS;

import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** Unequal disks and links for a whole run. Bandwidth and memory are about a hundredth of a cloud's, so that a few megabytes fill them. */
@NullMarked
public final class SlowHardware {
    /** What a broker's memory plan gives to entries that its followers have not yet written. */
    public static final long FOLLOWER_BYTES = 1 << 20;

    public static final Map<String, String> PROPERTIES =
            Map.of("memory.replication.max.bytes", String.valueOf(FOLLOWER_BYTES));

    private static final long MEGABYTE = 1_000_000;
    private static final long THREAD_START_NANOS = 100_000;

    private SlowHardware() {}

    /** Draws disks of 1 to 8 MB/s with syncs of 1 to 8 ms, and links of 4 to 32 MB/s with round trips of 1 to 64 ms. */
    public static void install(SimCluster cluster, SimNetwork network) {
        RandomGenerator random = network.world().newRandom();
        for (SimBroker broker : cluster.all()) {
            int diskMegabytes = 1 << random.nextInt(4);
            int syncMs = 1 << random.nextInt(4);
            broker.setDiskDelay(THREAD_START_NANOS);
            broker.disk().setSpeed(diskMegabytes * MEGABYTE, syncMs * MILLIS);
            network.world()
                    .note("%s writes %d MB/s and syncs in %d ms".formatted(broker.name(), diskMegabytes, syncMs));
            for (SimBroker peer : cluster.all().subList(0, broker.id() - 1)) {
                int linkMegabytes = 4 << random.nextInt(4);
                int roundTripMs = 1 << random.nextInt(7);
                network.setLink(broker.host(), peer.host(), roundTripMs * MILLIS, linkMegabytes * MEGABYTE);
                network.world()
                        .note("its link to %s has %d MB/s and %d ms"
                                .formatted(peer.name(), linkMegabytes, roundTripMs));
            }
        }
    }
}
