package io.flotilla.broker.mirror.link;

import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.controller.MirrorAction;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterMirrorResponse;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** AlterMirror (32080): creates and changes links, and promotes their topics. */
public final class AlterMirrorHandler implements Handler<AlterMirrorRequest, AlterMirrorResponse> {
    private final LinkServices services;
    private final Links links;

    public AlterMirrorHandler(LinkServices services, Links links) {
        this.links = links;
        this.services = services;
    }

    @Override
    public Access<AlterMirrorRequest, AlterMirrorResponse> access() {
        return Access.cluster(Operation.ALTER);
    }

    @Override
    public List<Change> changes(AlterMirrorRequest request, AlterMirrorResponse response) {
        if (request.dryRun()) {
            return List.of();
        }
        String detail =
                MirrorAction.of(request.action()).map(MirrorAction::toString).orElse("unknown action")
                        + (request.topics() == null ? "" : " topics=" + request.topics())
                        + (request.groups() == null ? "" : " groups=" + request.groups())
                        + (request.acls() < 0 ? "" : " acls=" + (request.acls() == 1))
                        + (request.bytesPerSecond() == 0 ? "" : " rate=" + request.bytesPerSecond())
                        + (request.allowSplitGroups() ? " allow-split-groups" : "")
                        + (request.newestOffsets() ? " newest-offsets" : "")
                        + (request.newestRecords() ? " newest-records" : "");
        return List.of(new Change("MIRROR_LINK", request.link(), detail, response.errorCode()));
    }

    @Override
    public CompletableFuture<AlterMirrorResponse> handle(RequestContext context, AlterMirrorRequest request) {
        MirrorAction action = MirrorAction.of(request.action())
                .orElseThrow(() -> new ApiException(
                        ErrorCode.INVALID_REQUEST, "Unknown action " + request.action() + "; it must be 0 to 10"));
        if (!MirrorLinkProperties.NAME.matcher(request.link()).matches()) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST, "The name of a link has 1 to 64 letters, digits, - and _");
        }
        // An empty command first: it fails unless this broker leads, and afterwards the image has all earlier changes.
        return services.run(controller -> Outcome.read(action))
                .thenCompose(same -> switch (action) {
                    case CREATE, UPDATE -> save(action, request);
                    case RECOPY -> new Recopy(services, request, context.permissions()).run();
                    default -> apply(action, request);
                })
                .thenCompose(response ->
                        (action == MirrorAction.PROMOTE || action == MirrorAction.HOLD_PROMOTION) && request.dryRun()
                                ? preview(request.link(), response)
                                : CompletableFuture.completedFuture(response))
                .exceptionally(failure -> {
                    if (Futures.cause(failure) instanceof SourceException source) {
                        return error(context, request, ErrorCode.INVALID_CONFIG, source.getMessage());
                    }
                    if (Futures.cause(failure) instanceof ApiException refusal
                            && refusal.error() != ErrorCode.NOT_CONTROLLER) {
                        return error(context, request, refusal.error(), String.valueOf(refusal.getMessage()));
                    }
                    throw new CompletionException(Futures.cause(failure));
                });
    }

    private CompletableFuture<AlterMirrorResponse> preview(String name, AlterMirrorResponse plan) {
        MirrorLink link = services.image().mirrors().link(name);
        if (link == null || plan.errorCode() != ErrorCode.NONE.code()) {
            return CompletableFuture.completedFuture(plan);
        }
        return PromotionPreview.run(services, links, link, Set.copyOf(plan.topics()))
                .thenApply(warnings -> AlterMirrorResponse.builder()
                        .sourceClusterId(plan.sourceClusterId())
                        .topics(plan.topics())
                        .warnings(Stream.concat(plan.warnings().stream(), warnings.stream())
                                .toList())
                        .build());
    }

    private CompletableFuture<AlterMirrorResponse> save(MirrorAction action, AlterMirrorRequest request) {
        boolean copiesMore = request.topics() != null
                || (request.groups() != null && !request.groups().isEmpty())
                || request.acls() == 1;
        if (action == MirrorAction.UPDATE
                && (!copiesMore || services.image().mirrors().link(request.link()) == null)) {
            // Also while the source is away.
            return copiesMore
                    ? CompletableFuture.failedFuture(
                            new ApiException(ErrorCode.RESOURCE_NOT_FOUND, "There is no link " + request.link()))
                    : services.run(controller -> controller.mirrorLinks().save(request, null, List.of()));
        }
        List<String> patterns = Stream.of(request.topics(), request.groups())
                .filter(Objects::nonNull)
                .toList();
        return Futures.gather(patterns, pattern -> services.matching(request.link(), pattern, List.of()))
                .thenCompose(valid -> new Inspection(services, request).run())
                .thenCompose(found -> services.run(controller ->
                                controller.mirrorLinks().save(request, found.sourceClusterId(), found.adopted()))
                        .thenCompose(saved -> saved.errorCode() != ErrorCode.NONE.code() || request.dryRun()
                                ? CompletableFuture.completedFuture(saved)
                                : services.run(controller -> controller
                                                .mirrorUpdates()
                                                .claimAcls(request.link(), found.followedAcls()))
                                        .thenApply(claimed -> saved))
                        .thenApply(saved -> saved.errorCode() != ErrorCode.NONE.code()
                                ? saved
                                : AlterMirrorResponse.builder()
                                        .sourceClusterId(found.sourceClusterId())
                                        .topics(found.topics())
                                        .warnings(Stream.concat(saved.warnings().stream(), found.warnings().stream())
                                                .toList())
                                        .build()));
    }

    private CompletableFuture<AlterMirrorResponse> apply(MirrorAction action, AlterMirrorRequest request) {
        if (request.topics() == null) {
            return apply(action, request, name -> true);
        }
        MetadataImage image = services.image();
        List<String> names = image.mirrors().topicsOf(request.link()).stream()
                .map(mirror -> image.topic(mirror.topicId()).name())
                .toList();
        return services.matchingTopics(request.link(), request.topics(), names)
                .thenApply(Set::copyOf)
                .thenCompose(selected -> apply(action, request, selected::contains));
    }

    private CompletableFuture<AlterMirrorResponse> apply(
            MirrorAction action, AlterMirrorRequest request, Predicate<String> selected) {
        return action == MirrorAction.FAILOVER
                ? links.isSourceLost(request.link(), selected)
                        .thenCompose(lost -> new Failover(services, links, request, selected, lost).run())
                : services.run(controller -> controller.mirrorLinks().apply(action, request, selected));
    }
}
