package io.flotilla.broker.sharestate;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.ShareCoordinatorProperties;
import io.flotilla.broker.coordinator.StateMemory;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.internaltopic.Coordinators;
import io.flotilla.broker.internaltopic.Recoveries;
import io.flotilla.broker.metadata.InternalTopic;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.metadata.leaders.Liveness;
import io.flotilla.wire.message.ReadShareStateRequest;
import io.flotilla.wire.message.ReadShareStateResponse;
import io.flotilla.wire.message.ShareOffsetsRequest;
import io.flotilla.wire.message.ShareOffsetsResponse;
import io.flotilla.wire.message.WriteShareStateRequest;
import io.flotilla.wire.message.WriteShareStateResponse;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/**
 * The share coordinators of this broker, on the partitions of {@code __share_group_state}. Thread-safe.
 *
 * <p>The group id alone selects the partition, so one coordinator knows all of a group's state. Listing or deleting it takes one request,
 * and the group coordinator need not track which share partitions exist.
 */
public final class ShareCoordinators extends Coordinators<ShareStateMachine> {
    /** The topic that holds the state of share partitions. */
    public static final String TOPIC = TopicNames.SHARE_GROUP_STATE;

    private final StateMemory heap;
    private final Recoveries recoveries;
    private final Clock clock;
    private final MetadataCache metadata;

    /** Creates the coordinators; {@code createTopic} requests the topic's creation, is called often and must not block. */
    public ShareCoordinators(
            StateMemory heap,
            Recoveries recoveries,
            Clock clock,
            MetadataCache metadata,
            LeaderTable leaders,
            Liveness liveness,
            Runnable createTopic) {
        super(TOPIC, clock, metadata, leaders, liveness, createTopic);
        this.heap = heap;
        this.recoveries = recoveries;
        this.clock = clock;
        this.metadata = metadata;
    }

    /** Describes {@link #TOPIC} as the broker's configuration asks for it. Acknowledgements are synced whatever the default for topics is. */
    public static InternalTopic topic(BrokerConfig config) {
        return stateTopic(
                TOPIC,
                config,
                ShareCoordinatorProperties.PARTITIONS,
                ShareCoordinatorProperties.REPLICATION_FACTOR,
                ShareCoordinatorProperties.SEGMENT_BYTES,
                /* alwaysSynced= */ true);
    }

    @Override
    protected ShareStateMachine newMachine(int partition, int term, Timers timers, IntSupplier maxBatchBytes) {
        return new ShareStateMachine(
                clock, timers, heap, recoveries, topic -> metadata.image().isDeleted(topic), this::partitionCount);
    }

    private int partitionCount(UUID topicId) {
        TopicInfo topic = metadata.image().topic(topicId);
        return topic == null ? 0 : topic.partitions();
    }

    public CompletableFuture<ReadShareStateResponse> read(ReadShareStateRequest request) {
        return submit(request.groupId(), machine -> machine.read(request));
    }

    public CompletableFuture<WriteShareStateResponse> write(WriteShareStateRequest request) {
        return submit(request.groupId(), machine -> machine.write(request));
    }

    public CompletableFuture<ShareOffsetsResponse> offsets(ShareOffsetsRequest request) {
        return submit(request.groupId(), machine -> machine.offsets(request));
    }
}
