package io.flotilla.broker.api.group;

import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CopyGroupOffsetsRequest;
import io.flotilla.wire.message.CopyGroupOffsetsResponse;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** CopyGroupOffsets (32083), between brokers: stores the offsets that a mirror link read at its source. */
@NullMarked
public final class CopyGroupOffsetsHandler implements Handler<CopyGroupOffsetsRequest, CopyGroupOffsetsResponse> {
    private final GroupCoordinators groups;

    public CopyGroupOffsetsHandler(GroupCoordinators groups) {
        this.groups = groups;
    }

    @Override
    public ApiKey api() {
        return ApiKey.COPY_GROUP_OFFSETS;
    }

    @Override
    public boolean advertised() {
        return false;
    }

    @Override
    public Access<CopyGroupOffsetsRequest, CopyGroupOffsetsResponse> access() {
        return Access.cluster(Operation.CLUSTER_ACTION);
    }

    @Override
    public CompletableFuture<CopyGroupOffsetsResponse> handle(RequestContext context, CopyGroupOffsetsRequest request) {
        List<CompletableFuture<Short>> errors = request.groups().stream()
                .map(group -> GroupCalls.part(
                        groups.submit(group.groupId(), machine -> machine.copyOffsets(request.round(), group)),
                        ErrorCode::code,
                        ErrorCode::code))
                .toList();
        return CompletableFuture.allOf(errors.toArray(CompletableFuture[]::new))
                .thenApply(all -> new CopyGroupOffsetsResponse(
                        ErrorCode.NONE.code(),
                        errors.stream().map(CompletableFuture::join).toList()));
    }

    @Override
    public CopyGroupOffsetsResponse error(
            RequestContext context, CopyGroupOffsetsRequest request, ErrorCode error, String message) {
        return new CopyGroupOffsetsResponse(
                error.code(), Collections.nCopies(request.groups().size(), error.code()));
    }
}
