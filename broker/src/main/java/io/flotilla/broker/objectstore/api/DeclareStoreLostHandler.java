package io.flotilla.broker.objectstore.api;

import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.objectstore.cluster.StoreClaim;
import io.flotilla.broker.objectstore.restore.RemoteCalls;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.log.remote.store.ClusterStore;
import io.flotilla.wire.message.DeclareStoreLostRequest;
import io.flotilla.wire.message.DeclareStoreLostResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** DeclareStoreLost (32143): claims a store that is not the cluster's. Any broker looks, and only the metadata leader claims. */
public record DeclareStoreLostHandler(
        RemoteCalls store, MetadataCache metadata, MetadataLeader controller, RandomSource random)
        implements RestoreHandler<DeclareStoreLostRequest, DeclareStoreLostResponse> {
    @Override
    public List<Change> changes(DeclareStoreLostRequest request, DeclareStoreLostResponse response) {
        return request.validateOnly()
                ? List.of()
                : List.of(Change.ofCluster("declare the object store lost", response.errorCode()));
    }

    @Override
    public CompletableFuture<DeclareStoreLostResponse> handle(RequestContext context, DeclareStoreLostRequest request) {
        CompletableFuture<Boolean> wasAway = request.validateOnly()
                ? store.run(objects -> objects instanceof ClusterStore own && own.isAway())
                : controller
                        .run(machine -> Outcome.read(StoreClaim.after(metadata.image(), random)))
                        .thenCompose(this::claimIfAway);
        return wasAway.thenApply(
                away -> DeclareStoreLostResponse.builder().wasEmpty(away).build());
    }

    private CompletableFuture<Boolean> claimIfAway(StoreClaim claim) {
        return store.run(objects -> {
                    if (objects instanceof ClusterStore own && own.isAway()) {
                        own.mark(claim.mark());
                        return true;
                    }
                    return false;
                })
                .thenCompose(isMarked -> isMarked
                        ? claim.commit(controller).thenApply(committed -> true)
                        : CompletableFuture.completedFuture(false));
    }
}
