package io.flotilla.broker.internaltopic;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.coordinator.BatchTooLargeException;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.HeapUse;
import io.flotilla.broker.coordinator.HeapWait;
import io.flotilla.broker.coordinator.LoadingException;
import io.flotilla.broker.coordinator.MachineHost;
import io.flotilla.broker.coordinator.NotLeaderException;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.broker.coordinator.StateMachine;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.coordinator.TransactionalWrite;
import io.flotilla.broker.coordinator.VerificationGuard;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.InternalTopic;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.metadata.leaders.Liveness;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.TransactionMarker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * This broker's coordinators of one kind: a state machine for each local replica of an internal topic, active where the replica leads.
 * Thread-safe.
 *
 * <p>Futures fail with {@link CoordinatorException}: NOT_COORDINATOR if another broker coordinates the key, COORDINATOR_LOAD_IN_PROGRESS
 * and COORDINATOR_NOT_AVAILABLE if the caller should retry, MESSAGE_TOO_LARGE if the records do not fit a batch.
 */
public abstract class Coordinators<S extends CoordinatorMachine> {
    /** Reads of a whole partition share one turn. */
    private static final String NO_KEY = "";

    private final String topicName;
    private final Clock clock;
    private final MetadataCache metadata;
    private final LeaderTable leaders;
    private final Liveness liveness;
    private final Runnable createTopic;
    private final StateCopies copies;
    /** By partition number. */
    private final Map<Integer, Slot<S>> slots = new ConcurrentSkipListMap<>();

    /** Belongs to the metadata loop. */
    private MetadataImage previous = MetadataImage.EMPTY;

    private record Slot<S extends StateMachine>(PartitionId partition, MachineHost<S> host) {}

    /** Creates the coordinators; {@code createTopic} requests the topic's creation, is called often and must not block. */
    protected Coordinators(
            String topicName,
            Clock clock,
            MetadataCache metadata,
            LeaderTable leaders,
            Liveness liveness,
            Runnable createTopic) {
        this.topicName = topicName;
        this.clock = clock;
        this.metadata = metadata;
        this.leaders = leaders;
        this.liveness = liveness;
        this.createTopic = createTopic;
        this.copies = new StateCopies(MemoryPlan.jvmHeapBytes(), clock::nanoTime);
    }

    /**
     * Describes the compacted topic of a kind of coordinator, from the broker properties that shape it. Its creation waits for enough
     * brokers only if the operator has set the replication factor.
     *
     * @param alwaysSynced whether to turn write caching off, whatever the default for topics is
     */
    protected static InternalTopic stateTopic(
            String name,
            BrokerConfig config,
            Property<Integer> partitions,
            Property<Integer> replicationFactor,
            Property<Integer> segmentBytes,
            boolean alwaysSynced) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("cleanup.policy", "compact");
        settings.put("segment.bytes", String.valueOf(config.get(segmentBytes)));
        if (alwaysSynced) {
            settings.put("write.caching", "false");
        }
        return new InternalTopic(
                name,
                config.get(partitions),
                config.get(replicationFactor),
                config.explicit(replicationFactor) != null,
                settings);
    }

    /** Creates the empty machine for one leadership of a partition; see {@link io.flotilla.broker.coordinator.MachineFactory}. */
    protected abstract S newMachine(int partition, int term, Timers timers, IntSupplier maxBatchBytes);

    /** Starts passing metadata images to the machines. Call once. */
    public final void start() {
        metadata.subscribe(this::imageChanged);
    }

    /** Returns the listener for a replica of the topic that this broker opens. A closed replica does not lead, so needs no cleanup. */
    public final ReplicaListener replicaOpened(PartitionId partition) {
        MachineHost<S> host = new MachineHost<>(
                topicName + "-" + partition.partition(),
                (term, timers, maxBatchBytes) -> newMachine(partition.partition(), term, timers, maxBatchBytes),
                clock);
        slots.put(partition.partition(), new Slot<>(partition, host));
        return host;
    }

    /** Runs a command on the key's machine. */
    public final <R> CompletableFuture<R> submit(String key, Function<S, Outcome<R>> command) {
        return withHost(key, host -> host.submit(key, command));
    }

    /** Runs a command whose answer is never stale, even if it writes nothing; see {@link MachineHost#submitConfirmed}. */
    public final <R> CompletableFuture<R> submitConfirmed(String key, Function<S, Outcome<R>> command) {
        return withHost(key, host -> host.submitConfirmed(key, command));
    }

    /** The same on the machine of a partition. Unlike a read, the command runs at once, and the confirmation follows. */
    public final <R> CompletableFuture<R> submitConfirmed(PartitionId partition, Function<S, Outcome<R>> command) {
        return withHost(partition, host -> host.submitConfirmed(NO_KEY, command));
    }

    /** Runs a command whose records join a producer's transaction. Also fails with the partition's reason to refuse the producer. */
    public final <R> CompletableFuture<R> submit(
            String key, TransactionalWrite write, Function<S, Outcome<R>> command) {
        return withHost(key, host -> host.submit(key, write, command));
    }

    /** Returns the guard for a {@link TransactionalWrite} to the key's partition. */
    public final CompletableFuture<VerificationGuard> guard(String key, long producerId, short epoch, boolean v2) {
        return withHost(key, host -> host.guard(producerId, epoch, v2));
    }

    /** Ends a transaction in a partition of the topic. Also fails with the partition's reason to refuse the marker. */
    public final CompletableFuture<Void> appendMarker(
            PartitionId partition, TransactionMarker marker, int transactionVersion) {
        return withHost(partition, host -> host.submit(marker, transactionVersion));
    }

    /** Runs a read-only command. Its answer is never stale, even if another broker has taken over unnoticed. */
    public final <R> CompletableFuture<R> read(String key, Function<S, Outcome<R>> command) {
        return withHost(key, host -> host.read(key, command));
    }

    /** Runs a read-only command on the machine of a partition. */
    public final <R> CompletableFuture<R> read(PartitionId partition, Function<S, Outcome<R>> command) {
        return withHost(partition, host -> host.read(NO_KEY, command));
    }

    /**
     * Reads from every machine that is active here. Fails with COORDINATOR_LOAD_IN_PROGRESS while one is loading. Skips a partition that
     * waits for heap, like one without a leader: an operator must be able to list the loaded state to delete it.
     */
    public final <R> CompletableFuture<List<R>> readAll(Function<S, Outcome<R>> command) {
        long stateBytes = slots.values().stream()
                .mapToLong(slot -> slot.host().heapBytes())
                .sum();
        return copies.run(stateBytes, Runnable::run, () -> readActive(command));
    }

    /**
     * Asks for each item as {@link Futures#gatherInSlices} does, where an answer may copy all state of the item's key. Takes turns with
     * other such requests while the keys' partitions hold much state.
     */
    public final <A, R> CompletableFuture<List<R>> copyEach(
            Executor loop, List<A> items, Function<A, String> keyOf, Function<A, CompletableFuture<R>> ask) {
        TopicInfo topic = metadata.image().topic(topicName);
        long stateBytes = topic == null
                ? 0
                : items.stream()
                        .map(item -> slots.get(partitionOf(keyOf.apply(item), topic)))
                        .filter(Objects::nonNull)
                        .map(Slot::host)
                        .distinct()
                        .mapToLong(MachineHost::heapBytes)
                        .sum();
        return copies.run(stateBytes, loop, () -> Futures.gatherInSlices(loop, items, ask));
    }

    /** Like the longer form, for keys. All mentions of a key share one answer, so a request gets at most one copy of the state. */
    public final <R> CompletableFuture<List<R>> copyEach(
            Executor loop, List<String> keys, Function<String, CompletableFuture<R>> ask) {
        Map<String, CompletableFuture<R>> asked = new HashMap<>();
        return copyEach(loop, keys, key -> key, key -> asked.computeIfAbsent(key, ask));
    }

    private <R> CompletableFuture<List<R>> readActive(Function<S, Outcome<R>> command) {
        List<CompletableFuture<Optional<R>>> parts = new ArrayList<>();
        for (Slot<S> slot : slots.values()) {
            if (slot.host().heapWait() != null) {
                continue;
            }
            parts.add(slot.host()
                    .read(NO_KEY, command)
                    .thenApply(Optional::ofNullable)
                    .exceptionally(failure -> {
                        RuntimeException known = translate(slot.partition(), failure);
                        if (known instanceof CoordinatorException absent
                                && absent.error() == ErrorCode.NOT_COORDINATOR) {
                            return Optional.empty();
                        }
                        throw known;
                    }));
        }
        return Futures.all(parts)
                .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
    }

    /**
     * Returns the broker that coordinates a key.
     *
     * @throws CoordinatorException COORDINATOR_NOT_AVAILABLE if there is none at the moment
     */
    public BrokerInfo coordinator(String key) {
        PartitionId partition = partitionFor(key);
        LeaderTable.Leader leader = leaders.leader(partition);
        BrokerInfo broker = leader == null ? null : metadata.image().brokers().get(leader.brokerId());
        if (broker == null || !liveness.isAlive(broker.id())) {
            throw unavailable(topicName + "-" + partition.partition() + " has no leader at the moment");
        }
        return broker;
    }

    /**
     * Returns the partition that holds a key.
     *
     * @throws CoordinatorException COORDINATOR_NOT_AVAILABLE if the topic is missing, after requesting its creation
     */
    public final PartitionId partitionFor(String key) {
        TopicInfo topic = metadata.image().topic(topicName);
        if (topic == null) {
            createTopic();
            throw unavailable("the topic " + topicName + " is being created");
        }
        return new PartitionId(topic.id(), partitionOf(key, topic));
    }

    /** Returns the number of a key's partition. If the topic is missing, requests its creation and assumes so many partitions. */
    public final int partitionNumber(String key, int partitionsIfMissing) {
        TopicInfo topic = metadata.image().topic(topicName);
        if (topic == null) {
            createTopic();
        }
        return partitionOf(key, topic == null ? partitionsIfMissing : topic.partitions());
    }

    /** Returns the heap of each partition that has state here, in bytes. */
    public final Map<PartitionId, Long> heapBytes() {
        Map<PartitionId, Long> all = new LinkedHashMap<>();
        slots.values().forEach(slot -> all.put(slot.partition(), slot.host().heapBytes()));
        all.values().removeIf(bytes -> bytes == 0);
        return all;
    }

    /** Returns the name of the internal topic. */
    public final String topicName() {
        return topicName;
    }

    /** Returns what each coordinator that leads here needs, by the number of its partition. */
    public final Map<Integer, HeapUse> heapUses() {
        Map<Integer, HeapUse> all = new LinkedHashMap<>();
        slots.forEach((number, slot) -> slot.host().heapUse().ifPresent(use -> all.put(number, use)));
        return all;
    }

    /** Returns the coordinators that wait for heap, by the name of their partition. */
    public final Map<String, HeapWait> heapWaits() {
        Map<String, HeapWait> all = new LinkedHashMap<>();
        slots.forEach((number, slot) -> {
            HeapWait wait = slot.host().heapWait();
            if (wait != null) {
                all.put(topicName + "-" + number, wait);
            }
        });
        return all;
    }

    /** Makes the active machines drop their state if other pools fill the heap; see {@link MachineHost#watchHeap}. */
    public final void watchHeap() {
        slots.values().forEach(slot -> slot.host().watchHeap());
    }

    /** Makes the active machines apply a shorter expiry time at once. */
    public final void expireNow() {
        tellAll(CoordinatorMachine::expireNow);
    }

    private void tellAll(Consumer<S> event) {
        slots.values()
                .forEach(slot -> slot.host().execute(machine -> {
                    event.accept(machine);
                    return Outcome.read(null);
                }));
    }

    /** Requests the topic's creation, without waiting for it. */
    public final void createTopic() {
        createTopic.run();
    }

    /** Applies Kafka's rule, so that its tools find the records: the key's hash without its sign. */
    public static int partitionOf(String key, TopicInfo topic) {
        return partitionOf(key, topic.partitions());
    }

    private static int partitionOf(String key, int partitions) {
        int hash = key.hashCode();
        return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % partitions;
    }

    private <R> CompletableFuture<R> withHost(String key, Function<MachineHost<S>, CompletableFuture<R>> call) {
        TopicInfo topic = metadata.image().topic(topicName);
        if (topic == null) {
            return CompletableFuture.failedFuture(unavailable("the topic " + topicName + " does not exist yet"));
        }
        return withHost(new PartitionId(topic.id(), partitionOf(key, topic)), call);
    }

    private <R> CompletableFuture<R> withHost(
            PartitionId partition, Function<MachineHost<S>, CompletableFuture<R>> call) {
        Slot<S> slot = slots.get(partition.partition());
        if (slot == null || !slot.partition().equals(partition)) {
            return CompletableFuture.failedFuture(notHere(partition));
        }
        return call.apply(slot.host()).exceptionally(failure -> {
            throw translate(partition, failure);
        });
    }

    private RuntimeException translate(PartitionId partition, Throwable failure) {
        Throwable cause = Futures.cause(failure);
        if (cause instanceof NotLeaderException) {
            return notHere(partition);
        }
        if (cause instanceof LoadingException) {
            return new CoordinatorException(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, String.valueOf(cause.getMessage()));
        }
        if (cause instanceof BatchTooLargeException) {
            return new CoordinatorException(ErrorCode.MESSAGE_TOO_LARGE, String.valueOf(cause.getMessage()));
        }
        return cause instanceof RuntimeException known ? known : new CompletionException(cause);
    }

    private CoordinatorException notHere(PartitionId partition) {
        return new CoordinatorException(
                ErrorCode.NOT_COORDINATOR, "this broker does not lead " + topicName + "-" + partition.partition());
    }

    private static CoordinatorException unavailable(String reason) {
        return new CoordinatorException(ErrorCode.COORDINATOR_NOT_AVAILABLE, reason);
    }

    private void imageChanged(MetadataImage image) {
        MetadataImage before = previous;
        previous = image;
        if (slots.isEmpty()) {
            return;
        }
        Map<String, UUID> deleted = new LinkedHashMap<>();
        boolean recovered = false;
        for (UUID id : image.topicsChangedSince(before)) {
            TopicInfo old = before.topic(id);
            TopicInfo now = image.topic(id);
            if (old != null && now == null) {
                deleted.put(old.name(), id);
            } else if (old != null && now != null) {
                recovered |= now.wasRecoveredSince(old);
            }
        }
        if (recovered) {
            tellAll(CoordinatorMachine::partitionsRecovered);
        }
        if (!deleted.isEmpty()) {
            slots.values().forEach(slot -> slot.host().execute(machine -> machine.topicsDeleted(deleted)));
        }
    }
}
