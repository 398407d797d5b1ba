package io.flotilla.broker.api.admin;

import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.controller.rules.IcebergRules;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.quota.Quotas;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.CreateTopicsResponse.Topic;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** CreateTopics. v4 lets partitions and replicas default (KIP-464), v5 returns the configuration (KIP-525), v7 the topic id. */
public final class CreateTopicsHandler extends MetadataLeaderHandler<CreateTopicsRequest, CreateTopicsResponse> {
    private static final short FIRST_VERSION_WITH_QUOTA_ERROR = 6;

    private final NewLeaders newLeaders;

    public CreateTopicsHandler(MetadataLeader leader, NewLeaders newLeaders, Quotas quotas) {
        super(
                leader,
                (controller, context, request) -> controller.createTopics(
                        request,
                        context.permissions(),
                        mutationQuota(quotas, context, FIRST_VERSION_WITH_QUOTA_ERROR)));
        this.newLeaders = newLeaders;
    }

    @Override
    public CompletableFuture<CreateTopicsResponse> handle(RequestContext context, CreateTopicsRequest request) {
        return super.handle(context, request).thenCompose(response -> {
            List<String> created =
                    NewLeaders.created(request.validateOnly(), response.topics(), Topic::name, Topic::errorCode);
            return newLeaders.await(
                    context.loop(), created, request.timeoutMs(), hideConfigs(context.permissions(), response));
        });
    }

    @Override
    public Access<CreateTopicsRequest, CreateTopicsResponse> access() {
        return Access.each(
                CreateTopicsRequest::topics,
                (permissions, topic) ->
                        permissions.checkCreateTopic(topic.name()) && IcebergRules.mayExport(permissions, topic)
                                ? ErrorCode.NONE
                                : ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                (request, part) -> new CreateTopicsRequest(part, request.timeoutMs(), request.validateOnly()),
                (a, b) -> new CreateTopicsResponse(
                        Math.max(a.throttleTimeMs(), b.throttleTimeMs()), Access.concat(a.topics(), b.topics())));
    }

    @Override
    public List<Change> changes(CreateTopicsRequest request, CreateTopicsResponse response) {
        if (request.validateOnly()) {
            return List.of();
        }
        Map<String, String> details = new TreeMap<>();
        request.topics().forEach(topic -> details.put(topic.name(), detail(topic)));
        return response.topics().stream()
                .map(topic -> Change.ofTopic(topic.name(), details.get(topic.name()), topic.errorCode()))
                .toList();
    }

    private static String detail(CreateTopicsRequest.Topic topic) {
        return "partitions " + topic.numPartitions() + ", replicas " + topic.replicationFactor()
                + topic.configs().stream()
                        .map(config -> ", " + ConfigAccess.setting(ConfigResource.TOPIC, config.name(), config.value()))
                        .collect(Collectors.joining());
    }

    private static boolean lacksRead(RequestContext context, CreateTopicsRequest.Topic topic) {
        return IcebergRules.exports(topic)
                && !context.permissions().has(Operation.READ, ResourceType.TOPIC, topic.name());
    }

    /** Removes the settings of the topics whose configuration the sender may not describe. */
    private static CreateTopicsResponse hideConfigs(Permissions permissions, CreateTopicsResponse response) {
        return new CreateTopicsResponse(
                response.throttleTimeMs(),
                response.topics().stream()
                        .map(topic -> topic.errorCode() != ErrorCode.NONE.code()
                                        || permissions.has(Operation.DESCRIBE_CONFIGS, ResourceType.TOPIC, topic.name())
                                ? topic
                                : Topic.builder()
                                        .name(topic.name())
                                        .topicId(topic.topicId())
                                        .errorMessage(null)
                                        .topicConfigErrorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code())
                                        .build())
                        .toList());
    }

    @Override
    public CreateTopicsResponse error(
            RequestContext context, CreateTopicsRequest request, ErrorCode error, String message) {
        return CreateTopicsResponse.builder()
                .topics(request.topics().stream()
                        .map(topic -> Topic.builder()
                                .name(topic.name())
                                .errorCode(error.code())
                                .errorMessage(
                                        error == ErrorCode.TOPIC_AUTHORIZATION_FAILED && lacksRead(context, topic)
                                                ? IcebergRules.NEEDS_READ
                                                : message)
                                .build())
                        .toList())
                .build();
    }
}
