package io.flotilla.broker.objectstore.api;

import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.Catalog;
import io.flotilla.broker.objectstore.restore.RestoreRights;
import io.flotilla.broker.objectstore.restore.StoreJob;
import io.flotilla.broker.objectstore.restore.StoreJobs;
import io.flotilla.broker.objectstore.restore.TopicRescue;
import io.flotilla.broker.objectstore.restore.TopicRestore;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.message.ListSavedTopicsRequest;
import io.flotilla.wire.message.ListSavedTopicsResponse;
import io.flotilla.wire.message.SavedTopic;
import java.util.concurrent.CompletableFuture;

/** ListSavedTopics (32070): what other clusters have saved in the object store, and this cluster's deleted topics. */
public final class ListSavedTopicsHandler implements Handler<ListSavedTopicsRequest, ListSavedTopicsResponse> {
    private final StoreJobs jobs;
    private final MetadataCache metadata;

    public ListSavedTopicsHandler(StoreJobs jobs, MetadataCache metadata) {
        this.jobs = jobs;
        this.metadata = metadata;
    }

    @Override
    public Access<ListSavedTopicsRequest, ListSavedTopicsResponse> access() {
        return Access.checkedByHandler();
    }

    @Override
    public CompletableFuture<ListSavedTopicsResponse> handle(RequestContext context, ListSavedTopicsRequest request) {
        RestoreRights rights = new RestoreRights(context.permissions());
        if (!rights.isAdministrator()) {
            rights.requireAdministratorUnless(!request.name().isEmpty());
            rights.requireSource(request.name());
        }
        return jobs.answer(
                context.principal(),
                request,
                job -> list(job, request, !rights.isAdministrator()),
                (code, message, progress) -> ListSavedTopicsResponse.builder()
                        .errorCode(code)
                        .errorMessage(message)
                        .progress(progress)
                        .build());
    }

    private CompletableFuture<ListSavedTopicsResponse> list(
            StoreJob job, ListSavedTopicsRequest request, boolean limited) {
        return job.run(objects -> limited
                        ? Catalog.named(objects, metadata.image(), request.name(), request.cursor())
                        : Catalog.read(objects, request.cursor()))
                .thenApply(page -> respond(page, request).limited(limited).build());
    }

    private ListSavedTopicsResponse.Builder respond(Catalog page, ListSavedTopicsRequest request) {
        MetadataImage image = metadata.image();
        return ListSavedTopicsResponse.builder()
                .cursor(page.cursor())
                .problems(page.problems())
                .formatVersion(image.features().formatVersion())
                .clusters(page.clusters().stream()
                        .filter(cluster -> !cluster.backupId().equals(image.backupId()))
                        .toList())
                .topics(page.topics().stream()
                        .filter(entry -> request.forRescue()
                                ? TopicRescue.isOffered(image, entry.topicId())
                                : !entry.topic().stopped()
                                        && TopicRestore.isOffered(image, entry.clusterId(), entry.topicId()))
                        .map(entry ->
                                describe(entry, image.isKept(entry.topicId()) || image.topic(entry.topicId()) != null))
                        .filter(topic -> request.withDeleted() || (!topic.own() && topic.deletedMs() == 0))
                        .toList());
    }

    private static ListSavedTopicsResponse.Topic describe(Catalog.Entry entry, boolean own) {
        SavedTopic topic = entry.topic();
        return new ListSavedTopicsResponse.Topic(
                entry.clusterId(),
                entry.topicId(),
                topic.name(),
                topic.savedMs(),
                topic.backupId(),
                topic.deletedMs(),
                own);
    }
}
