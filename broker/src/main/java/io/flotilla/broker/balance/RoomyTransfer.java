package io.flotilla.broker.balance;

import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.LeaderTransfer;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Moves leadership only to replicas that have room for records and no slow disk: any other would give it away again at once
 * ({@link DiskRelief}). Thread-safe.
 */
public final class RoomyTransfer implements LeaderTransfer {
    private final int nodeId;
    private final Replicas replicas;
    private final MetadataCache metadata;
    private final RoomQuery room;
    private final LeaderTransfer transfer;

    /** @param transfer moves it then */
    public RoomyTransfer(
            int nodeId, Replicas replicas, MetadataCache metadata, RoomQuery room, LeaderTransfer transfer) {
        this.nodeId = nodeId;
        this.replicas = replicas;
        this.metadata = metadata;
        this.room = room;
        this.transfer = transfer;
    }

    @Override
    public CompletableFuture<ErrorCode> transfer(PartitionId partition, int from, int to, String reason) {
        // A slow disk must not block maintenance or a decommission.
        boolean slowToo = metadata.image().balance().stateOf(from) != BrokerState.ACTIVE;
        return hasRoom(partition, to, slowToo)
                .thenCompose(has -> has
                        ? transfer.transfer(partition, from, to, reason)
                        : CompletableFuture.completedFuture(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE));
    }

    private CompletableFuture<Boolean> hasRoom(PartitionId partition, int broker, boolean slowToo) {
        if (broker == nodeId) {
            Replica replica = replicas.get(partition);
            return CompletableFuture.completedFuture(replica != null && room.isIn(replica.directory(), slowToo));
        }
        TopicInfo topic = metadata.image().topic(partition.topicId());
        if (topic == null) {
            return CompletableFuture.completedFuture(false);
        }
        return room.ask(
                        broker,
                        List.of(new DescribeLogDirsRequest.Topic(topic.name(), List.of(partition.partition()))),
                        slowToo)
                .thenApply(names -> names.contains(topic.name() + "-" + partition.partition()));
    }
}
