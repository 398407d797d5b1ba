package io.flotilla.broker.monitor;

import io.flotilla.broker.coordinator.Holder;
import io.flotilla.broker.coordinator.StateMemory;
import io.flotilla.broker.memory.DirectMemory;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.memory.Pool.Area;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.wire.message.DescribeMemoryResponse.Problem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the memory pools of this broker that refuse, or would after another broker stopped, and reports when direct memory ran out.
 * Thread-safe, except for {@link #logChanges}.
 */
public final class MemoryHealth {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryHealth.class);
    private static final double FILLING_SHARE = 0.8;
    private static final int NAMED_HOLDERS = 3;

    /** One kind of stored state: its name in a sentence, its coordinators' topic, and what to do when there is too much. */
    public record State(String name, String topic, StateMemory memory, String remedy) {}

    private final int nodeId;
    private final ClusterView view;
    private final MemoryPlan plan;
    private final List<State> states;

    /** Whether each pool that had a problem at the last {@link #logChanges} was refusing. */
    private Map<String, Boolean> logged = Map.of();

    public MemoryHealth(int nodeId, ClusterView view, MemoryPlan plan, List<State> states) {
        this.nodeId = nodeId;
        this.view = view;
        this.plan = plan;
        this.states = states;
    }

    /** Returns at most one problem for each pool. It names only the transactional ids that the reader may describe. */
    public List<Problem> problems(Predicate<String> mayDescribeId) {
        List<Problem> problems = new ArrayList<>(stateProblems(mayDescribeId));
        for (MemoryPool pool : plan.pools()) {
            if (pool.isRefusing()
                    && states.stream().noneMatch(state -> state.memory().pool().equals(pool))) {
                String message = "Memory pool %s of broker %s was full in the last minute; its limit is %s"
                        .formatted(pool.name(), nodeId, size(pool.limitBytes()));
                problems.add(new Problem(pool.name(), true, false, message, pool.remedy(), List.of()));
            }
        }
        if (plan.direct().hasRunOut()) {
            problems.add(outOfDirectMemory());
        }
        return problems;
    }

    private Problem outOfDirectMemory() {
        String message =
                "Broker %s ran out of direct memory in the last %s minutes; it has %s, and its pools now hold %s"
                        .formatted(
                                nodeId,
                                DirectMemory.REPORTED_MINUTES,
                                size(plan.sizeBytes(Area.DIRECT)),
                                size(plan.usedBytes(Area.DIRECT)));
        return new Problem("direct", true, false, message, DirectMemory.REMEDY, List.of());
    }

    /** Logs new problems of stored state, also before any client is refused. The other pools log when they refuse. Call it on one loop. */
    public void logChanges() {
        Map<String, Boolean> current = new HashMap<>();
        for (Problem problem : stateProblems(id -> true)) {
            current.put(problem.pool(), problem.refusing());
            if (!Boolean.valueOf(problem.refusing()).equals(logged.get(problem.pool()))) {
                LOG.warn("{}. {}", problem.message(), problem.remedy());
            }
        }
        logged = current;
    }

    /** Estimates by how many bytes stored state would exceed its limit after this broker took over from another. */
    public long takeoverShortfallBytes() {
        return states.stream().mapToLong(this::shortfallBytes).max().orElse(0);
    }

    private List<Problem> stateProblems(Predicate<String> mayDescribeId) {
        return states.stream()
                .flatMap(state -> problem(state, mayDescribeId).stream())
                .toList();
    }

    private Optional<Problem> problem(State state, Predicate<String> mayDescribeId) {
        StateMemory memory = state.memory();
        boolean full = memory.isFull();
        long shortfall = shortfallBytes(state);
        String verdict;
        if (full) {
            verdict = "refuses new";
        } else if (shortfall > 0) {
            verdict = "lacks about " + size(shortfall) + " to take over a stopped broker's";
        } else if (memory.usedBytes() > FILLING_SHARE * memory.limitBytes()) {
            verdict = "will soon refuse new";
        } else {
            return Optional.empty();
        }
        // The right to describe the cluster lists all groups, but no transactional id.
        Predicate<String> visible = memory.pool().id() == Pool.GROUPS ? id -> true : mayDescribeId;
        String largest = memory.largest(NAMED_HOLDERS).stream()
                .map(usage -> shown(usage.holder(), visible) + " (" + size(usage.bytes()) + ")")
                .collect(Collectors.joining(", "));
        String message = "Broker %s %s %s: it holds %s, and its limit is %s%s"
                .formatted(
                        nodeId,
                        verdict,
                        state.name(),
                        size(memory.usedBytes()),
                        size(memory.limitBytes()),
                        largest.isEmpty() ? "" : ". Largest: " + largest);
        return Optional.of(new Problem(memory.pool().name(), full, true, message, state.remedy(), List.of()));
    }

    private static Holder shown(Holder holder, Predicate<String> visible) {
        return visible.test(holder.pattern()) ? holder : new Holder(holder.principal(), "*");
    }

    /** All kinds grow in the same takeover, so what the others would borrow lowers this one's limit. */
    private long shortfallBytes(State state) {
        long inherited = inheritedBytes(state);
        if (inherited == 0) {
            return 0;
        }
        long borrowedByOthers = states.stream()
                .filter(other -> !other.equals(state))
                .mapToLong(this::borrowedInTakeover)
                .sum();
        StateMemory memory = state.memory();
        long limit = Math.max(memory.pool().guaranteedBytes(), memory.limitBytes() - borrowedByOthers);
        return Math.max(0, memory.usedBytes() + inherited - limit);
    }

    private long borrowedInTakeover(State state) {
        MemoryPool pool = state.memory().pool();
        return Math.max(0, inheritedBytes(state) - Math.max(0, pool.guaranteedBytes() - pool.usedBytes()));
    }

    /** Assumes that this broker wins every election that it can. Ids are hashed, so others' partitions are about as large as its own. */
    private long inheritedBytes(State state) {
        TopicInfo topic = view.image().topic(state.topic());
        if (topic == null) {
            return 0;
        }
        Map<Integer, Integer> partitionsByLeader = new HashMap<>();
        for (int number = 0; number < topic.partitions(); number++) {
            ClusterView.PartitionView partition = view.partition(topic, number);
            if (partition.hasLeader() && partition.replicas().contains(nodeId)) {
                partitionsByLeader.merge(partition.leader(), 1, Integer::sum);
            }
        }
        Integer own = partitionsByLeader.remove(nodeId);
        int inherited = partitionsByLeader.values().stream().reduce(0, Math::max);
        return own == null ? 0 : state.memory().usedBytes() * inherited / own;
    }

    private static String size(long bytes) {
        return bytes < 1 << 20
                ? String.format(Locale.ROOT, "%.1f KiB", bytes / 1024.0)
                : String.format(Locale.ROOT, "%.1f MiB", bytes / 1024.0 / 1024);
    }
}
