package io.flotilla.broker.mirror.link;

import io.flotilla.broker.controller.MirrorAction;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.request.ApiException;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.message.CopyGroupOffsetsRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Rewinds groups to their safe offsets in the selected mirrors, and then opens those. The rewind is a round of its own, and no other round
 * starts until the mirrors open. If it fails or the metadata leader changes, no mirror opens, and the next round restores the offsets.
 *
 * @param selected takes a topic's name
 */
record Failover(LinkServices services, Links links, AlterMirrorRequest request, Predicate<String> selected) {
    /** Whether the request is a failover that must rewind groups first. */
    static boolean rewinds(AlterMirrorRequest request, MetadataImage image) {
        return request.action() == MirrorAction.FAILOVER.code()
                && !request.dryRun()
                && !request.newestOffsets()
                && copiesSafeOffsets(image, request.link());
    }

    /** A deleted link may have copied groups. */
    static boolean copiesSafeOffsets(MetadataImage image, String name) {
        MirrorLink link = image.mirrors().link(name);
        return (link == null || link.groups() != null) && image.features().allows(FormatGate.SAFE_MIRROR_OFFSETS);
    }

    CompletableFuture<AlterMirrorResponse> run() {
        return links.runAlone(request.link(), round -> MirrorPartitions.local(services, request.link())
                .thenCompose(local -> rewind(round, local))
                .thenCompose(nothing -> open(round)));
    }

    private CompletableFuture<Void> rewind(long round, MirrorPartitions local) {
        MetadataImage image = services.image();
        TopicInfo offsets = image.topic(GroupCoordinators.TOPIC);
        List<CopyGroupOffsetsRequest.Rewind> mirrors = image.mirrors().topicsOf(request.link()).stream()
                .filter(mirror -> mirror.stage().copies()
                        && selected.test(image.topic(mirror.topicId()).name()))
                .map(mirror -> new CopyGroupOffsetsRequest.Rewind(mirror.topicId(), logStarts(mirror, local)))
                .toList();
        if (offsets == null || mirrors.isEmpty()) {
            return Futures.done();
        }
        var rewind = new CopyGroupOffsetsRequest(round, List.of(), mirrors);
        return Futures.gather(services.view().aliveBrokers(image), broker -> services.ask(broker.id(), rewind))
                .thenAccept(responses -> {
                    long rewound = responses.stream()
                            .flatMap(Optional::stream)
                            .flatMap(response -> response.rewound().stream())
                            .distinct()
                            .count();
                    if (rewound < offsets.partitions()) {
                        throw new ApiException(
                                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                                "No mirror was opened, because the failover cannot rewind the groups in "
                                        + (offsets.partitions() - rewound) + " of the partitions of " + offsets.name()
                                        + ". Retry once they have a leader, or add --newest-offsets, with which groups may skip input");
                    }
                });
    }

    private static List<Long> logStarts(MirrorTopic mirror, MirrorPartitions local) {
        return IntStream.range(0, mirror.partitions())
                .mapToObj(partition -> local.partition(mirror.topicId(), partition))
                .map(report -> report == null ? 0 : report.logStartOffset())
                .toList();
    }

    private CompletableFuture<AlterMirrorResponse> open(long round) {
        return services.run(controller -> {
            // Another leader's round may have undone the rewind.
            return controller.term() == Links.termOf(round)
                    ? controller.mirrorLinks().apply(MirrorAction.FAILOVER, request, selected)
                    : Outcome.read(AlterMirrorResponse.builder()
                            .errorCode(ErrorCode.NOT_CONTROLLER.code())
                            .errorMessage("The metadata leader changed during the failover; repeat it")
                            .build());
        });
    }
}
