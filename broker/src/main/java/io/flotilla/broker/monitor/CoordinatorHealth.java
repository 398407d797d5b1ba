package io.flotilla.broker.monitor;

import io.flotilla.broker.coordinator.HeapWait;
import io.flotilla.broker.coordinator.StateMemory;
import io.flotilla.broker.internaltopic.Coordinators;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.message.DescribeMemoryResponse.Coordinator;
import io.flotilla.wire.message.DescribeMemoryResponse.Handover;
import io.flotilla.wire.message.DescribeMemoryResponse.Problem;
import io.flotilla.wire.message.DescribeMemoryResponse.StateTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Reports this broker's coordinators that wait for heap, and the heap that its stop would need on other brokers. Thread-safe. */
@NullMarked
public final class CoordinatorHealth {
    private static final int NAMED_HOLDERS = 3;

    /** One kind of coordinator, with its state's name in a sentence, and what an operator does to free that state. */
    public record Kind(String name, Coordinators<?> coordinators, StateMemory memory, String remedy) {}

    private final int nodeId;
    private final List<Kind> kinds;

    public CoordinatorHealth(int nodeId, List<Kind> kinds) {
        this.nodeId = nodeId;
        this.kinds = kinds;
    }

    /** Returns one problem for each kind that waits. It names only the transactional ids that the reader may describe. */
    public List<Problem> problems(Predicate<String> mayDescribeId) {
        return kinds.stream()
                .flatMap(kind -> problem(kind, mayDescribeId).stream())
                .toList();
    }

    /** Alerts the coordinators whose pool other pools have squeezed since they loaded. Call it every few seconds. */
    public void watchHeap() {
        kinds.stream()
                .filter(kind -> kind.memory().isOverdrawn())
                .forEach(kind -> kind.coordinators().watchHeap());
    }

    /** Returns how many more bytes of any kind this broker could load. */
    public long loadableBytes() {
        return Math.max(
                0,
                kinds.stream()
                        .mapToLong(kind -> kind.memory().loadableBytes())
                        .min()
                        .orElse(0));
    }

    /** Returns, for each kind, what this broker's coordinators need and how much more it could load. */
    public List<StateTopic> stateTopics() {
        return kinds.stream().map(CoordinatorHealth::stateTopic).toList();
    }

    private static StateTopic stateTopic(Kind kind) {
        List<Coordinator> led = new ArrayList<>();
        kind.coordinators()
                .heapUses()
                .forEach((partition, use) ->
                        led.add(new Coordinator(partition, use.bytes(), use.loaded(), use.waiting())));
        return new StateTopic(
                kind.coordinators().topicName(), Math.max(0, kind.memory().loadableBytes()), led);
    }

    /**
     * Estimates what each other broker would load if this one stopped.
     *
     * @param successors the brokers among which a partition's next leader is chosen
     */
    public List<Handover> handovers(Function<PartitionId, Set<Integer>> successors) {
        Map<Integer, Long> total = new TreeMap<>();
        for (Kind kind : kinds) {
            shares(kind.coordinators().heapBytes(), successors)
                    .forEach((broker, bytes) -> total.merge(broker, bytes, Long::sum));
        }
        return total.entrySet().stream()
                .map(entry -> new Handover(entry.getKey(), entry.getValue()))
                .toList();
    }

    /** Partitions spread evenly, but each moves whole. So every successor must also expect all of the largest. */
    static Map<Integer, Long> shares(
            Map<PartitionId, Long> partitions, Function<PartitionId, Set<Integer>> successors) {
        Map<Integer, Long> shares = new TreeMap<>();
        Map<Integer, Long> margins = new TreeMap<>();
        partitions.forEach((partition, bytes) -> {
            Set<Integer> brokers = successors.apply(partition);
            for (int broker : brokers) {
                long share = bytes / brokers.size();
                shares.merge(broker, share, Long::sum);
                margins.merge(broker, bytes - share, Math::max);
            }
        });
        margins.forEach((broker, margin) -> shares.merge(broker, margin, Long::sum));
        return shares;
    }

    private Optional<Problem> problem(Kind kind, Predicate<String> mayDescribeId) {
        Map<String, HeapWait> waits = kind.coordinators().heapWaits();
        if (waits.isEmpty()) {
            return Optional.empty();
        }
        // The right to describe the cluster lists all groups, but no transactional id.
        Predicate<String> visible = kind.memory().pool().id() == Pool.GROUPS ? id -> true : mayDescribeId;
        String names = names(waits.values(), visible);
        return Optional.of(Problem.builder()
                .pool(kind.memory().pool().name())
                .refusing(true)
                .stored(true)
                .message("Broker %s lacks the heap to load some %s, so they wait%s"
                        .formatted(nodeId, kind.name(), names.isEmpty() ? "" : ". Among them: " + names))
                .remedy("They load as soon as they fit. Start any stopped broker, or free the state that is loaded. "
                        + kind.remedy())
                .waiting(List.copyOf(waits.keySet()))
                .build());
    }

    private static String names(Collection<HeapWait> waits, Predicate<String> visible) {
        return waits.stream()
                .flatMap(wait -> wait.holders().stream())
                .map(holder -> holder.pattern())
                .filter(visible)
                .distinct()
                .limit(NAMED_HOLDERS)
                .collect(Collectors.joining(", "));
    }
}
