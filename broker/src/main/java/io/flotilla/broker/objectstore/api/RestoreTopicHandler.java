package io.flotilla.broker.objectstore.api;

import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicKind;
import io.flotilla.broker.model.Identifiers;
import io.flotilla.broker.objectstore.restore.RecentOffsets;
import io.flotilla.broker.objectstore.restore.RestoreRights;
import io.flotilla.broker.objectstore.restore.StoreJobs;
import io.flotilla.broker.objectstore.restore.TopicRestore;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.RestoreTopicResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** RestoreTopic (32071): creates a topic from another cluster's backup, or undoes its deletion. */
public final class RestoreTopicHandler implements Handler<RestoreTopicRequest, RestoreTopicResponse> {
    private final StoreJobs jobs;
    private final RecentOffsets offsets;
    private final MetadataLeader controller;
    private final MetadataCache metadata;
    private final Function<MetadataImage, ConfigLayers> layers;
    private final RandomSource random;

    public RestoreTopicHandler(
            StoreJobs jobs,
            RecentOffsets offsets,
            MetadataLeader controller,
            MetadataCache metadata,
            Function<MetadataImage, ConfigLayers> layers,
            RandomSource random) {
        this.jobs = jobs;
        this.offsets = offsets;
        this.controller = controller;
        this.metadata = metadata;
        this.layers = layers;
        this.random = random;
    }

    @Override
    public Access<RestoreTopicRequest, RestoreTopicResponse> access() {
        return Access.checkedByHandler();
    }

    @Override
    public List<Change> changes(RestoreTopicRequest request, RestoreTopicResponse response) {
        return request.dryRun() || !response.progress().isEmpty() || RestoreRights.isDenial(response.errorCode())
                ? List.of()
                : List.of(Change.ofTopic(
                        request.name(), "restore from cluster " + request.clusterId(), response.errorCode()));
    }

    @Override
    public CompletableFuture<RestoreTopicResponse> handle(RequestContext context, RestoreTopicRequest request) {
        MetadataImage image = metadata.image();
        RestoreRights rights = new RestoreRights(context.permissions());
        rights.requireDeletedHere(image, request.clusterId(), request.topicId());
        rights.requireSource(TopicKind.ownerOf(request.name()));
        rights.requireTarget(TopicKind.ownerOf(request.name()));
        return jobs.answer(
                context.principal(),
                request,
                job -> new TopicRestore(job, controller, image, rights, request)
                        .run(Identifiers.random(random.newGenerator()), layers.apply(image), offsets),
                (code, message, progress) -> RestoreTopicResponse.builder()
                        .errorCode(code)
                        .errorMessage(message)
                        .progress(progress)
                        .build());
    }
}
