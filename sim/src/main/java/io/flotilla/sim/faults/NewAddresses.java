package io.flotilla.sim.faults;

import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** Kills brokers, which return at new addresses. The operator corrects all properties files, but restarts no other broker. */
@NullMarked
public final class NewAddresses {
    private static final int MAX_MOVES = 3;

    private NewAddresses() {}

    public static boolean strikesIn(long seed) {
        return Math.floorMod(seed, 11) >= 9;
    }

    /** Plans the moves within the next {@code seconds}. */
    public static void plan(SimNetwork network, SimCluster cluster, long seed, int seconds) {
        // Not from the world, so that all other draws stay as they are.
        RandomGenerator random = new SplittableRandom(seed);
        for (int move = 1 + random.nextInt(MAX_MOVES); move > 0; move--) {
            SimBroker broker = cluster.broker(1 + random.nextInt(cluster.size()));
            String address = "10.0.3." + move;
            boolean dark = random.nextBoolean();
            network.world().after(random.nextLong(seconds * SimWorld.SECOND), () -> {
                // Another fault may depend on a broker staying down.
                if (broker.isRunning()) {
                    broker.kill();
                    network.world().note(broker.name() + " moves to " + address);
                    String old = network.readdress(broker.host(), address, dark);
                    cluster.all().forEach(each -> each.replaceAddress(old, address));
                    broker.start();
                }
            });
        }
    }
}
