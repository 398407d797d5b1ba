package io.flotilla.broker.cut;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.ControllerClient;
import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.TakeCutRequest;
import io.flotilla.wire.message.TakeCutResponse;
import io.flotilla.wire.message.TakeCutResponse.Mark;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One attempt of the metadata leader to take a cut. Its futures fail with the reason if the cut is void. Runs on the metadata loop. */
public final class CutAttempt {
    private final CutLeader leader;
    private final HoldLimit limit;
    private final long id;
    private final boolean isForLinks;
    private final Supplier<CutScope> currentScope;
    private final CutScope scope;
    /** Only those that lead something, because a broker that is down would use up the hold. */
    private final Set<Integer> brokers = new TreeSet<>();

    private final List<PackedOffsets> offsets = new ArrayList<>();
    private final SequencedMap<PartitionId, Long> readAt = new LinkedHashMap<>();
    private final Map<PartitionId, Mark> marks = new HashMap<>();
    /** The broker of each transaction coordinator that holds its commits. */
    private Map<PartitionId, Integer> holders = Map.of();

    private Map<PartitionId, Long> activity = Map.of();
    private int holdMs = HoldLimit.MIN_MS;
    private boolean hasUsedUpHold;
    private long heldNanos;

    private CutAttempt(CutLeader leader, HoldLimit limit, boolean isForLinks, Supplier<CutScope> currentScope) {
        this.leader = leader;
        this.limit = limit;
        this.id = leader.newCutId();
        this.isForLinks = isForLinks;
        this.currentScope = currentScope;
        this.scope = currentScope.get();
    }

    /** An attempt whose marks begin uploads. {@code scope} must follow the newest metadata. */
    public static CutAttempt forBackup(CutLeader leader, HoldLimit limit, Supplier<CutScope> scope) {
        return new CutAttempt(leader, limit, false, scope);
    }

    static CutAttempt forLinks(CutLeader leader, HoldLimit limit, boolean withOffsets) {
        return new CutAttempt(leader, limit, true, () -> CutScope.forLinks(leader.image(), withOffsets));
    }

    /** Takes the cut. Call it once, {@linkplain CutLeader#inTurn in turn}. */
    public CompletableFuture<TakenCut> take() {
        return CompletableFuture.completedFuture(leader.leaders)
                .thenAccept(this::findBrokers)
                .thenCompose(nothing -> probe())
                .thenCompose(nothing -> holdAndMark()
                        .exceptionallyCompose(failure -> release()
                                .handle((answers, another) -> failure)
                                .thenCompose(CompletableFuture::failedFuture)))
                .thenCompose(nothing -> release())
                .thenAccept(answers -> {
                    if (!coordinators(answers, scope.transactionCoordinators(), "lost its hold on commits")
                            .equals(holders)) {
                        throw new VoidCutException("a transaction coordinator has moved");
                    }
                    answers.values().forEach(this::addResults);
                })
                // A deposed leader would miss a new topic, or the first transactional producer.
                .thenCompose(nothing -> leader.confirm())
                .thenApplyAsync(confirmed -> result(), leader.loop);
    }

    private void findBrokers(LeaderTable leaders) {
        Stream.of(scope.transactionCoordinators(), scope.groupCoordinators(), scope.logs())
                .flatMap(List::stream)
                .forEach(partition -> {
                    LeaderTable.Leader known = leaders.leader(partition);
                    if (known == null) {
                        throw scope.voidedBy(partition, "has no leader");
                    }
                    brokers.add(known.brokerId());
                });
    }

    /** Measures the round trips. A broker that does not answer ends the attempt before any commit waits. */
    private CompletableFuture<Void> probe() {
        long startMs = elapsedMs();
        return scope.transactionCoordinators().isEmpty()
                ? CompletableFuture.completedFuture(null)
                : ask(CutStep.RELEASE).thenAccept(answers -> holdMs = limit.after(elapsedMs() - startMs));
    }

    private CompletableFuture<Void> holdAndMark() {
        long startNanos = leader.nanoTime();
        boolean holds = !scope.transactionCoordinators().isEmpty();
        CompletableFuture<Void> held = holds ? hold() : Futures.done();
        return held.thenCompose(nothing -> readAndMark()).whenComplete((_, _) -> {
            long nanos = leader.nanoTime() - startNanos;
            hasUsedUpHold = holds && nanos >= holdNanos();
            heldNanos = Math.min(nanos, holdNanos());
        });
    }

    private CompletableFuture<Void> hold() {
        return ask(CutStep.HOLD_COMMITS).thenAccept(answers -> {
            holders = coordinators(
                    answers, scope.transactionCoordinators(), "has moved, or has a commit without its markers");
            activity = activityOf(answers.values());
        });
    }

    private CompletableFuture<SortedMap<Integer, TakeCutResponse>> release() {
        return ask(CutStep.RELEASE).whenComplete((answers, failure) -> {
            boolean mayHaveExpired =
                    failure != null || !activityOf(answers.values()).keySet().containsAll(holders.keySet());
            if (mayHaveExpired && !scope.transactionCoordinators().isEmpty()) {
                heldNanos = holdNanos();
            }
        });
    }

    private long holdNanos() {
        return TimeUnit.MILLISECONDS.toNanos(holdMs);
    }

    private CompletableFuture<Void> readOffsets() {
        if (isForLinks && scope.offsetTopics().isEmpty()) {
            return Futures.done();
        }
        return ask(CutStep.READ_OFFSETS).thenAccept(answers -> {
            // A broker of release 0.9.0 defers nothing.
            answers.values()
                    .forEach(answer -> answer.coordinators()
                            .forEach(each -> addReader(each.topicId(), each.partition(), each.highWatermark())));
            answers.values().forEach(this::addResults);
        });
    }

    private CompletableFuture<Void> readAndMark() {
        long startMs = elapsedMs();
        return readOffsets().thenCompose(nothing -> ask(CutStep.MARK_LOGS)).thenAccept(answers -> {
            limit.worked(elapsedMs() - startMs);
            answers.values().forEach(this::addResults);
        });
    }

    private long elapsedMs() {
        return leader.nanoTime() / 1_000_000;
    }

    /** The high watermark of each transaction coordinator that these responses list. */
    public static Map<PartitionId, Long> activityOf(Collection<TakeCutResponse> answers) {
        return answers.stream()
                .flatMap(answer -> answer.coordinators().stream())
                .collect(Collectors.toMap(
                        each -> new PartitionId(each.topicId(), each.partition()),
                        TakeCutResponse.Coordinator::highWatermark,
                        Math::max));
    }

    /** The {@link #activityOf activity} as of the hold. */
    public Map<PartitionId, Long> activity() {
        return activity;
    }

    /** For how long the attempt has held commits. Without transactions, how long it took to read and mark. */
    long heldNanos() {
        return heldNanos;
    }

    public boolean hasUsedUpHold() {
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
        if (readAt.put(partition, highWatermark) != null) {
            throw scope.voidedBy(partition, "has changed its leader");
        }
    }

    private void add(Mark mark) {
        PartitionId partition = new PartitionId(mark.topicId(), mark.partition());
        if (marks.put(partition, mark) != null) {
            throw scope.voidedBy(partition, "has changed its leader");
        }
    }

    /** Returns the broker of each expected coordinator. Exactly one must have answered for it. */
    private Map<PartitionId, Integer> coordinators(
            Map<Integer, TakeCutResponse> answers, List<PartitionId> expected, String otherwise) {
        Map<PartitionId, Integer> found = new HashMap<>();
        answers.forEach((broker, answer) -> answer.coordinators().forEach(each -> {
            PartitionId partition = new PartitionId(each.topicId(), each.partition());
            if (found.put(partition, broker) != null) {
                throw scope.voidedBy(partition, "has changed its leader");
            }
        }));
        for (PartitionId partition : expected) {
            if (!found.containsKey(partition)) {
                throw scope.voidedBy(partition, otherwise);
            }
        }
        return found;
    }

    private TakenCut result() {
        for (PartitionId coordinator : scope.groupCoordinators()) {
            if (!readAt.containsKey(coordinator)) {
                throw scope.voidedBy(coordinator, "has no confirmed leader");
            }
        }
        // A partition that the cut does not list counts as created after it.
        CutScope now = currentScope.get();
        if (!now.logs().equals(scope.logs())
                || !now.groupCoordinators().equals(scope.groupCoordinators())
                || !now.transactionCoordinators().equals(scope.transactionCoordinators())) {
            throw new VoidCutException("the cluster's topics have changed");
        }
        Map<UUID, List<Mark>> byTopic = new HashMap<>();
        scope.covered().forEach(topic -> byTopic.put(topic.id(), marksOf(topic)));
        return new TakenCut(now.image(), byTopic, offsets, readAt);
    }

    private List<Mark> marksOf(TopicInfo topic) {
        return CutScope.partitions(List.of(topic)).stream()
                .map(partition -> Optional.ofNullable(marks.get(partition))
                        .orElseThrow(() -> scope.voidedBy(partition, "has no confirmed leader")))
                .toList();
    }

    /** The request for a step of this cut. */
    public TakeCutRequest request(CutStep step) {
        return new TakeCutRequest(id, step.code, holdMs, /* defers= */ true, isForLinks);
    }

    /** Sends a step to the brokers that take part, and completes with their responses by broker id. Fails if any of them does. */
    public CompletableFuture<SortedMap<Integer, TakeCutResponse>> ask(CutStep step) {
        return leader.client
                .<TakeCutResponse>askAll(brokers, ApiKey.TAKE_CUT, request(step), ControllerClient.TIMEOUT_MS)
                .thenApplyAsync(
                        answers -> {
                            brokers.forEach(broker -> check(broker, answers.get(broker)));
                            return answers;
                        },
                        leader.loop);
    }

    private static void check(int broker, @Nullable TakeCutResponse answer) {
        if (answer == null || answer.errorCode() != ErrorCode.NONE.code()) {
            throw new VoidCutException("broker " + broker + " does not answer");
        } else if (answer.failure() != null) {
            throw new VoidCutException(answer.failure());
        }
    }
}
