package io.flotilla.broker.api.quota;

import io.flotilla.broker.api.admin.MetadataLeaderHandler;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.controller.QuotaChanges;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterClientQuotasRequest;
import io.flotilla.wire.message.AlterClientQuotasResponse;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** AlterClientQuotas (KIP-546). The response has one entry for each of the request, in the same order. */
public final class AlterClientQuotasHandler
        extends MetadataLeaderHandler<AlterClientQuotasRequest, AlterClientQuotasResponse> {
    public AlterClientQuotasHandler(MetadataLeader leader) {
        super(leader, (controller, context, request) -> controller.alterClientQuotas(request, context.permissions()));
    }

    @Override
    public Access<AlterClientQuotasRequest, AlterClientQuotasResponse> access() {
        return Access.cluster(Operation.ALTER_CONFIGS);
    }

    @Override
    public List<Change> changes(AlterClientQuotasRequest request, AlterClientQuotasResponse response) {
        return IntStream.range(0, request.validateOnly() ? 0 : request.entries().size())
                .mapToObj(i -> change(
                        request.entries().get(i), response.entries().get(i).errorCode()))
                .toList();
    }

    private static Change change(AlterClientQuotasRequest.Entry entry, short errorCode) {
        String entity = entry.entity().stream()
                .map(part -> part.entityType() + "=" + Objects.requireNonNullElse(part.entityName(), "<default>"))
                .collect(Collectors.joining(" "));
        String detail = entry.ops().stream()
                .map(op -> op.remove() ? "remove " + op.key() : op.key() + "=" + op.value())
                .collect(Collectors.joining(", "));
        return new Change("QUOTA", entity, detail, errorCode);
    }

    @Override
    public AlterClientQuotasResponse error(
            RequestContext context, AlterClientQuotasRequest request, ErrorCode error, String message) {
        return new AlterClientQuotasResponse(
                0,
                request.entries().stream()
                        .map(entry -> QuotaChanges.result(entry, error.code(), message))
                        .toList());
    }
}
