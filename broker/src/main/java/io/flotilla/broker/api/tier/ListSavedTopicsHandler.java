package io.flotilla.broker.api.tier;

import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.tier.backup.Catalog;
import io.flotilla.broker.tier.restore.RemoteCalls;
import io.flotilla.broker.tier.restore.TopicRestore;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ListSavedTopicsRequest;
import io.flotilla.wire.message.ListSavedTopicsResponse;
import java.util.concurrent.CompletableFuture;

/** ListSavedTopics (32070): the topics that other clusters have saved in the object store. */
public final class ListSavedTopicsHandler implements Handler<ListSavedTopicsRequest, ListSavedTopicsResponse> {
    private final RemoteCalls store;
    private final MetadataCache metadata;

    public ListSavedTopicsHandler(RemoteCalls store, MetadataCache metadata) {
        this.store = store;
        this.metadata = metadata;
    }

    @Override
    public ApiKey api() {
        return ApiKey.LIST_SAVED_TOPICS;
    }

    @Override
    public boolean advertised() {
        return false;
    }

    @Override
    public boolean forCommands() {
        return true;
    }

    @Override
    public Access<ListSavedTopicsRequest, ListSavedTopicsResponse> access() {
        return Access.cluster(Operation.ALTER);
    }

    @Override
    public CompletableFuture<ListSavedTopicsResponse> handle(RequestContext context, ListSavedTopicsRequest request) {
        return store.run(objects -> Catalog.read(objects, request.cursor())).thenApply(this::respond);
    }

    private ListSavedTopicsResponse respond(Catalog page) {
        return ListSavedTopicsResponse.builder()
                .cursor(page.cursor())
                .problems(page.problems())
                .topics(page.topics().stream()
                        .filter(entry -> !TopicRestore.isOwn(metadata.image(), entry.clusterId(), entry.topicId()))
                        .map(entry -> new ListSavedTopicsResponse.Topic(
                                entry.clusterId(),
                                entry.topicId(),
                                entry.topic().name(),
                                entry.topic().savedMs()))
                        .toList())
                .build();
    }

    @Override
    public ListSavedTopicsResponse error(
            RequestContext context, ListSavedTopicsRequest request, ErrorCode error, String message) {
        return ListSavedTopicsResponse.builder()
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }
}
