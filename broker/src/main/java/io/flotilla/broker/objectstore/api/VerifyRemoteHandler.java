package io.flotilla.broker.objectstore.api;

import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.restore.ObjectCheck;
import io.flotilla.broker.objectstore.restore.RemoteCalls;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.log.remote.Manifest;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.VerifyRemoteRequest;
import io.flotilla.wire.message.VerifyRemoteResponse;
import java.util.concurrent.CompletableFuture;

/** VerifyRemote (32072): reads and checks the next piece of a partition's objects. */
public final class VerifyRemoteHandler implements Handler<VerifyRemoteRequest, VerifyRemoteResponse> {
    private final RemoteCalls store;
    private final MetadataCache metadata;
    private final Replicas replicas;

    public VerifyRemoteHandler(RemoteCalls store, MetadataCache metadata, Replicas replicas) {
        this.store = store;
        this.metadata = metadata;
        this.replicas = replicas;
    }

    @Override
    public Access<VerifyRemoteRequest, VerifyRemoteResponse> access() {
        return Access.resource(Operation.READ, ResourceType.TOPIC, VerifyRemoteRequest::topic);
    }

    @Override
    public CompletableFuture<VerifyRemoteResponse> handle(RequestContext context, VerifyRemoteRequest request) {
        TopicInfo topic = metadata.image().topic(request.topic());
        if (topic == null || !topic.hasPartition(request.partition())) {
            throw new ApiException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "The partition does not exist");
        }
        ReplicaView replica = replicas.get(new PartitionId(topic.id(), request.partition()));
        if (replica == null || !replica.isLeading()) {
            throw new ApiException(ErrorCode.NOT_LEADER_OR_FOLLOWER, "This broker does not lead the partition");
        }
        return replica.ask(() -> verify(replica, request.offset()));
    }

    private CompletableFuture<VerifyRemoteResponse> verify(ReplicaView replica, long offset) {
        Manifest manifest = replica.stored().manifest();
        long start = Math.max(offset, replica.logStartOffset());
        return store.run(objects -> ObjectCheck.run(objects, manifest, start))
                .thenApply(check -> VerifyRemoteResponse.builder()
                        .nextOffset(check.nextOffset())
                        .endOffset(manifest.endOffset())
                        .bytes(check.bytes())
                        // Retention may have deleted the object meanwhile.
                        .problem(check.nextOffset() > replica.logStartOffset() ? check.problem() : null)
                        .build());
    }
}
