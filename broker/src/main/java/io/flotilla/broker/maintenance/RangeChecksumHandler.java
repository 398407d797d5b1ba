package io.flotilla.broker.maintenance;

import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RangeChecksumRequest;
import io.flotilla.wire.message.RangeChecksumResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** RangeChecksum (32031), for brokers and Flotilla's own commands: reads a range of this replica, to compare it with others. */
public final class RangeChecksumHandler implements Handler<RangeChecksumRequest, RangeChecksumResponse> {
    private final Replicas replicas;
    private final Executor blocking;

    public RangeChecksumHandler(Replicas replicas, Executor blocking) {
        this.replicas = replicas;
        this.blocking = blocking;
    }

    @Override
    public CompletableFuture<RangeChecksumResponse> handle(RequestContext context, RangeChecksumRequest request) {
        Replica replica = replicas.get(new PartitionId(request.topicId(), request.partition()));
        if (replica == null || !replica.isServing()) {
            return CompletableFuture.completedFuture(
                    error(context, request, ErrorCode.NOT_LEADER_OR_FOLLOWER, "no replica is open here"));
        }
        return replica.ask(() -> RangeChecksums.of(replica, request, blocking));
    }

    @Override
    public Access<RangeChecksumRequest, RangeChecksumResponse> access() {
        return Access.cluster(Operation.CLUSTER_ACTION);
    }
}
