package io.flotilla.broker.monitor;

import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeMemoryRequest;
import io.flotilla.wire.message.DescribeMemoryResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** DescribeMemory (32095), for the health check: the memory pools of this broker that need attention. */
public final class DescribeMemoryHandler implements Handler<DescribeMemoryRequest, DescribeMemoryResponse> {
    private final MemoryHealth health;

    public DescribeMemoryHandler(MemoryHealth health) {
        this.health = health;
    }

    @Override
    public ApiKey api() {
        return ApiKey.DESCRIBE_MEMORY;
    }

    @Override
    public boolean forCommands() {
        return true;
    }

    @Override
    public Access<DescribeMemoryRequest, DescribeMemoryResponse> access() {
        return Access.cluster(Operation.DESCRIBE);
    }

    @Override
    public DescribeMemoryResponse error(
            RequestContext context, DescribeMemoryRequest request, ErrorCode error, String message) {
        return DescribeMemoryResponse.builder().errorCode(error.code()).build();
    }

    @Override
    public CompletableFuture<DescribeMemoryResponse> handle(RequestContext context, DescribeMemoryRequest request) {
        Predicate<String> mayDescribeId =
                id -> context.permissions().has(Operation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id);
        return CompletableFuture.completedFuture(DescribeMemoryResponse.builder()
                .problems(health.problems(mayDescribeId))
                .build());
    }
}
