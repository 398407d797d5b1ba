package io.flotilla.broker.objectstore.api;

import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.cluster.StateRestore;
import io.flotilla.broker.objectstore.restore.RecentOffsets;
import io.flotilla.broker.objectstore.restore.StoreJob;
import io.flotilla.broker.objectstore.restore.StoreJobs;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.message.RestoreClusterRequest;
import io.flotilla.wire.message.RestoreClusterResponse;
import io.flotilla.wire.message.SavedCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** RestoreCluster (32074): adds the users, ACLs, quotas and settings that another cluster has saved in the object store. */
public final class RestoreClusterHandler implements RestoreHandler<RestoreClusterRequest, RestoreClusterResponse> {
    private final StoreJobs jobs;
    private final RecentOffsets offsets;
    private final MetadataLeader controller;
    private final MetadataCache metadata;
    private final boolean readsGroups;

    public RestoreClusterHandler(
            StoreJobs jobs,
            RecentOffsets offsets,
            MetadataLeader controller,
            MetadataCache metadata,
            boolean readsGroups) {
        this.jobs = jobs;
        this.offsets = offsets;
        this.controller = controller;
        this.metadata = metadata;
        this.readsGroups = readsGroups;
    }

    @Override
    public List<Change> changes(RestoreClusterRequest request, RestoreClusterResponse response) {
        return (request.beforeTopics() || request.afterTopics())
                        && response.progress().isEmpty()
                ? List.of(Change.ofCluster("restore the state of cluster " + request.clusterId(), response.errorCode()))
                : List.of();
    }

    @Override
    public CompletableFuture<RestoreClusterResponse> handle(RequestContext context, RestoreClusterRequest request) {
        MetadataImage image = metadata.image();
        return jobs.answer(
                context.principal(),
                request,
                job -> restore(job, request, image),
                (code, message, progress) -> RestoreClusterResponse.builder()
                        .errorCode(code)
                        .errorMessage(message)
                        .progress(progress)
                        .build());
    }

    private CompletableFuture<RestoreClusterResponse> restore(
            StoreJob job, RestoreClusterRequest request, MetadataImage image) {
        if (!request.beforeTopics() && !request.afterTopics()) {
            offsets.forget();
        }
        CompletableFuture<UnaryOperator<SavedCluster>> atTime = request.cutMs() == 0
                ? CompletableFuture.completedFuture(UnaryOperator.identity())
                : offsets.chosenForOwnNames(job, image, request.clusterId(), request.backupId(), request.cutMs())
                        .thenApply(chosen -> chosen.requireNoMirrors()::withTopics);
        return atTime.thenCompose(topics -> offsets.read(job, request.clusterId(), request.supersededMs())
                        .thenCompose(folders -> job.run(objects -> new StateRestore(
                                topics.apply(new Backups(objects, request.supersededMs())
                                        .cluster(request.clusterId(), request.backupId())),
                                folders,
                                image,
                                readsGroups))))
                .thenCompose(restore -> restore.run(controller, request));
    }
}
