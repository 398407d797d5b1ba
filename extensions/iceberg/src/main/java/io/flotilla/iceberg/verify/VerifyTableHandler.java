package io.flotilla.iceberg.verify;

import io.flotilla.broker.component.BrokerCore;
import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.env.FairWorkers;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.iceberg.catalog.CatalogClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.VerifyTableRequest;
import io.flotilla.wire.message.VerifyTableResponse;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** VerifyTable (32126). Users take turns on one thread, so that verification delays no export. */
public final class VerifyTableHandler implements Handler<VerifyTableRequest, VerifyTableResponse> {
    private static final int MAX_WAITING = 16;

    private final BrokerCore core;
    private final CatalogClient catalog;
    private final FairWorkers worker;

    public VerifyTableHandler(BrokerCore core, CatalogClient catalog) {
        this.core = core;
        this.catalog = catalog;
        this.worker = new FairWorkers(core.scheduler().pool("iceberg-verify", 1), 1, MAX_WAITING);
    }

    @Override
    public Access<VerifyTableRequest, VerifyTableResponse> access() {
        return Access.resource(Operation.READ, ResourceType.TOPIC, VerifyTableRequest::topic);
    }

    @Override
    public CompletableFuture<VerifyTableResponse> handle(RequestContext context, VerifyTableRequest request) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        CompletableFuture<VerifyTableResponse> answer = turn.thenApply(started -> verify(request));
        worker.execute(
                context.principal().toString(),
                () -> turn.complete(null),
                () -> turn.completeExceptionally(
                        new ApiException(ErrorCode.REQUEST_TIMED_OUT, "Too many verifications wait on this broker")));
        return answer.exceptionally(failure -> error(
                context,
                request,
                failure.getCause() instanceof ApiException known ? known.error() : ErrorCode.KAFKA_STORAGE_ERROR,
                core.tables().explain(failure)));
    }

    private VerifyTableResponse verify(VerifyTableRequest request) {
        TopicInfo topic = core.image().topic(request.topic());
        if (topic == null || !topic.hasPartition(request.partition())) {
            throw new ApiException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "The partition does not exist");
        }
        if (!IcebergTopic.of(topic.configs()).isOn()) {
            throw new ApiException(ErrorCode.INVALID_CONFIG, "The topic has iceberg.mode=off");
        }
        try {
            return new Verifier(core, catalog, topic, request).run();
        } catch (RuntimeException e) {
            catalog.noteFailure(e);
            throw e;
        }
    }

    @Override
    public VerifyTableResponse error(
            RequestContext context, VerifyTableRequest request, ErrorCode error, String message) {
        return VerifyTableResponse.builder()
                .errorCode(error.code())
                .errorMessage(Objects.requireNonNullElse(message, error.message()))
                .build();
    }
}
