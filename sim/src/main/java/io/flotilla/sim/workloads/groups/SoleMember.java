package io.flotilla.sim.workloads.groups;

import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.oracles.Ownership;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** A group's only consumer, whose {@link GroupApplication} does the checking. It leaves and returns now and then, until it is told to stay. */
@NullMarked
public final class SoleMember {
    /**
     * What the member subscribes to, and how.
     *
     * @param topics need not exist yet
     * @param known the partitions that it knows from the start; at least one
     * @param classic whether it uses the classic protocol, and not that of KIP-848
     */
    public record Subscription(String group, List<String> topics, List<Partition> known, boolean classic) {}

    private final GroupWorkload.Member member;

    public SoleMember(
            SimClient client, int brokers, Oracle oracle, Subscription subscription, GroupApplication application) {
        SimWorld world = client.world();
        var shared = new GroupWorkload.Shared(
                subscription.group(),
                subscription.topics(),
                new ArrayList<>(subscription.known()),
                new TreeMap<>(),
                new Ownership(world, false),
                new History(() -> world.now() / SimWorld.MILLIS),
                oracle,
                brokers,
                application);
        this.member =
                subscription.classic() ? new GroupMember(client, shared, false) : new ReconcilingMember(client, shared);
    }

    public void start() {
        member.start();
    }

    public void stay() {
        member.settle();
    }

    /** Describes what last went wrong. */
    public String trouble() {
        return member.trouble();
    }
}
