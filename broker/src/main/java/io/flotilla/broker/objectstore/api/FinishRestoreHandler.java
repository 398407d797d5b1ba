package io.flotilla.broker.objectstore.api;

import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.objectstore.cluster.RestoreCheck;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.message.FinishRestoreRequest;
import io.flotilla.wire.message.FinishRestoreResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** FinishRestore (32142): records the end of a restore, so that repeating it undoes no deletion. */
public record FinishRestoreHandler(MetadataLeader controller)
        implements RestoreHandler<FinishRestoreRequest, FinishRestoreResponse> {
    @Override
    public List<Change> changes(FinishRestoreRequest request, FinishRestoreResponse response) {
        return List.of(
                Change.ofCluster("finish the restore from cluster " + request.clusterId(), response.errorCode()));
    }

    @Override
    public CompletableFuture<FinishRestoreResponse> handle(RequestContext context, FinishRestoreRequest request) {
        String name = RestoreCheck.name(request.clusterId(), request.backupId(), request.wholeCluster());
        return controller
                .run(machine -> machine.backups().finishRestore(name))
                .thenApply(done -> FinishRestoreResponse.builder().build());
    }
}
