package io.flotilla.sim.faults;

import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** Sets one machine's clock days or years ahead or behind, several times in a run. The error outlasts the broker's restarts. */
@NullMarked
public final class WrongClock {
    private static final long DAY_MS = 86_400_000;

    private WrongClock() {}

    public static boolean strikesIn(long seed) {
        return Math.floorMod(seed, 11) < 3;
    }

    /** Plans the jumps of the next seconds. The last one corrects the clock. */
    public static void plan(SimWorld world, SimCluster cluster, int seconds) {
        RandomGenerator random = world.newRandom();
        SimBroker machine = cluster.broker(1 + random.nextInt(cluster.size()));
        long end = seconds * SimWorld.SECOND;
        long days = 0;
        for (long at = random.nextLong(end / 2 + 1); at < end; at += random.nextLong(8 * SimWorld.SECOND)) {
            days = days != 0 && random.nextBoolean() ? 0 : (random.nextBoolean() ? 2L : -2L) << random.nextInt(12);
            long errorMs = days * DAY_MS;
            world.after(at, () -> machine.setClockError(errorMs));
        }
        world.after(end, () -> machine.setClockError(0));
    }
}
