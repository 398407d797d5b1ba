package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.config.properties.UploadProperties;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.broker.objectstore.backup.PackedCut;
import io.flotilla.broker.objectstore.backup.PackedOffsets;
import io.flotilla.broker.objectstore.write.TierSettings;
import io.flotilla.broker.request.ControllerClient;
import io.flotilla.log.model.Deadlines;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.message.TakeCutRequest;
import io.flotilla.wire.message.TakeCutResponse;
import io.flotilla.wire.message.TakeCutResponse.Mark;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One attempt of the metadata leader to take a cut. Its futures fail with {@link VoidCutException}. Runs on the metadata loop. */
final class CutAttempt {
    /** Says why an attempt gives no cut, in words for the operator. */
    static final class VoidCutException extends RuntimeException {
        private static final long serialVersionUID = 1;

        VoidCutException(String reason) {
            super(reason, null, false, false);
        }
    }

    private final BackupContext context;
    private final ControllerClient client;
    private final CutSchedule schedule;
    private final long id;
    private final CutScope scope;
    /** Only those that lead something, because a broker that is down would use up the hold. */
    private final Set<Integer> brokers = new TreeSet<>();

    private final List<PackedOffsets> offsets = new ArrayList<>();
    private final Set<PartitionId> readers = new HashSet<>();
    private final List<SavedCut.Position> positions = new ArrayList<>();
    private final Map<PartitionId, Mark> marks = new HashMap<>();
    /** The broker of each transaction coordinator that holds its commits. */
    private Map<PartitionId, Integer> holders = Map.of();

    private Map<PartitionId, Long> activity = Map.of();
    private int holdMs = CutSchedule.MIN_HOLD_MS;
    private boolean hasUsedUpHold;

    CutAttempt(BackupContext context, ControllerClient client, CutSchedule schedule, long id) {
        this.context = context;
        this.client = client;
        this.schedule = schedule;
        this.id = id;
        this.scope = CutScope.of(context);
    }

    /** Takes the cut. A restore cannot use it before {@link #pollUploads} has found the uploads complete. */
    CompletableFuture<PackedCut> take(LeaderTable leaders) {
        return CompletableFuture.completedFuture(leaders)
                .thenAccept(this::findBrokers)
                .thenCompose(nothing -> probe())
                .thenCompose(nothing -> holdAndMark()
                        .exceptionallyCompose(failure -> ask(CutStep.RELEASE)
                                .handle((answers, another) -> failure)
                                .thenCompose(CompletableFuture::failedFuture)))
                .thenCompose(nothing -> ask(CutStep.RELEASE))
                .thenAccept(answers -> {
                    if (!coordinators(answers, scope.transactionCoordinators(), "lost its hold on commits")
                            .equals(holders)) {
                        throw new VoidCutException("a transaction coordinator has moved");
                    }
                    answers.values().forEach(this::addResults);
                })
                // A deposed leader would miss a new topic, or the first transactional producer.
                .thenCompose(nothing -> context.controller().run(machine -> Outcome.read(true)))
                .thenApplyAsync(confirmed -> toSaved(), context.loop());
    }

    private void findBrokers(LeaderTable leaders) {
        Stream.of(scope.transactionCoordinators(), scope.groupCoordinators(), scope.logs())
                .flatMap(List::stream)
                .forEach(partition -> {
                    LeaderTable.Leader leader = leaders.leader(partition);
                    if (leader == null) {
                        throw new VoidCutException(scope.name(partition) + " has no leader");
                    }
                    brokers.add(leader.brokerId());
                });
    }

    /** Measures the round trips. A broker that does not answer ends the attempt before any commit waits. */
    private CompletableFuture<Void> probe() {
        long startMs = elapsedMs();
        return scope.transactionCoordinators().isEmpty()
                ? CompletableFuture.completedFuture(null)
                : ask(CutStep.RELEASE).thenAccept(answers -> holdMs = schedule.holdLimitMs(elapsedMs() - startMs));
    }

    private CompletableFuture<Void> holdAndMark() {
        if (scope.transactionCoordinators().isEmpty()) {
            return readAndMark();
        }
        long startMs = elapsedMs();
        return ask(CutStep.HOLD_COMMITS)
                .thenCompose(answers -> {
                    holders = coordinators(
                            answers, scope.transactionCoordinators(), "has moved, or has a commit without its markers");
                    activity = activityOf(answers.values());
                    return readAndMark();
                })
                .whenComplete((_, _) -> hasUsedUpHold = elapsedMs() - startMs >= holdMs);
    }

    private CompletableFuture<Void> readAndMark() {
        long startMs = elapsedMs();
        return ask(CutStep.READ_OFFSETS)
                .thenCompose(answers -> {
                    // A broker of release 0.9.0 defers nothing.
                    answers.values()
                            .forEach(answer -> answer.coordinators()
                                    .forEach(
                                            each -> addReader(each.topicId(), each.partition(), each.highWatermark())));
                    answers.values().forEach(this::addResults);
                    return ask(CutStep.MARK_LOGS);
                })
                .thenAccept(answers -> {
                    schedule.worked(elapsedMs() - startMs);
                    answers.values().forEach(this::addResults);
                });
    }

    private long elapsedMs() {
        return context.tier().elapsedMs();
    }

    /** The high watermark of each transaction coordinator that these responses list. */
    static Map<PartitionId, Long> activityOf(Collection<TakeCutResponse> answers) {
        return answers.stream()
                .flatMap(answer -> answer.coordinators().stream())
                .collect(Collectors.toMap(
                        each -> new PartitionId(each.topicId(), each.partition()),
                        TakeCutResponse.Coordinator::highWatermark,
                        Math::max));
    }

    /** As of the hold; see {@link CutSchedule}. */
    Map<PartitionId, Long> activity() {
        return activity;
    }

    boolean hasUsedUpHold() {
        return hasUsedUpHold;
    }

    private void addResults(TakeCutResponse answer) {
        if (!answer.offsets().isEmpty()) {
            offsets.add(pack(answer.offsets()));
        }
        for (TakeCutResponse.Reading reading : answer.readings()) {
            addReader(reading.topicId(), reading.partition(), reading.highWatermark());
            if (reading.offsets().length > 0) {
                offsets.add(new PackedOffsets(reading.offsets()));
            }
        }
        answer.marks().forEach(this::add);
    }

    private static PackedOffsets pack(List<TakeCutResponse.Offset> listed) {
        PackedOffsets.Packer packer = new PackedOffsets.Packer();
        listed.forEach(each -> packer.visit(
                each.group(), each.topicId(), each.partition(), each.offset(), each.metadata(), each.shared()));
        return packer.pack();
    }

    private void addReader(UUID topicId, int number, long highWatermark) {
        PartitionId partition = new PartitionId(topicId, number);
        if (!readers.add(partition)) {
            throw new VoidCutException(scope.name(partition) + " has changed its leader");
        }
        TopicInfo internal = Objects.requireNonNull(context.image().topic(topicId));
        String folder = OffsetFolders.prefix(context.image().clusterId(), internal, number);
        positions.add(new SavedCut.Position(folder, highWatermark));
    }

    private void add(Mark mark) {
        PartitionId partition = new PartitionId(mark.topicId(), mark.partition());
        if (marks.put(partition, mark) != null) {
            throw new VoidCutException(scope.name(partition) + " has changed its leader");
        }
    }

    /** Returns the broker of each expected coordinator. Exactly one must have answered for it. */
    private Map<PartitionId, Integer> coordinators(
            Map<Integer, TakeCutResponse> answers, List<PartitionId> expected, String otherwise) {
        Map<PartitionId, Integer> found = new HashMap<>();
        answers.forEach((broker, answer) -> answer.coordinators().forEach(each -> {
            PartitionId partition = new PartitionId(each.topicId(), each.partition());
            if (found.put(partition, broker) != null) {
                throw new VoidCutException(scope.name(partition) + " has changed its leader");
            }
        }));
        for (PartitionId partition : expected) {
            if (!found.containsKey(partition)) {
                throw new VoidCutException(scope.name(partition) + " " + otherwise);
            }
        }
        return found;
    }

    private PackedCut toSaved() {
        for (PartitionId coordinator : scope.groupCoordinators()) {
            if (!readers.contains(coordinator)) {
                throw new VoidCutException(scope.name(coordinator) + " has no confirmed leader");
            }
        }
        // A restore takes a partition that the cut does not list for one that was created after it.
        CutScope now = CutScope.of(context);
        if (!now.logs().equals(scope.logs())
                || !now.groupCoordinators().equals(scope.groupCoordinators())
                || !now.transactionCoordinators().equals(scope.transactionCoordinators())) {
            throw new VoidCutException("the cluster's topics have changed");
        }
        Set<UUID> covered = scope.covered().stream().map(TopicInfo::id).collect(Collectors.toSet());
        List<SavedCut.Topic> topics = now.image().topics().stream()
                .filter(topic -> !BackupMode.isExcluded(topic.name()))
                .map(topic -> covered.contains(topic.id())
                        ? new SavedCut.Topic(topic.id(), true, marksOf(topic))
                        : new SavedCut.Topic(topic.id(), false, List.of()))
                .toList();
        TierSettings settings = context.tier().settings();
        long delayMs = context.layers().apply(now.image()).value(UploadProperties.DELETE_DELAY_MS);
        long nowMs = context.nowMs();
        SavedCut cut = new SavedCut(
                nowMs,
                nowMs + settings.cutFreshMs(),
                Deadlines.after(nowMs, Math.max(delayMs, settings.cutKeepMs())),
                topics,
                List.of(),
                positions);
        return new PackedCut(cut, offsets);
    }

    private List<SavedCut.Partition> marksOf(TopicInfo topic) {
        return CutScope.partitions(List.of(topic)).stream()
                .map(partition -> Optional.ofNullable(marks.get(partition))
                        .orElseThrow(() -> new VoidCutException(scope.name(partition) + " has no confirmed leader")))
                .map(mark -> new SavedCut.Partition(
                        mark.startOffset(), mark.stableOffset(), mark.endOffset(), mark.term(), mark.transactional()))
                .toList();
    }

    /** Completes with what an upload waits for, or with nothing if the store has all marked logs. */
    CompletableFuture<Optional<String>> pollUploads() {
        return ask(CutStep.POLL_UPLOADS)
                .thenApply(answers -> answers.values().stream()
                        .map(TakeCutResponse::uploading)
                        .filter(Objects::nonNull)
                        .findFirst());
    }

    /** Tells all brokers that a restore now takes this cut. Never fails. */
    CompletableFuture<?> announce() {
        return client.askAll(
                context.image().brokers().keySet(), ApiKey.TAKE_CUT, request(CutStep.SAVED), CutSchedule.MIN_HOLD_MS);
    }

    private TakeCutRequest request(CutStep step) {
        return new TakeCutRequest(id, step.code, holdMs, /* defers= */ true);
    }

    private CompletableFuture<SortedMap<Integer, TakeCutResponse>> ask(CutStep step) {
        return client.<TakeCutResponse>askAll(brokers, ApiKey.TAKE_CUT, request(step), ControllerClient.TIMEOUT_MS)
                .thenApplyAsync(
                        answers -> {
                            brokers.forEach(broker -> check(broker, answers.get(broker)));
                            return answers;
                        },
                        context.loop());
    }

    private static void check(int broker, @Nullable TakeCutResponse answer) {
        if (answer == null || answer.errorCode() != ErrorCode.NONE.code()) {
            throw new VoidCutException("broker " + broker + " does not answer");
        } else if (answer.failure() != null) {
            throw new VoidCutException(answer.failure());
        }
    }
}
