package io.flotilla.broker.objectstore.cluster;

import static io.flotilla.wire.message.Message.ZERO_UUID;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.config.properties.UploadProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.cut.CutAttempt;
import io.flotilla.broker.cut.CutLeader;
import io.flotilla.broker.cut.CutStep;
import io.flotilla.broker.cut.HoldLimit;
import io.flotilla.broker.cut.TakenCut;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.objectstore.backup.CutFolder;
import io.flotilla.broker.objectstore.backup.CutHistory;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.broker.objectstore.backup.PackedCut;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.write.TierSettings;
import io.flotilla.broker.request.ControllerClient;
import io.flotilla.log.model.Deadlines;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.message.SavedTopic;
import io.flotilla.wire.message.TakeCutRequest;
import io.flotilla.wire.message.TakeCutResponse;
import io.flotilla.wire.message.TakeCutResponse.Mark;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has the metadata leader take one cut at a time, and save it once the store has its records. Runs on the metadata loop. */
final class CutBackups {
    private static final Logger LOG = LoggerFactory.getLogger(CutBackups.class);
    /** How long a stop waits for its cut. Docker kills a process 10 s after it has asked it to stop. */
    private static final long LAST_CUT_MS = 5_000;
    /** The time between two polls while a stop waits. */
    private static final long HURRY_MS = 50;

    /** A cut that waits for its uploads. {@code image} is the metadata after it, and {@code revision} its revision. */
    private record Pending(CutAttempt attempt, PackedCut cut, MetadataImage image, Revision revision) {}

    private final BackupContext context;
    private final ControllerClient client;
    private final CutLeader leader;
    private final StateTakeover takeover;
    private final LongPredicate isMetadataSaved;
    private final CutExpiry expiry;
    private final CutSchedule schedule;
    private final HoldLimit limit = new HoldLimit();

    private @Nullable Pending pending;
    /** Null between attempts. */
    private @Nullable CutAttempt attempt;

    private CompletableFuture<Void> polling = completedFuture(null);
    /** Completes when the next attempt ends. Null unless a broker waits for that to stop. */
    private @Nullable CompletableFuture<Void> nextRequested;
    /** The same for the attempt under way. */
    private CompletableFuture<Void> requested = completedFuture(null);

    private @Nullable String obstacle;

    /** @param isMetadataSaved whether the store has the topics' definitions as of a metadata offset */
    CutBackups(
            BackupContext context,
            ControllerClient client,
            CutLeader leader,
            StateTakeover takeover,
            LongPredicate isMetadataSaved) {
        this.context = context;
        this.client = client;
        this.leader = leader;
        this.takeover = takeover;
        this.isMetadataSaved = isMetadataSaved;
        this.expiry = new CutExpiry(context);
        this.schedule = new CutSchedule(context.tier().settings().cutIntervalMs());
    }

    /** What has kept this metadata leader from saving a newer cut, in words for the operator. */
    Optional<String> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    /** See {@link CutExpiry#oldestMs}. */
    long oldestKeptMs() {
        return expiry.oldestMs();
    }

    /** Takes, saves or deletes cuts if that is due. */
    CompletableFuture<Void> poll() {
        if (polling.isDone()) {
            polling = advance().thenComposeAsync(nothing -> expiry.poll(), context.loop());
        }
        return polling;
    }

    /** Asks the metadata leader for a cut, because a restore would give up the transactions since the last one. Never fails. */
    CompletableFuture<?> requestLast() {
        if (!BackupScope.isNeeded(context)
                || !context.tier().allows(FormatGate.CUT_HISTORY)
                || context.tier().store().problem() != null) {
            return completedFuture(null);
        }
        return Futures.orElse(
                client.ask(ApiKey.TAKE_CUT, request(CutStep.REQUEST)).thenApply(response -> true),
                false,
                context.loop(),
                LAST_CUT_MS);
    }

    private static TakeCutRequest request(CutStep step) {
        return TakeCutRequest.builder().step(step.code).build();
    }

    /** Answers {@link #requestLast}. Completes once an attempt that began after the call has ended, or the time is over. */
    CompletableFuture<Void> takeSoon() {
        if (nextRequested == null || nextRequested.isDone()) {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            nextRequested = ended;
            context.loop().schedule(() -> ended.complete(null), LAST_CUT_MS);
            hurry(ended);
            return ended;
        }
        return nextRequested;
    }

    private void hurry(CompletableFuture<Void> ended) {
        if (!ended.isDone()) {
            // The periodic poll reports failures.
            var _ = poll();
            context.loop().schedule(() -> hurry(ended), HURRY_MS);
        }
    }

    private CompletableFuture<Void> advance() {
        MetadataImage image = context.image();
        Revision revision = context.revision(image);
        if (revision == null
                || image.backupId().equals(ZERO_UUID)
                || !(BackupScope.isNeeded(context) || BackupScope.isKept(context))) {
            pending = null;
            obstacle = null;
            acceptRequests();
            requested.complete(null);
            return completedFuture(null);
        }
        long nowMs = context.tier().elapsedMs();
        CompletableFuture<Void> done;
        if (pending != null && pending.revision().term() == revision.term()) {
            done = saveOnceUploaded(pending);
        } else if (schedule.isDue(nowMs) || (nextRequested != null && !nextRequested.isDone())) {
            done = leader.inTurn(() -> take(revision.term()));
        } else {
            return schedule.watches(nowMs) ? watch() : completedFuture(null);
        }
        return done.exceptionallyAsync(this::abandon, context.loop());
    }

    private void acceptRequests() {
        requested.complete(null);
        requested = Objects.requireNonNullElse(nextRequested, requested);
        nextRequested = null;
    }

    private CompletableFuture<Void> watch() {
        if (!context.tier().hasTransactions() || !context.tier().allows(FormatGate.CUT_HISTORY)) {
            return completedFuture(null);
        }
        return client.<TakeCutResponse>askAll(
                        context.image().brokers().keySet(), ApiKey.TAKE_CUT, request(CutStep.WATCH), HoldLimit.MIN_MS)
                .thenAcceptAsync(
                        answers ->
                                schedule.watched(context.tier().elapsedMs(), CutAttempt.activityOf(answers.values())),
                        context.loop());
    }

    private CompletableFuture<Void> take(int term) {
        pending = null;
        acceptRequests();
        schedule.begun(context.tier().elapsedMs());
        CutAttempt begun = CutAttempt.forBackup(leader, limit, () -> BackupScope.of(context));
        attempt = begun;
        return begun.take()
                .thenAccept(cut -> pending = new Pending(
                        begun,
                        toSaved(cut),
                        context.image(),
                        context.tier().revision(term, context.image().offset())));
    }

    private PackedCut toSaved(TakenCut cut) {
        MetadataImage image = cut.image();
        List<SavedCut.Topic> topics = image.topics().stream()
                .filter(topic -> !BackupMode.isExcluded(topic.name()))
                .map(topic -> toSaved(topic, cut.marks().get(topic.id())))
                .toList();
        List<SavedCut.Position> positions = new ArrayList<>();
        cut.readAt().forEach((coordinator, highWatermark) -> {
            TopicInfo internal = Objects.requireNonNull(image.topic(coordinator.topicId()));
            String folder = OffsetFolders.prefix(image.clusterId(), internal, coordinator.partition());
            positions.add(new SavedCut.Position(folder, highWatermark));
        });
        TierSettings settings = context.tier().settings();
        long delayMs = context.layers().apply(image).value(UploadProperties.DELETE_DELAY_MS);
        long nowMs = context.nowMs();
        long keptMs = Deadlines.after(nowMs, Math.max(delayMs, settings.cutKeepMs()));
        return new PackedCut(
                new SavedCut(nowMs, nowMs + settings.cutFreshMs(), keptMs, topics, List.of(), positions),
                cut.offsets());
    }

    /** @param marks null unless the cut covers the topic */
    private static SavedCut.Topic toSaved(TopicInfo topic, @Nullable List<Mark> marks) {
        List<SavedCut.Partition> partitions = Stream.ofNullable(marks)
                .flatMap(List::stream)
                .map(mark -> new SavedCut.Partition(
                        mark.startOffset(), mark.stableOffset(), mark.endOffset(), mark.term(), mark.transactional()))
                .toList();
        return new SavedCut.Topic(topic.id(), marks != null, partitions);
    }

    private CompletableFuture<Void> saveOnceUploaded(Pending next) {
        return next.attempt().ask(CutStep.POLL_UPLOADS).thenCompose(answers -> {
            Optional<String> uploading = answers.values().stream()
                    .map(TakeCutResponse::uploading)
                    .filter(Objects::nonNull)
                    .findFirst();
            if (uploading.isEmpty() && isMetadataSaved.test(next.revision().position())) {
                return save(next);
            }
            obstacle = uploading.orElse("the topics' definitions are not saved yet");
            return completedFuture(null);
        });
    }

    private CompletableFuture<Void> save(Pending next) {
        return saveAsNewest(next)
                .thenCompose(saved -> keep(next))
                .thenCompose(saved -> {
                    pending = null;
                    obstacle = null;
                    attempt = null;
                    schedule.saved(next.attempt().activity());
                    requested.complete(null);
                    return client.askAll(
                            context.image().brokers().keySet(),
                            ApiKey.TAKE_CUT,
                            next.attempt().request(CutStep.SAVED),
                            HoldLimit.MIN_MS);
                })
                .thenRun(() -> {});
    }

    /** Without transactions, a restore of the newest state takes all that is saved, and must find no cut. */
    private CompletableFuture<?> saveAsNewest(Pending next) {
        if (!context.tier().hasTransactions()) {
            return completedFuture(null);
        }
        String folder = CutFolder.prefix(next.image().clusterId(), next.image().backupId());
        boolean packs = context.tier().allows(FormatGate.CUT_HISTORY);
        return takeover.ensure(folder, PartitionId.METADATA, next.revision().term())
                .thenCompose(nothing -> context.call(store -> {
                    if (packs) {
                        CutFolder.save(store, context.writer(), folder, next.revision(), next.cut());
                    } else {
                        CutFolder.save(
                                store,
                                context.writer(),
                                folder,
                                next.revision(),
                                next.cut().unpack());
                    }
                    return folder;
                }));
    }

    private CompletableFuture<Void> keep(Pending next) {
        MetadataImage image = next.image();
        if (!BackupScope.isKept(context) || !image.features().allows(FormatGate.CUT_HISTORY)) {
            return completedFuture(null);
        }
        ConfigLayers layers = context.layers().apply(image);
        return context.call(store -> {
                    Map<UUID, SavedTopic> topics = new LinkedHashMap<>();
                    for (SavedCut.Topic topic : next.cut().marks().topics()) {
                        TopicInfo info = Objects.requireNonNull(image.topic(topic.topicId()));
                        topics.put(info.id(), MetadataBackups.describe(info, image, layers));
                    }
                    new CutHistory(store, image.clusterId(), image.backupId()).save(next.cut(), topics);
                    return next.cut().marks().takenMs();
                })
                .thenAccept(expiry::saved);
    }

    private @Nullable Void abandon(Throwable failure) {
        pending = null;
        obstacle = String.valueOf(Futures.cause(failure).getMessage());
        schedule.failed(context.tier().elapsedMs(), attempt != null && attempt.hasUsedUpHold());
        attempt = null;
        requested.complete(null);
        LOG.debug("A cut is void, and the next one follows: {}", obstacle);
        return null;
    }
}
