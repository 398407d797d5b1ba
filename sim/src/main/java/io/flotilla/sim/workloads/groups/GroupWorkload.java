package io.flotilla.sim.workloads.groups;

import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.oracles.Ownership;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.world.SimClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/** A consumer group that reads and commits everything, with members that come and go. */
public final class GroupWorkload implements Workload {
    /** Which protocols the members use. A mixed group changes its type whenever its only member of the new protocol comes or goes. */
    public enum Protocols {
        CLASSIC,
        CONSUMER,
        MIXED
    }

    /** A member of either protocol. */
    interface Member {
        void start();

        /** Stays from now on. */
        void settle();

        /** Whether it takes a partition for its own. */
        boolean owns(Partition partition);

        String trouble();
    }

    /**
     * What the members have in common.
     *
     * @param partitions of all topics, in the order in which any member has heard of them
     * @param progress what the group has committed
     */
    record Shared(
            String group,
            List<String> topics,
            List<Partition> partitions,
            Map<Partition, Long> progress,
            Ownership ownership,
            History history,
            Oracle oracle,
            int brokers,
            GroupApplication application) {}

    private final String group;
    private final List<String> topics;
    private final List<Member> members = new ArrayList<>();
    private final Map<Partition, Long> progress = new TreeMap<>();
    private final Oracle oracle;
    private final GroupPauser pauser;

    /** @param clients makes the client of a member with this name */
    public GroupWorkload(
            String group,
            Protocols protocols,
            Function<String, SimClient> clients,
            History history,
            int brokers,
            List<String> topics,
            int partitionsEach,
            Oracle oracle) {
        this.group = group;
        this.topics = topics;
        this.oracle = oracle;
        List<Partition> partitions = new ArrayList<>();
        for (String topic : topics) {
            for (int i = 0; i < partitionsEach; i++) {
                partitions.add(new Partition(topic, i));
            }
        }
        SimClient first = clients.apply(group + 1);
        SimClient second = clients.apply(group + 2);
        Ownership ownership = new Ownership(first.world(), protocols == Protocols.CONSUMER);
        Shared shared = new Shared(
                group, topics, partitions, progress, ownership, history, oracle, brokers, GroupApplication.PLAIN);
        pauser = new GroupPauser(clients.apply(group + "-pauser"), shared);
        members.add(
                protocols == Protocols.CONSUMER
                        ? new ReconcilingMember(first, shared)
                        : new GroupMember(first, shared, protocols == Protocols.CLASSIC));
        members.add(
                protocols == Protocols.CLASSIC
                        ? new GroupMember(second, shared, true)
                        : new ReconcilingMember(second, shared));
    }

    @Override
    public void start() {
        members.forEach(Member::start);
        pauser.start();
    }

    @Override
    public void conclude() {
        members.forEach(Member::settle);
        pauser.conclude();
    }

    @Override
    public String unfinished() {
        return topics.stream()
                .flatMap(topic -> oracle.partitions(topic).stream())
                .map(this::unfinished)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private String unfinished(Partition partition) {
        long committed = progress.getOrDefault(partition, 0L);
        if (committed < oracle.highWatermark(partition)) {
            return group + " has committed " + committed + " of " + oracle.highWatermark(partition) + " in " + partition
                    + "; " + troubles();
        }
        // A member may not have heard yet that it was given up; until it has, it holds what others read already.
        long owners = members.stream().filter(member -> member.owns(partition)).count();
        if (owners != 1) {
            return owners + " members of " + group + " take " + partition + " for theirs; " + troubles();
        }
        return null;
    }

    private List<String> troubles() {
        return members.stream().map(Member::trouble).toList();
    }
}
