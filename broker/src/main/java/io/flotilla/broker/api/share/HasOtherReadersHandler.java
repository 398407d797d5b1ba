package io.flotilla.broker.api.share;

import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.HasOtherReadersRequest;
import io.flotilla.wire.message.HasOtherReadersResponse;
import io.flotilla.wire.message.ListReadersRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** HasOtherReaders (32065), for a redrive: finds the readers that its user cannot list. The answer names none. */
public final class HasOtherReadersHandler implements Handler<HasOtherReadersRequest, HasOtherReadersResponse> {
    private static final long TIMEOUT_MS = 5_000;

    private final GroupPositions positions;

    public HasOtherReadersHandler(GroupPositions positions) {
        this.positions = positions;
    }

    /** A redrive needs both rights anyway. */
    @Override
    public Access<HasOtherReadersRequest, HasOtherReadersResponse> access() {
        return Access.both(
                Access.resource(Operation.DESCRIBE_CONFIGS, ResourceType.GROUP, HasOtherReadersRequest::groupId),
                Access.resource(Operation.WRITE, ResourceType.TOPIC, HasOtherReadersRequest::topic));
    }

    @Override
    public CompletableFuture<HasOtherReadersResponse> handle(RequestContext context, HasOtherReadersRequest request) {
        TopicInfo topic = positions.view().image().topic(request.topic());
        if (topic == null) {
            return CompletableFuture.completedFuture(error(context, request, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ""));
        }
        List<ListReadersRequest.Partition> everywhere = IntStream.range(0, topic.partitions())
                .mapToObj(partition -> new ListReadersRequest.Partition(topic.id(), partition, Long.MAX_VALUE))
                .toList();
        return positions
                .ask(
                        ListReadersRequest.builder()
                                .partitions(everywhere)
                                .wantsUncommitted(true)
                                .build(),
                        TIMEOUT_MS)
                .thenApply(found -> {
                    boolean other = found.hasGroupless()
                            || found.readers().stream()
                                    .anyMatch(reader -> !reader.groupId().equals(request.groupId()));
                    return other || found.complete()
                            ? new HasOtherReadersResponse(ErrorCode.NONE.code(), other)
                            : error(context, request, ErrorCode.COORDINATOR_NOT_AVAILABLE, "");
                });
    }
}
