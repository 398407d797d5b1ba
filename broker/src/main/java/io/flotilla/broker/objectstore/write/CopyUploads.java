package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.broker.objectstore.generation.Slots;
import io.flotilla.log.LogBackup;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.ObjectStoreException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.random.RandomGenerator;

/**
 * Copies an untiered log to the object store, in rounds. A round extends the saved generation up to the last stable offset, or uploads a
 * new one, and then saves the list of its objects. Until then a restore takes the previous list.
 */
final class CopyUploads implements Job {
    /** A generation is replaced beyond this multiple of the log's size, so that it and its successor stay below three times that. */
    private static final double MAX_GROWTH = 1.5;

    /** A generation is also replaced when it has this many more objects than its size explains, which would slow a restore. */
    private static final int MAX_SMALL_OBJECTS = 1_000;

    private static final int SMALL_OBJECT_BYTES = 512 << 10;

    private final Leadership leader;
    private final PartitionCopy copy;
    private final StableOffsets stable;
    private final PendingCut cut;
    private final TierServices services;
    private final Slots slots;
    private final RandomGenerator nonces;
    /** Schemas wait for neither the interval nor a slot, so that they reach the store before the records that use them. */
    private final boolean isUrgent;

    /** The last stable offset that the round aims at, and the wall-clock time at which it was that. */
    private long targetOffset;

    private long targetMs;
    /** A draft that ends earlier must not be saved: it is behind the saved one, or lacks the records that replaced compacted ones. */
    private long minEndOffset;

    private long nextRoundMs = Long.MIN_VALUE;
    private long pausedUntilMs = Long.MIN_VALUE;

    CopyUploads(
            Leadership leader,
            PartitionCopy copy,
            StableOffsets stable,
            PendingCut cut,
            TierServices services,
            Slots slots) {
        this.cut = cut;
        this.stable = stable;
        this.leader = leader;
        this.copy = copy;
        this.services = services;
        this.slots = slots;
        this.nonces = services.environment().random().newGenerator();
        this.isUrgent = leader.replica().topic().equals(TopicNames.SCHEMAS);
    }

    @Override
    public String action() {
        return "save its backup";
    }

    @Override
    public boolean isDue() {
        // After tiering is switched off, the log start first moves to the local start.
        if (copy.mode() != BackupMode.COPIED
                || leader.log().localStartOffset() > leader.log().logStartOffset()
                || services.elapsedMs() < pausedUntilMs) {
            return false;
        }
        Generation saved = copy.saved().generation();
        return copy.draft != null
                || !copy.saved().exists()
                || copy.isListLost
                || saved.startOffset() != leader.log().logStartOffset()
                || isWornOut()
                || (saved.endOffset() < leader.log().lastStableOffset()
                        && (isUrgent || cut.urges(saved.endOffset()) || services.elapsedMs() >= nextRoundMs));
    }

    @Override
    public boolean copiesRecords() {
        Generation draft = copy.draft;
        return !isUrgent && copy.isLoaded() && copy.isInStore() && (draft == null || draft.endOffset() < targetOffset);
    }

    /** Whether the next upload replaces the saved generation instead of extending it. */
    private boolean isWornOut() {
        Generation saved = copy.saved().generation();
        int objects = saved.objects().size();
        if (objects == 0) {
            return false;
        }
        boolean isOld = nowMs() - saved.objects().get(0).uploadedMs()
                >= services.settings().generationMaxAgeMs();
        return copy.mustBeReplaced()
                || copy.savedBatchBytes() > MAX_GROWTH * leader.log().sizeInBytes()
                || (objects > MAX_SMALL_OBJECTS && objects > MAX_SMALL_OBJECTS + explainedObjects())
                || (isOld && leader.log().backup().isCleanerThan(saved));
    }

    /** More than a new generation would have. */
    private long explainedObjects() {
        return leader.log().segments().size()
                + 2
                        * copy.savedBytes()
                        / Math.min(SMALL_OBJECT_BYTES, services.settings().objectBytes());
    }

    @Override
    public CompletableFuture<?> run() {
        // The plan is made in the slot, because compaction would outdate one that waited.
        return isUrgent ? step() : slots.run(leader.replica().loop(), this::step);
    }

    private CompletableFuture<Void> step() {
        leader.requireCurrent();
        if (!copy.isLoaded()) {
            return copy.load();
        } else if (!copy.isInStore()) {
            // Tells later leaders that there may be objects to sweep.
            return copy.save(Generation.EMPTY, SavedGeneration.NEVER);
        }
        Generation draft = (copy.draft == null ? beginRound() : copy.draft)
                .from(leader.log().logStartOffset());
        copy.draft = draft;
        // A long round saves its progress, so that the next leader can continue from there.
        boolean isOverdue = draft.endOffset() > minEndOffset && services.elapsedMs() >= nextRoundMs;
        if (draft.endOffset() >= targetOffset || isOverdue) {
            return finishRound(draft);
        } else if (leader.log().backup().isStale(draft)) {
            copy.draft = Generation.EMPTY;
            copy.hasGarbage = true;
        } else if (leader.log().backup().canUpload(draft.endOffset())) {
            return upload(draft);
        } else {
            pause(1);
        }
        return CompletableFuture.completedFuture(null);
    }

    private Generation beginRound() {
        Generation saved = copy.saved().generation();
        aimAtStableOffset();
        minEndOffset = saved.endOffset();
        nextRoundMs = services.elapsedMs() + services.settings().copyIntervalMs();
        if (saved.startOffset() < leader.log().logStartOffset()
                && !leader.replica().config().compact()
                && !copy.mustBeReplaced()) {
            // Retention shrinks it without an upload. The next round judges what is left.
            return saved;
        }
        return saved.startOffset() > leader.log().logStartOffset() || isWornOut() ? Generation.EMPTY : saved;
    }

    private void aimAtStableOffset() {
        targetOffset = leader.log().lastStableOffset();
        targetMs = nowMs();
        stable.sample(leader.log());
    }

    private CompletableFuture<Void> finishRound(Generation draft) {
        return copy.save(draft, targetMs).thenRun(() -> {
            copy.draft = null;
            copy.isUnverified = false;
        });
    }

    private CompletableFuture<Void> upload(Generation draft) {
        if (leader.log().backup().isCompactedFrom(draft.endOffset())) {
            aimAtStableOffset();
            // A restore would abort a replacing record without its marker.
            long compactable = leader.log().backup().compactableOffset();
            targetOffset = Math.max(targetOffset, stable.endCovering(compactable));
            minEndOffset = targetOffset;
        }
        LogBackup.Upload upload = leader.log()
                .backup()
                .nextUpload(
                        draft,
                        targetOffset,
                        leader.origin(),
                        leader.term(),
                        nonces.nextLong(),
                        services.copyRate().limit(services.settings().objectBytes()),
                        nowMs(),
                        !leader.replica().isCleanupPaused());
        return copy.call(upload::run)
                .exceptionally(failure -> explain(draft, failure))
                .thenAccept(longer -> longer.ifPresentOrElse(this::uploaded, () -> pause(1)));
    }

    /** Files that retention or another leader's snapshot took away meanwhile are not corrupt. */
    private Optional<Generation> explain(Generation draft, Throwable failure) {
        leader.requireCurrent();
        if (!(failure instanceof ObjectStoreException)
                && draft.endOffset() < leader.log().localStartOffset()) {
            return Optional.empty();
        } else if (failure instanceof DamagedLogException corruption) {
            leader.replica().damaged(corruption.damage());
        }
        throw new CompletionException(failure);
    }

    private void uploaded(Generation longer) {
        copy.draft = longer;
        long bytes = longer.objects().getLast().size();
        services.copyRate().record(bytes);
        services.metrics().uploadedBytes.add(bytes);
        services.metrics().uploadedObjects.increment();
        // New records are in the page cache, and a backup that yielded to their producers would never catch up.
        if (!isUrgent && longer.endOffset() < minEndOffset) {
            pause(leader.replica().directory().background().record(bytes));
        }
    }

    /** The job continues at the first poll after this time. */
    private void pause(long ms) {
        pausedUntilMs = services.elapsedMs() + ms;
    }

    private long nowMs() {
        return services.environment().clock().millis();
    }
}
