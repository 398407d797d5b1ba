package io.flotilla.broker.api.admin;

import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.AlterConfigsRequest.Resource;
import io.flotilla.wire.message.AlterConfigsResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** AlterConfigs (KIP-133): replaces everything that is set on a resource. All versions mean the same. */
public final class AlterConfigsHandler implements Handler<AlterConfigsRequest, AlterConfigsResponse> {
    private final MetadataLeader leader;
    private final SourceTopics sources;
    private final CordonTargets cordons;
    private final PauseGuard pauses;

    public AlterConfigsHandler(MetadataLeader leader, SourceTopics sources, CordonTargets cordons, PauseGuard pauses) {
        this.leader = leader;
        this.sources = sources;
        this.cordons = cordons;
        this.pauses = pauses;
    }

    @Override
    public CompletableFuture<AlterConfigsResponse> handle(RequestContext context, AlterConfigsRequest request) {
        Stream<String> groups = request.resources().stream()
                .filter(resource -> SourceTopics.matter(
                        resource.resourceType(), resource.configs().stream().map(AlterConfigsRequest.Config::name)))
                .map(Resource::resourceName);
        Stream<String> settings = request.resources().stream()
                .flatMap(resource -> resource.configs().stream())
                .map(AlterConfigsRequest.Config::name);
        Stream<PauseGuard.Setting> values = request.resources().stream()
                .flatMap(resource -> resource.configs().stream()
                        .map(config -> new PauseGuard.Setting(
                                resource.resourceType(), resource.resourceName(), config.name(), config.value())));
        return pauses.check(context, values)
                .thenCompose(harmless -> sources.of(context, groups))
                .thenCompose(read -> cordons.rulesFor(settings)
                        .thenCompose(rules -> leader.run(
                                controller -> controller.alterConfigs(request, context.permissions(), read, rules))));
    }

    @Override
    public Access<AlterConfigsRequest, AlterConfigsResponse> access() {
        return Access.each(
                AlterConfigsRequest::resources,
                ConfigAccess.mayAlter(Resource::resourceType, Resource::resourceName),
                (request, part) -> new AlterConfigsRequest(part, request.validateOnly()),
                (a, b) -> new AlterConfigsResponse(0, Access.concat(a.responses(), b.responses())));
    }

    @Override
    public List<Change> changes(AlterConfigsRequest request, AlterConfigsResponse response) {
        if (request.validateOnly()) {
            return List.of();
        }
        ConfigAccess.Audit audit = new ConfigAccess.Audit();
        for (Resource resource : request.resources()) {
            audit.requested(
                    resource.resourceType(),
                    resource.resourceName(),
                    resource.configs().stream()
                            .map(config ->
                                    ConfigAccess.setting(resource.resourceType(), config.name(), config.value())));
        }
        return response.responses().stream()
                .map(result -> audit.change(result.resourceType(), result.resourceName(), result.errorCode()))
                .toList();
    }

    @Override
    public AlterConfigsResponse error(
            RequestContext context, AlterConfigsRequest request, ErrorCode error, String message) {
        return AlterConfigsResponse.builder()
                .responses(request.resources().stream()
                        .map(resource -> AlterConfigsResponse.Resource.builder()
                                .resourceType(resource.resourceType())
                                .resourceName(resource.resourceName())
                                .errorCode(error.code())
                                .errorMessage(message)
                                .build())
                        .toList())
                .build();
    }
}
