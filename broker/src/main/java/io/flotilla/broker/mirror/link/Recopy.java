package io.flotilla.broker.mirror.link;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.metadata.mirror.MirroredSettings;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.text.ShellWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Replaces a former primary's topics that cannot mirror back with new mirrors, which keep the topics' own settings. Used once. */
final class Recopy {
    private final LinkServices services;
    private final MetadataImage image;
    private final AlterMirrorRequest request;
    private final Permissions permissions;
    private final MirrorLink link;
    private final List<TopicInfo> planned = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();

    Recopy(LinkServices services, AlterMirrorRequest request, Permissions permissions) {
        this.services = services;
        this.image = services.image();
        this.request = request;
        this.permissions = permissions;
        this.link = Optional.ofNullable(image.mirrors().link(request.link()))
                .orElseThrow(
                        () -> new ApiException(ErrorCode.RESOURCE_NOT_FOUND, "There is no link " + request.link()));
    }

    /** Replaces no topic unless the controller would accept all. Fails as {@link Inspection#run} does. */
    CompletableFuture<AlterMirrorResponse> run() {
        return Inspection.withSource(
                        services,
                        link.name(),
                        link.sourceClusterId(),
                        source -> plan(source)
                                .thenCompose(nothing -> source.settings(names(), (name, why) -> {
                                    throw why;
                                }))
                                .thenApply(settings -> Map.entry(source, settings)))
                .thenCompose(found -> replace(found.getKey(), found.getValue(), true)
                        .thenCompose(nothing ->
                                request.dryRun() ? Futures.done() : replace(found.getKey(), found.getValue(), false)))
                .thenApply(nothing -> AlterMirrorResponse.builder()
                        .sourceClusterId(link.sourceClusterId())
                        .topics(names())
                        .warnings(lines)
                        .build());
    }

    private List<String> names() {
        return planned.stream().map(TopicInfo::name).toList();
    }

    private CompletableFuture<Void> plan(SourceView source) {
        return services.matchingTopics(link.name(), link.topics(), source.names())
                .thenCompose(names ->
                        services.matchingTopics(link.name(), Objects.requireNonNullElse(request.topics(), ".*"), names))
                .thenCompose(names -> source.mirrors()
                        .thenCompose(theirs -> Futures.inChunks(
                                names, 10, chunk -> Futures.gather(chunk, name -> plan(source, name, theirs)))));
    }

    private CompletableFuture<Void> plan(SourceView source, String name, MirrorPartitions theirs) {
        TopicInfo local = image.topic(name);
        Optional<List<Long>> copiedTo =
                Adoption.candidate(image, link.name(), source, name, theirs).map(MirrorTopic::adoptedAt);
        // Nobody can delete a registry's own topic, so this is the only way to follow another registry.
        boolean ownRegistry = TopicNames.SCHEMAS.equals(request.topics())
                && local != null
                && image.mirrors().topic(local.id()) == null
                && theirs.isIndependent(source.topic(name).id(), image.clusterId());
        if (local == null || (copiedTo.isEmpty() && !ownRegistry)) {
            return Futures.done();
        }
        return Divergence.of(services, link.name(), source, local, copiedTo.orElse(List.of()))
                .thenAccept(found -> {
                    lines.addAll(found.lines());
                    if (found.recopiable()) {
                        planned.add(local);
                    } else if (found.lines().isEmpty()) {
                        lines.add(
                                "Topic " + name + " needs no new copy. To mirror it back, run `flotilla mirror update "
                                        + link.name() + " " + ShellWords.option("--topics", link.topics()) + "`");
                    }
                });
    }

    private CompletableFuture<Void> replace(SourceView source, Map<String, MirroredSettings> settings, boolean dryRun) {
        return Futures.inChunks(
                planned,
                50,
                chunk -> Futures.gather(
                        chunk,
                        local -> services.run(controller -> {
                                    Outcome<Optional<String>> outcome = controller
                                            .mirrorUpdates()
                                            .recopy(
                                                    link,
                                                    local,
                                                    source.topic(local.name()),
                                                    Objects.requireNonNull(settings.get(local.name())),
                                                    permissions);
                                    return dryRun ? Outcome.read(outcome.response()) : outcome;
                                })
                                .thenAccept(refusal -> refusal.ifPresent(why -> {
                                    throw new ApiException(
                                            ErrorCode.POLICY_VIOLATION,
                                            "Topic " + local.name() + " cannot be replaced: " + why);
                                }))));
    }
}
