package io.flotilla.iceberg;

import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ExportTableRequest;
import io.flotilla.wire.message.ExportTableResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** ExportTable (32120), which is private to brokers. */
record ExportTableHandler(Function<ExportTableRequest, CompletableFuture<ExportTableResponse>> answer)
        implements Handler<ExportTableRequest, ExportTableResponse> {
    @Override
    public ApiKey api() {
        return ApiKey.EXPORT_TABLE;
    }

    @Override
    public Access<ExportTableRequest, ExportTableResponse> access() {
        return Access.cluster(Operation.CLUSTER_ACTION);
    }

    @Override
    public CompletableFuture<ExportTableResponse> handle(RequestContext context, ExportTableRequest request) {
        return answer.apply(request);
    }

    @Override
    public ExportTableResponse error(
            RequestContext context, ExportTableRequest request, ErrorCode error, String message) {
        return new ExportTableResponse(error.code(), message, false, List.of());
    }
}
