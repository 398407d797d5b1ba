package io.flotilla.sim.combined;

import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;

/** What all parts of a run share. */
public record Stage(CombinedPlan plan, SimNetwork network, SimCluster cluster, Oracle oracle, Findings findings) {
    SimWorld world() {
        return network.world();
    }

    SimClient newClient(String name) {
        return new SimClient(name, "10.0.5.1", world(), network);
    }

    long nowMs() {
        return world().now() / SimWorld.MILLIS;
    }

    void after(long delayMs, Runnable step) {
        world().after(delayMs * SimWorld.MILLIS, step);
    }
}
