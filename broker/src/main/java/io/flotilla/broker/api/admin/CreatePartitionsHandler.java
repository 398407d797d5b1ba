package io.flotilla.broker.api.admin;

import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.quota.Quotas;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreatePartitionsResponse;
import io.flotilla.wire.message.CreatePartitionsResponse.Topic;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** CreatePartitions (KIP-195). All versions mean the same. */
public final class CreatePartitionsHandler
        extends MetadataLeaderHandler<CreatePartitionsRequest, CreatePartitionsResponse> {
    private static final short FIRST_VERSION_WITH_QUOTA_ERROR = 3;

    private final NewLeaders newLeaders;

    public CreatePartitionsHandler(MetadataLeader leader, NewLeaders newLeaders, Quotas quotas) {
        super(
                leader,
                (controller, context, request) -> controller.createPartitions(
                        request, mutationQuota(quotas, context, FIRST_VERSION_WITH_QUOTA_ERROR)));
        this.newLeaders = newLeaders;
    }

    @Override
    public CompletableFuture<CreatePartitionsResponse> handle(RequestContext context, CreatePartitionsRequest request) {
        return super.handle(context, request).thenCompose(response -> {
            List<String> created =
                    NewLeaders.created(request.validateOnly(), response.results(), Topic::name, Topic::errorCode);
            return newLeaders.await(context.loop(), created, request.timeoutMs(), response);
        });
    }

    @Override
    public Access<CreatePartitionsRequest, CreatePartitionsResponse> access() {
        return Access.each(
                CreatePartitionsRequest::topics,
                Access.right(Operation.ALTER, ResourceType.TOPIC, CreatePartitionsRequest.Topic::name),
                (request, part) -> new CreatePartitionsRequest(part, request.timeoutMs(), request.validateOnly()),
                (a, b) -> new CreatePartitionsResponse(
                        Math.max(a.throttleTimeMs(), b.throttleTimeMs()), Access.concat(a.results(), b.results())));
    }

    @Override
    public List<Change> changes(CreatePartitionsRequest request, CreatePartitionsResponse response) {
        if (request.validateOnly()) {
            return List.of();
        }
        Map<String, Integer> counts = new TreeMap<>();
        request.topics().forEach(topic -> counts.put(topic.name(), topic.count()));
        return response.results().stream()
                .map(topic -> Change.ofTopic(topic.name(), "partitions " + counts.get(topic.name()), topic.errorCode()))
                .toList();
    }

    @Override
    public CreatePartitionsResponse error(
            RequestContext context, CreatePartitionsRequest request, ErrorCode error, String message) {
        return CreatePartitionsResponse.builder()
                .results(request.topics().stream()
                        .map(topic -> Topic.builder()
                                .name(topic.name())
                                .errorCode(error.code())
                                .errorMessage(message)
                                .build())
                        .toList())
                .build();
    }
}
