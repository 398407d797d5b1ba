package io.flotilla.broker.mirror.link;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorLink.Trial;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ReportReturnRequest;
import io.flotilla.wire.message.ReportReturnResponse;
import io.flotilla.wire.message.ReturnEvent;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** ReportReturn (32220): starts and ends a link's trial, and hears how its way back is doing. */
public final class ReportReturnHandler implements Handler<ReportReturnRequest, ReportReturnResponse> {
    private final LinkServices services;
    private final Trials trials;

    public ReportReturnHandler(LinkServices services, Links links) {
        this.services = services;
        this.trials = links.trials();
    }

    @Override
    public Access<ReportReturnRequest, ReportReturnResponse> access() {
        return Access.cluster(Operation.DESCRIBE);
    }

    @Override
    public List<Change> changes(ReportReturnRequest request, ReportReturnResponse response) {
        return ReturnEvent.of(request.event()).stream()
                .filter(event -> event == ReturnEvent.STARTED || event == ReturnEvent.FINISHED)
                .map(event -> new Change(
                        "MIRROR_LINK",
                        request.link(),
                        "return " + event.name().toLowerCase(Locale.ROOT),
                        response.errorCode()))
                .toList();
    }

    @Override
    public CompletableFuture<ReportReturnResponse> handle(RequestContext context, ReportReturnRequest request) {
        ReturnEvent event = ReturnEvent.of(request.event())
                .orElseThrow(() -> new ApiException(
                        ErrorCode.INVALID_REQUEST, "Unknown event " + request.event() + "; it must be 0 to 3"));
        // An empty command first: it fails unless this broker leads, and afterwards the image has all earlier changes.
        return services.run(controller -> Outcome.read(event))
                .thenCompose(same -> {
                    UnaryOperator<MirrorLink> change = authorizedChange(context, event, request);
                    return services.run(controller -> controller.mirrorUpdates().change(request.link(), change));
                })
                .thenApply(changed -> {
                    Trial trial = changed.map(MirrorLink::trial).orElse(null);
                    if (trial != null && event != ReturnEvent.OWN_TOPICS) {
                        trials.take(trial, request);
                    }
                    return ReportReturnResponse.builder()
                            .followed(trial != null)
                            .build();
                });
    }

    /** A user who only monitors the cluster must not be able to end a trial, or to keep a link from copying a topic. */
    private UnaryOperator<MirrorLink> authorizedChange(
            RequestContext context, ReturnEvent event, ReportReturnRequest request) {
        MetadataImage image = services.image();
        Predicate<String> readable = topic -> context.permissions().has(Operation.READ, ResourceType.TOPIC, topic);
        List<String> promoted = promotedTopics(image, request.link());
        if (promoted.stream().noneMatch(readable)) {
            Access.demand(context, Operation.READ, ResourceType.TOPIC, promoted.get(0));
        }
        List<String> own = request.ownTopics().stream()
                .filter(name -> isOrdinary(image, name))
                .filter(readable)
                .toList();
        return link -> {
            MirrorLink changed = link;
            for (String name : own) {
                changed = changed.withRetired(name);
            }
            return switch (event) {
                case OWN_TOPICS, RUNNING -> changed;
                case STARTED -> link.trial() == null ? changed.withTrial(new Trial(null)) : changed;
                case FINISHED -> changed.withTrial(null);
            };
        };
    }

    /** Returns at least one name. Deleted topics count, so that a trial outlives them. */
    private static List<String> promotedTopics(MetadataImage image, String name) {
        MirrorLink link = image.mirrors().link(name);
        if (link == null) {
            throw new ApiException(ErrorCode.RESOURCE_NOT_FOUND, "There is no link " + name);
        }
        List<String> promoted = Stream.concat(
                        image.mirrors().topicsOf(name).stream()
                                .filter(mirror -> !mirror.stage().copies())
                                .map(mirror -> image.topic(mirror.topicId()).name()),
                        link.retiredTopics().stream())
                .toList();
        if (promoted.isEmpty()) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "Link " + name + " has no promoted topic yet");
        }
        return promoted;
    }

    private static boolean isOrdinary(MetadataImage image, String name) {
        TopicInfo topic = image.topic(name);
        return topic != null && image.mirrors().topic(topic.id()) == null;
    }
}
