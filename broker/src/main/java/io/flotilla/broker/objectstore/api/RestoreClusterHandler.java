package io.flotilla.broker.objectstore.api;

import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.broker.objectstore.cluster.StateRestore;
import io.flotilla.broker.objectstore.restore.RemoteCalls;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.message.RestoreClusterRequest;
import io.flotilla.wire.message.RestoreClusterResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** RestoreCluster (32074): adds the users, ACLs, quotas and settings that another cluster has saved in the object store. */
public final class RestoreClusterHandler implements RestoreHandler<RestoreClusterRequest, RestoreClusterResponse> {
    private final RemoteCalls store;
    private final OffsetFolders offsets;
    private final MetadataLeader controller;
    private final MetadataCache metadata;
    private final boolean readsGroups;

    public RestoreClusterHandler(
            RemoteCalls store,
            OffsetFolders offsets,
            MetadataLeader controller,
            MetadataCache metadata,
            boolean readsGroups) {
        this.store = store;
        this.offsets = offsets;
        this.controller = controller;
        this.metadata = metadata;
        this.readsGroups = readsGroups;
    }

    @Override
    public List<Change> changes(RestoreClusterRequest request, RestoreClusterResponse response) {
        return request.beforeTopics() || request.afterTopics()
                ? List.of(Change.ofCluster("restore the state of cluster " + request.clusterId(), response.errorCode()))
                : List.of();
    }

    @Override
    public CompletableFuture<RestoreClusterResponse> handle(RequestContext context, RestoreClusterRequest request) {
        MetadataImage image = metadata.image();
        RestoreHandler.requireFormat(image);
        return store.run(objects -> new StateRestore(
                        new Backups(objects, request.supersededMs()).cluster(request.clusterId(), request.backupId()),
                        offsets.readAll(objects, request.clusterId(), request.supersededMs()),
                        image,
                        readsGroups))
                .thenCompose(restore -> restore.run(controller, request));
    }
}
