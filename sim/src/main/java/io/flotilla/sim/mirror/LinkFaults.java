package io.flotilla.sim.mirror;

import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import java.util.List;
import java.util.random.RandomGenerator;

/** Cuts the way between the clusters, wholly or in part, and pauses the link. */
public final class LinkFaults {
    private static final long MAX_MS = 3_000;

    private final SimWorld world;
    private final SimNetwork network;
    private final RandomGenerator random;
    private final List<SimBroker> sources;
    private final List<SimBroker> copiers;
    private final LinkOperator operator;

    public LinkFaults(SimNetwork network, Site from, Site to, LinkOperator operator) {
        this.world = network.world();
        this.network = network;
        this.random = world.newRandom();
        this.sources = from.cluster().all();
        this.copiers = to.cluster().all();
        this.operator = operator;
    }

    /** Plans faults that end within a phase of this length. */
    public void start(long phaseMs) {
        for (int cuts = random.nextInt(3); cuts > 0; cuts--) {
            during(phaseMs, this::cut, network::unblockAll);
        }
        if (random.nextInt(3) == 0) {
            during(phaseMs, () -> operator.pause(true), () -> operator.pause(false));
        }
    }

    private void during(long phaseMs, Runnable begin, Runnable end) {
        long beginMs = random.nextLong(phaseMs - 1);
        world.after(beginMs * SimWorld.MILLIS, begin);
        world.after(Math.min(phaseMs - 1, beginMs + random.nextLong(100, MAX_MS)) * SimWorld.MILLIS, end);
    }

    private void cut() {
        boolean wholly = random.nextBoolean();
        boolean onlyResponses = random.nextInt(3) == 0;
        world.note("the clusters are cut apart" + (wholly ? "" : " in part"));
        for (SimBroker source : sources) {
            for (SimBroker copier : copiers) {
                if (!wholly && random.nextBoolean()) {
                    continue;
                }
                if (onlyResponses) {
                    network.blockResponses(source.host(), copier.host());
                } else {
                    network.block(source.host(), copier.host());
                    network.block(copier.host(), source.host());
                }
            }
        }
    }
}
