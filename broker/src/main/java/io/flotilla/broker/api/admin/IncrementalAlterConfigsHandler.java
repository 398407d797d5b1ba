package io.flotilla.broker.api.admin;

import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest.Resource;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** IncrementalAlterConfigs (KIP-339): sets and takes back single values. Each broker changes its own loggers. */
public final class IncrementalAlterConfigsHandler
        implements Handler<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse> {
    private static final byte SET = 0;

    private final MetadataLeader leader;
    private final SourceTopics sources;
    private final CordonTargets cordons;
    private final PauseGuard pauses;
    private final BrokerLoggers loggers;

    public IncrementalAlterConfigsHandler(
            MetadataLeader leader,
            SourceTopics sources,
            CordonTargets cordons,
            PauseGuard pauses,
            BrokerLoggers loggers) {
        this.leader = leader;
        this.sources = sources;
        this.cordons = cordons;
        this.pauses = pauses;
        this.loggers = loggers;
    }

    @Override
    public boolean isLocal(IncrementalAlterConfigsRequest request) {
        return request.resources().stream()
                .allMatch(resource -> resource.resourceType() == ConfigResource.BROKER_LOGGER);
    }

    @Override
    public CompletableFuture<IncrementalAlterConfigsResponse> handle(
            RequestContext context, IncrementalAlterConfigsRequest request) {
        if (!isLocal(request)) {
            Stream<String> groups = request.resources().stream()
                    .filter(resource -> SourceTopics.matter(
                            resource.resourceType(),
                            resource.configs().stream().map(IncrementalAlterConfigsRequest.Config::name)))
                    .map(Resource::resourceName);
            Stream<String> settings = request.resources().stream()
                    .flatMap(resource -> resource.configs().stream())
                    .map(IncrementalAlterConfigsRequest.Config::name);
            Stream<PauseGuard.Setting> values = request.resources().stream()
                    .flatMap(resource -> resource.configs().stream()
                            .filter(config -> config.configOperation() == SET)
                            .map(config -> new PauseGuard.Setting(
                                    resource.resourceType(), resource.resourceName(), config.name(), config.value())));
            return pauses.check(context, values)
                    .thenCompose(harmless -> sources.of(context, groups))
                    .thenCompose(read -> cordons.rulesFor(settings)
                            .thenCompose(rules -> leader.run(controller ->
                                    controller.alterConfigs(request, context.permissions(), read, rules))));
        }
        return CompletableFuture.completedFuture(IncrementalAlterConfigsResponse.builder()
                .responses(request.resources().stream()
                        .map(resource -> alterLoggers(resource, request.validateOnly()))
                        .toList())
                .build());
    }

    private IncrementalAlterConfigsResponse.Resource alterLoggers(Resource resource, boolean validateOnly) {
        try {
            loggers.alter(resource, validateOnly);
            return result(resource, ErrorCode.NONE, null);
        } catch (ApiException refused) {
            return result(resource, refused.error(), refused.getMessage());
        }
    }

    @Override
    public Access<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse> access() {
        return Access.each(
                IncrementalAlterConfigsRequest::resources,
                ConfigAccess.mayAlter(Resource::resourceType, Resource::resourceName),
                (request, part) -> new IncrementalAlterConfigsRequest(part, request.validateOnly()),
                (a, b) -> new IncrementalAlterConfigsResponse(0, Access.concat(a.responses(), b.responses())));
    }

    @Override
    public List<Change> changes(IncrementalAlterConfigsRequest request, IncrementalAlterConfigsResponse response) {
        if (request.validateOnly()) {
            return List.of();
        }
        ConfigAccess.Audit audit = new ConfigAccess.Audit();
        for (Resource resource : request.resources()) {
            audit.requested(
                    resource.resourceType(),
                    resource.resourceName(),
                    resource.configs().stream()
                            .map(config -> verb(config.configOperation())
                                    + ConfigAccess.setting(resource.resourceType(), config.name(), config.value())));
        }
        return response.responses().stream()
                .map(result -> audit.change(result.resourceType(), result.resourceName(), result.errorCode()))
                .toList();
    }

    private static String verb(byte operation) {
        return switch (operation) {
            case SET -> "set ";
            case 1 -> "delete ";
            case 2 -> "append ";
            case 3 -> "subtract ";
            default -> "invalid ";
        };
    }

    @Override
    public IncrementalAlterConfigsResponse error(
            RequestContext context, IncrementalAlterConfigsRequest request, ErrorCode error, String message) {
        return IncrementalAlterConfigsResponse.builder()
                .responses(request.resources().stream()
                        .map(resource -> result(resource, error, message))
                        .toList())
                .build();
    }

    private static IncrementalAlterConfigsResponse.Resource result(Resource resource, ErrorCode error, String message) {
        return IncrementalAlterConfigsResponse.Resource.builder()
                .resourceType(resource.resourceType())
                .resourceName(resource.resourceName())
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }
}
