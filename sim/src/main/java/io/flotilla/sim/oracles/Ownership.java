package io.flotilla.sim.oracles;

import io.flotilla.check.Partition;
import io.flotilla.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that no partition of a group has two owners. A fenced member may read on until it finds out, so the evidence is commits: once
 * another member has taken a partition over, the coordinator must refuse the former owner's.
 */
@NullMarked
public final class Ownership {
    private static final long NEVER = Long.MAX_VALUE;

    private final SimWorld world;
    private final boolean epochsRise;
    private final Map<Partition, List<Holding>> current = new TreeMap<>();
    private long ticks;

    /** One member's uninterrupted use of one partition. */
    public static final class Holding {
        private final String member;
        private final Partition partition;
        private final int epoch;
        private long firstCommit = NEVER;
        private long superseded = NEVER;
        private String successor = "";

        private Holding(String member, Partition partition, int epoch) {
            this.member = member;
            this.partition = partition;
            this.epoch = epoch;
        }
    }

    /** @param epochsRise whether each new owner has a higher epoch; a change of the group's type can start them again */
    public Ownership(SimWorld world, boolean epochsRise) {
        this.world = world;
        this.epochsRise = epochsRise;
    }

    public boolean epochsRise() {
        return epochsRise;
    }

    /** Returns a number that is higher with every call. */
    public long now() {
        return ++ticks;
    }

    public Holding take(String member, Partition partition, int epoch) {
        Holding holding = new Holding(member, partition, epoch);
        for (Holding other : holdings(partition)) {
            if (epochsRise && other.epoch < epoch) {
                supersede(other, holding);
            }
        }
        holdings(partition).add(holding);
        return holding;
    }

    public void release(Holding holding) {
        holdings(holding.partition).remove(holding);
    }

    /** Notes that the coordinator accepted a commit that was sent at this {@link #now}. */
    public void committed(Holding holding, long sent) {
        if (holding.superseded < sent) {
            world.fail(
                    "two owners: %s still commits in %s, which %s has taken over"
                            .formatted(holding.member, holding.partition, holding.successor),
                    null);
        }
        for (Holding other : holdings(holding.partition)) {
            if (!other.member.equals(holding.member) && other.firstCommit < sent) {
                supersede(other, holding);
            }
        }
        holding.firstCommit = Math.min(holding.firstCommit, now());
    }

    private void supersede(Holding former, Holding next) {
        former.superseded = Math.min(former.superseded, now());
        former.successor = next.member;
    }

    private List<Holding> holdings(Partition partition) {
        return current.computeIfAbsent(partition, key -> new ArrayList<>());
    }
}
