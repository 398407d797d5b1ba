package io.flotilla.broker.mirror.link;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorCut;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.mirror.rules.GroupTopics;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.sharestate.ShareCoordinators;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.message.CopyGroupOffsetsRequest;
import io.flotilla.wire.message.CopyGroupOffsetsResponse;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Opens the selected mirrors at their cut, or with their newest records, and lets groups resume from their safe or their newest progress in them. That choice is a round of its own, and
 * no other round starts meanwhile.
 *
 * <p>Consumer groups stand at their newest offsets, so the safe choice rewinds them first. If that fails or the metadata leader changes, no
 * mirror opens, and the next round restores the offsets. Queues stand at their safe state, so the newest choice advances them, but only once the
 * mirrors are opening. No failure can therefore leave a group ahead of what the operator chose.
 *
 * @param selected takes a topic's name
 * @param sourceLost whether the source has just failed to answer
 */
record Failover(
        LinkServices services,
        Links links,
        AlterMirrorRequest request,
        Predicate<String> selected,
        boolean sourceLost) {

    /** A deleted link may have copied groups. */
    static boolean copiesSafeOffsets(MetadataImage image, String name) {
        MirrorLink link = image.mirrors().link(name);
        return link == null || link.groups() != null;
    }

    CompletableFuture<AlterMirrorResponse> run() {
        if (request.dryRun()) {
            return MirrorPartitions.local(services, request.link()).thenCompose(local -> {
                Optional<String> refusal = refusal(copying(), local);
                return services.run(controller -> controller.mirrorLinks().failOver(request, selected, sourceLost))
                        .thenApply(plan -> refusal.map(why -> warn(plan, why)).orElse(plan));
            });
        }
        return links.runAlone(
                request.link(),
                round -> MirrorPartitions.local(services, request.link())
                        .thenCompose(local -> run(round, copying(), local)));
    }

    private CompletableFuture<AlterMirrorResponse> run(long round, List<MirrorTopic> mirrors, MirrorPartitions local) {
        refusal(mirrors, local).ifPresent(why -> {
            throw new ApiException(ErrorCode.POLICY_VIOLATION, why);
        });
        if (!copiesSafeOffsets(services.image(), request.link())) {
            return open(round, mirrors);
        }
        return request.newestOffsets()
                ? openAndAdvance(round, mirrors)
                : raiseToCut(round, mirrors)
                        .thenCompose(nothing -> rewind(round, mirrors, local))
                        .thenCompose(nothing -> open(round, mirrors));
    }

    /** Why the failover needs the operator's choice, if it does. */
    private Optional<String> refusal(List<MirrorTopic> mirrors, MirrorPartitions local) {
        List<String> names = mirrors.stream()
                .filter(mirror -> !mirror.hasReachedCut())
                .map(mirror -> services.image().topic(mirror.topicId()).name())
                .sorted()
                .toList();
        // A mirror without a cut may lack its parts of the others' transactions, and so have none yet.
        boolean hasTransactions = mirrors.stream()
                .flatMap(local::partitionsOf)
                .anyMatch(DescribeMirrorsResponse.Partition::transactional);
        return names.isEmpty() || !hasTransactions || request.newestRecords()
                ? Optional.empty()
                : Optional.of(
                        "The failover could split transactions, because the link has no cut for "
                                + GroupTopics.some(names)
                                + ". Only a Flotilla source of format version 10 gives cuts. Add --newest-records to fail over all the same");
    }

    /** Makes the cut's offsets the groups' safe ones. That stays right if the failover fails, because the mirrors have their output. */
    private CompletableFuture<Void> raiseToCut(long round, List<MirrorTopic> mirrors) {
        CutOffsets offsets = new CutOffsets(services.image(), request.newestRecords() ? List.of() : mirrors);
        return LocalGroups.send(services, round, offsets.toRequests())
                .thenAccept(answers -> answers.stream()
                        .filter(answer -> answer.error() != ErrorCode.NONE && !answer.isUsedHere())
                        .findFirst()
                        .ifPresent(answer -> {
                            throw new ApiException(
                                    ErrorCode.COORDINATOR_NOT_AVAILABLE,
                                    "No mirror was opened, because the failover cannot rewind group "
                                            + answer.group().groupId()
                                            + ": its coordinator answered " + answer.error()
                                            + ". Retry, or add --newest-offsets, with which groups may skip input");
                        }));
    }

    private List<MirrorTopic> copying() {
        return selectedMirrors().filter(mirror -> mirror.stage().copies()).toList();
    }

    private Stream<MirrorTopic> selectedMirrors() {
        MetadataImage image = services.image();
        return image.mirrors().topicsOf(request.link()).stream()
                .filter(mirror -> selected.test(image.topic(mirror.topicId()).name()));
    }

    private CompletableFuture<Void> rewind(long round, List<MirrorTopic> copying, MirrorPartitions local) {
        List<CopyGroupOffsetsRequest.Rewind> mirrors = copying.stream()
                .map(mirror -> new CopyGroupOffsetsRequest.Rewind(mirror.topicId(), logStarts(mirror, local)))
                .toList();
        if (mirrors.isEmpty()) {
            return Futures.done();
        }
        var rewind = new CopyGroupOffsetsRequest(round, List.of(), mirrors, List.of());
        return missedPartitions(GroupCoordinators.TOPIC, rewind, CopyGroupOffsetsResponse::rewound)
                .thenAccept(missed -> {
                    if (missed > 0) {
                        throw new ApiException(
                                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                                "No mirror was opened, because the failover cannot rewind the groups in " + missed
                                        + " of the partitions of " + GroupCoordinators.TOPIC
                                        + ". Retry once they have a leader, or add --newest-offsets, with which groups may skip input");
                    }
                });
    }

    /** Includes the mirrors that are opening already, because the request may repeat one that a new metadata leader interrupted. */
    private CompletableFuture<AlterMirrorResponse> openAndAdvance(long round, List<MirrorTopic> copying) {
        List<UUID> mirrors = selectedMirrors()
                .filter(mirror -> mirror.stage() != MirrorStage.PROMOTED)
                .map(MirrorTopic::topicId)
                .toList();
        var advance = new CopyGroupOffsetsRequest(round, List.of(), List.of(), mirrors);
        return open(round, copying)
                .thenCompose(opened -> mirrors.isEmpty() || opened.errorCode() != ErrorCode.NONE.code()
                        ? CompletableFuture.completedFuture(opened)
                        : missedPartitions(ShareCoordinators.TOPIC, advance, CopyGroupOffsetsResponse::advanced)
                                .thenApply(missed -> missed == 0 ? opened : warnOfRepeats(opened, missed)));
    }

    private static AlterMirrorResponse warnOfRepeats(AlterMirrorResponse opened, long missedPartitions) {
        String warning = "The queues in " + missedPartitions + " of the partitions of " + ShareCoordinators.TOPIC
                + " resume from their safe state, and may repeat finished jobs. Those partitions have no leader";
        return warn(opened, warning);
    }

    private static AlterMirrorResponse warn(AlterMirrorResponse opened, String warning) {
        return AlterMirrorResponse.builder()
                .errorCode(opened.errorCode())
                .errorMessage(opened.errorMessage())
                .sourceClusterId(opened.sourceClusterId())
                .topics(opened.topics())
                .warnings(Stream.concat(opened.warnings().stream(), Stream.of(warning))
                        .toList())
                .build();
    }

    /** Sends a request to all brokers, and counts the partitions of a coordinators' topic that none has {@code done}. */
    private CompletableFuture<Long> missedPartitions(
            String name, CopyGroupOffsetsRequest change, Function<CopyGroupOffsetsResponse, List<Integer>> done) {
        MetadataImage image = services.image();
        TopicInfo topic = image.topic(name);
        if (topic == null) {
            return CompletableFuture.completedFuture(0L);
        }
        return Futures.gather(services.view().aliveBrokers(image), broker -> services.ask(broker.id(), change))
                .thenApply(responses -> topic.partitions()
                        - responses.stream()
                                .flatMap(Optional::stream)
                                .flatMap(response -> done.apply(response).stream())
                                .distinct()
                                .count());
    }

    /** As of the opening, at which a held partition deletes what it has kept only for the failover. */
    private List<Long> logStarts(MirrorTopic mirror, MirrorPartitions local) {
        MirrorCut cut = mirror.hasReachedCut() && !request.newestRecords() ? mirror.cut() : null;
        return IntStream.range(0, mirror.partitions())
                .mapToObj(partition -> {
                    DescribeMirrorsResponse.Partition copy = local.partition(mirror.topicId(), partition);
                    if (copy == null || copy.heldOffset() < 0) {
                        return copy == null ? 0 : copy.logStartOffset();
                    }
                    long start = cut == null
                            ? copy.resumeOffset()
                            : cut.mark(partition).startOffset();
                    return Math.max(copy.logStartOffset(), Math.min(start, copy.copiedOffset()));
                })
                .toList();
    }

    private CompletableFuture<AlterMirrorResponse> open(long round, List<MirrorTopic> expected) {
        return services.run(controller -> {
            // Another leader's round may have undone the rewind, and another cut would not match it.
            return controller.term() == Links.termOf(round)
                            && controller.mirrorLinks().areCopying(request.link(), selected, expected)
                    ? controller.mirrorLinks().failOver(request, selected, sourceLost)
                    : Outcome.read(AlterMirrorResponse.builder()
                            .errorCode(ErrorCode.NOT_CONTROLLER.code())
                            .errorMessage("The metadata leader or the mirrors changed during the failover; repeat it")
                            .build());
        });
    }
}
