package io.flotilla.broker.api.group;

import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatResponse;
import java.util.concurrent.CompletableFuture;

/**
 * ConsumerGroupHeartbeat (68), versions 0 to 1: groups are of the classic protocol, and a consumer that is set up for the new one is
 * told so, as by a Kafka that has it switched off. librdkafka's gives up with that reason; were the API not announced, it would look
 * for another coordinator for ever, and its application would wait for records without a word.
 */
public final class ConsumerGroupHeartbeatHandler
        implements Handler<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse> {
    @Override
    public ApiKey api() {
        return ApiKey.CONSUMER_GROUP_HEARTBEAT;
    }

    @Override
    public CompletableFuture<ConsumerGroupHeartbeatResponse> handle(
            RequestContext context, ConsumerGroupHeartbeatRequest request) {
        return CompletableFuture.failedFuture(new ApiException(
                ErrorCode.UNSUPPORTED_VERSION,
                "The new group protocol is not supported by this broker yet; set group.protocol=classic"));
    }

    @Override
    public Access<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse> access() {
        return Access.resource(Operation.READ, ResourceType.GROUP, ConsumerGroupHeartbeatRequest::groupId);
    }

    @Override
    public ConsumerGroupHeartbeatResponse error(
            RequestContext context, ConsumerGroupHeartbeatRequest request, ErrorCode error, String message) {
        return ConsumerGroupHeartbeatResponse.builder()
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }
}
