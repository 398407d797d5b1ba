package io.flotilla.broker.api.group;

import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateResponse;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** StreamsGroupTopologyDescriptionUpdate (KIP-1331). */
@NullMarked
public final class StreamsTopologyDescriptionHandler
        implements Handler<
                StreamsGroupTopologyDescriptionUpdateRequest, StreamsGroupTopologyDescriptionUpdateResponse> {
    private final StreamsGroupCalls calls;

    public StreamsTopologyDescriptionHandler(StreamsGroupCalls calls) {
        this.calls = calls;
    }

    @Override
    public CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponse> handle(
            RequestContext context, StreamsGroupTopologyDescriptionUpdateRequest request) {
        return GroupCalls.reply(
                calls.submit(context.principal(), request.groupId(), groups -> groups.describeTopology(request)),
                stored ->
                        StreamsGroupTopologyDescriptionUpdateResponse.builder().build());
    }

    @Override
    public Access<StreamsGroupTopologyDescriptionUpdateRequest, StreamsGroupTopologyDescriptionUpdateResponse>
            access() {
        return Access.resource(
                Operation.READ, ResourceType.GROUP, StreamsGroupTopologyDescriptionUpdateRequest::groupId);
    }
}
