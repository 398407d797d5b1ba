package io.flotilla.broker.group;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.GroupProperties;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.StateMemory;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.group.classic.GroupSettings;
import io.flotilla.broker.internaltopic.Coordinators;
import io.flotilla.broker.metadata.InternalTopic;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.metadata.leaders.Liveness;
import io.flotilla.broker.metrics.SeriesSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntSupplier;

/** The group coordinators of this broker, on the partitions of {@code __consumer_offsets}; keys are group ids. Thread-safe. */
public final class GroupCoordinators extends Coordinators<GroupMachine> {
    /** The topic that holds groups and their offsets. */
    public static final String TOPIC = TopicNames.CONSUMER_OFFSETS;

    /** The estimate for a member covers a request of this size. */
    private static final int ORDINARY_REQUEST_BYTES = 1_000;

    private final GroupSettings settings;
    private final StateMemory heap;
    private final GroupPlugins plugins;
    private final Clock clock;
    private final RandomSource random;
    private final RebalanceSeries rebalances = new RebalanceSeries();

    /** @param createTopic asks for {@code __consumer_offsets} to be created; called often, must return at once */
    public GroupCoordinators(
            GroupSettings settings,
            StateMemory heap,
            GroupPlugins plugins,
            Clock clock,
            RandomSource random,
            MetadataCache metadata,
            LeaderTable leaders,
            Liveness liveness,
            Runnable createTopic) {
        super(TOPIC, clock, metadata, leaders, liveness, createTopic);
        this.settings = settings;
        this.heap = heap;
        this.plugins = plugins;
        this.clock = clock;
        this.random = random;
    }

    /** Describes {@link #TOPIC} as the broker's configuration asks for it. */
    public static InternalTopic topic(BrokerConfig config) {
        return stateTopic(
                TOPIC,
                config,
                GroupProperties.OFFSETS_PARTITIONS,
                GroupProperties.OFFSETS_REPLICATION_FACTOR,
                GroupProperties.OFFSETS_SEGMENT_BYTES,
                /* alwaysSynced= */ false);
    }

    /**
     * Like {@link #submit}, for a request that may wait for a whole rebalance. Fails with COORDINATOR_NOT_AVAILABLE if the heap has no room
     * for it.
     *
     * @param requestBytes the heap that the request takes beside what the group stores of it
     */
    public <R> CompletableFuture<R> submitWaiting(
            String groupId, long requestBytes, Function<GroupMachine, Outcome<R>> command) {
        long bytes = requestBytes - ORDINARY_REQUEST_BYTES;
        if (bytes <= 0) {
            return submit(groupId, command);
        }
        return heap.holdRequest(bytes, () -> submit(groupId, command));
    }

    /** Returns how much heap one response may take with copies of groups' state. */
    public long copyableBytes() {
        return heap.copyableBytes();
    }

    /** Returns the counters of rebalances. */
    public SeriesSource rebalanceSeries() {
        return rebalances;
    }

    @Override
    protected GroupMachine newMachine(int partition, int term, Timers timers, IntSupplier maxBatchBytes) {
        GroupMachine machine = new GroupMachine(settings, clock, random, timers, maxBatchBytes, heap, plugins);
        rebalances.follow(partition, machine.history());
        return machine;
    }
}
