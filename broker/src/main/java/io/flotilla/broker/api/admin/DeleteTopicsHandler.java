package io.flotilla.broker.api.admin;

import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.quota.Quotas;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.text.Uuids;
import java.util.ArrayList;
import java.util.List;

/** DeleteTopics. Up to v5 by name; v6 by name or id. */
public final class DeleteTopicsHandler extends MetadataLeaderHandler<DeleteTopicsRequest, DeleteTopicsResponse> {
    private static final short FIRST_VERSION_WITH_QUOTA_ERROR = 5;

    public DeleteTopicsHandler(MetadataLeader leader, Quotas quotas) {
        super(
                leader,
                (controller, context, request) -> controller.deleteTopics(
                        request,
                        context.permissions(),
                        mutationQuota(quotas, context, FIRST_VERSION_WITH_QUOTA_ERROR)));
    }

    /** Only the controller knows for certain which topic an id names, so it checks. */
    @Override
    public Access<DeleteTopicsRequest, DeleteTopicsResponse> access() {
        return Access.checkedByHandler();
    }

    @Override
    public List<Change> changes(DeleteTopicsRequest request, DeleteTopicsResponse response) {
        return response.responses().stream()
                .filter(topic -> topic.errorCode() != ErrorCode.TOPIC_AUTHORIZATION_FAILED.code())
                .map(topic -> Change.ofTopic(
                        topic.name() == null ? Uuids.text(topic.topicId()) : topic.name(), "", topic.errorCode()))
                .toList();
    }

    @Override
    public DeleteTopicsResponse error(
            RequestContext context, DeleteTopicsRequest request, ErrorCode error, String message) {
        List<DeleteTopicsResponse.Topic> results = new ArrayList<>();
        request.topicNames()
                .forEach(name -> results.add(failed(error, message).name(name).build()));
        request.topics()
                .forEach(topic -> results.add(failed(error, message)
                        .name(topic.name())
                        .topicId(topic.topicId())
                        .build()));
        return DeleteTopicsResponse.builder().responses(results).build();
    }

    private static DeleteTopicsResponse.Topic.Builder failed(ErrorCode error, String message) {
        return DeleteTopicsResponse.Topic.builder().errorCode(error.code()).errorMessage(message);
    }
}
