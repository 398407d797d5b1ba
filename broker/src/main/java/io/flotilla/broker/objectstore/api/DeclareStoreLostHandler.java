package io.flotilla.broker.objectstore.api;

import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.objectstore.restore.RemoteCalls;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.log.remote.store.ClusterStore;
import io.flotilla.wire.message.DeclareStoreLostRequest;
import io.flotilla.wire.message.DeclareStoreLostResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** DeclareStoreLost (32143): claims a store that has none of the cluster's objects. */
public record DeclareStoreLostHandler(RemoteCalls store, MetadataCache metadata)
        implements RestoreHandler<DeclareStoreLostRequest, DeclareStoreLostResponse> {
    @Override
    public List<Change> changes(DeclareStoreLostRequest request, DeclareStoreLostResponse response) {
        return request.validateOnly()
                ? List.of()
                : List.of(Change.ofCluster("declare the object store lost", response.errorCode()));
    }

    @Override
    public CompletableFuture<DeclareStoreLostResponse> handle(RequestContext context, DeclareStoreLostRequest request) {
        String clusterId = metadata.image().clusterId();
        return store.run(objects -> {
            if (!(objects instanceof ClusterStore own) || own.hasObjectsOf(clusterId)) {
                return DeclareStoreLostResponse.builder().build();
            }
            if (!request.validateOnly()) {
                own.claim(clusterId);
            }
            return DeclareStoreLostResponse.builder().wasEmpty(true).build();
        });
    }
}
