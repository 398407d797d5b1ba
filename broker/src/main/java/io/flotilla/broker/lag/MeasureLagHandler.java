package io.flotilla.broker.lag;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.share.SharePartitions;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.wire.message.MeasureLagRequest;
import io.flotilla.wire.message.MeasureLagResponse;
import io.flotilla.wire.message.MeasureLagResponse.Lag;
import io.flotilla.wire.message.MeasureLagResponse.Queue;
import io.flotilla.wire.record.RecordBatch;
import java.util.concurrent.CompletableFuture;

/** MeasureLag, between brokers: how far offsets are behind the ends of partitions that this broker leads. */
public final class MeasureLagHandler implements Handler<MeasureLagRequest, MeasureLagResponse> {
    private static final Lag UNKNOWN = Lag.builder().build();

    private final Replicas replicas;
    private final SharePartitions shares;

    public MeasureLagHandler(Replicas replicas, SharePartitions shares) {
        this.replicas = replicas;
        this.shares = shares;
    }

    @Override
    public CompletableFuture<MeasureLagResponse> handle(RequestContext context, MeasureLagRequest request) {
        return Futures.gather(request.positions(), this::measure)
                .thenApply(lags -> MeasureLagResponse.builder().lags(lags).build());
    }

    private CompletableFuture<Lag> measure(MeasureLagRequest.Position position) {
        ReplicaView replica = replicas.get(new PartitionId(position.topicId(), position.partition()));
        if (replica == null || !replica.isLeading()) {
            return CompletableFuture.completedFuture(UNKNOWN);
        }
        long records = Math.max(0, replica.highWatermark() - position.offset());
        CompletableFuture<Long> timestamp = records == 0 || !position.wantsTimestamp()
                ? CompletableFuture.completedFuture(RecordBatch.NO_TIMESTAMP)
                : replica.ask(() -> firstTimestamp(replica, position.offset()));
        CompletableFuture<Queue> queue = position.shareGroup().isEmpty()
                ? CompletableFuture.completedFuture(UNKNOWN.queue())
                : replica.ask(() -> shares.count(replica, position.shareGroup(), position.offset()));
        return timestamp
                .thenCombine(queue, (first, counts) -> new Lag(records, first, counts))
                .exceptionally(failure -> UNKNOWN);
    }

    private static CompletableFuture<Long> firstTimestamp(ReplicaView replica, long offset) {
        long start = Math.max(offset, replica.logStartOffset());
        if (start < replica.offsets().localStartOffset()) {
            // Too recent by at most one object's time span, but a scrape neither pays nor waits for the store.
            return CompletableFuture.completedFuture(replica.stored()
                    .manifest()
                    .find(start)
                    .map(RemoteObject::maxTimestamp)
                    .orElse(RecordBatch.NO_TIMESTAMP));
        }
        return FirstRecord.from(replica, start).thenApply(FirstRecord::timestamp);
    }

    @Override
    public Access<MeasureLagRequest, MeasureLagResponse> access() {
        return Access.cluster(Operation.CLUSTER_ACTION);
    }
}
