package io.flotilla.sim.workloads.groups;

import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.oracles.Ownership;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.world.SimClient;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A streams group whose members come and go; two of the three share a process. {@link Ownership} checks that no active task has two
 * owners. In the end all members have one epoch, no warm-up is left, each task is active in one, and each stateful task has a standby in another process.
 */
@NullMarked
public final class StreamsWorkload implements Workload {
    static final String GROUP = "app";

    /** The broker properties that make sessions short enough for a run. */
    public static final Map<String, String> PROPERTIES = Map.of(
            "group.streams.min.session.timeout.ms", "3000",
            "group.streams.session.timeout.ms", "3000",
            "group.streams.min.heartbeat.interval.ms", "400",
            "group.streams.heartbeat.interval.ms", "400",
            "group.streams.assignment.interval.ms", "300",
            "group.streams.initial.rebalance.delay.ms", "100",
            "group.streams.acceptable.recovery.lag", "0",
            "group.streams.task.offset.interval.ms", "400",
            "group.streams.num.standby.replicas", "1");

    private final Sources sources;
    private final Oracle oracle;
    private final List<StreamsMember> members;

    /**
     * The source topics of the two subtopologies, which are named after them. A task is thus known by its partition.
     *
     * @param stateful must keep its number of partitions, as its changelog does
     */
    public record Sources(String stateless, String stateful) {}

    /** {@code clients} makes the client with a name. */
    public StreamsWorkload(Function<String, SimClient> clients, int brokers, Sources sources, Oracle oracle) {
        this.sources = sources;
        this.oracle = oracle;
        SimClient first = clients.apply(GROUP + 1);
        Ownership ownership = new Ownership(first.world(), true);
        this.members = List.of(
                new StreamsMember(first, "one", brokers, sources, ownership),
                new StreamsMember(clients.apply(GROUP + 2), "one", brokers, sources, ownership),
                new StreamsMember(clients.apply(GROUP + 3), "two", brokers, sources, ownership));
    }

    @Override
    public void start() {
        members.forEach(StreamsMember::start);
    }

    @Override
    public void conclude() {
        members.forEach(StreamsMember::settle);
    }

    @Override
    public @Nullable String unfinished() {
        int epoch = members.get(0).epoch();
        boolean settled = epoch > 0
                && members.stream().allMatch(member -> member.epoch() == epoch && !member.warmsUp())
                && oracle.partitions(sources.stateless()).stream().allMatch(task -> isAssigned(task, 0))
                && oracle.partitions(sources.stateful()).stream().allMatch(task -> isAssigned(task, 1));
        return settled
                ? null
                : "the streams group has not settled: "
                        + members.stream().map(StreamsMember::describe).toList();
    }

    private boolean isAssigned(Partition task, int standbys) {
        List<StreamsMember> active =
                members.stream().filter(member -> member.runs(task)).toList();
        List<StreamsMember> standby =
                members.stream().filter(member -> member.standsBy(task)).toList();
        return active.size() == 1
                && standby.size() == standbys
                && standby.stream()
                        .noneMatch(member ->
                                member.processId().equals(active.get(0).processId()));
    }
}
