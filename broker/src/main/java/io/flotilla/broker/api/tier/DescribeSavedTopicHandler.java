package io.flotilla.broker.api.tier;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.restore.RemoteCalls;
import io.flotilla.broker.restore.SavedTopicSummary;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeSavedTopicRequest;
import io.flotilla.wire.message.DescribeSavedTopicResponse;
import java.util.concurrent.CompletableFuture;

/** DescribeSavedTopic (32140): a saved topic's newest record, origin and expired records. */
public record DescribeSavedTopicHandler(RemoteCalls store, Clock clock)
        implements RestoreHandler<DescribeSavedTopicRequest, DescribeSavedTopicResponse> {
    @Override
    public ApiKey api() {
        return ApiKey.DESCRIBE_SAVED_TOPIC;
    }

    @Override
    public boolean onController() {
        return true;
    }

    @Override
    public CompletableFuture<DescribeSavedTopicResponse> handle(
            RequestContext context, DescribeSavedTopicRequest request) {
        return SavedTopicSummary.read(store, request.clusterId(), request.topicId(), clock.millis());
    }

    @Override
    public DescribeSavedTopicResponse error(
            RequestContext context, DescribeSavedTopicRequest request, ErrorCode error, String message) {
        return DescribeSavedTopicResponse.builder()
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }
}
