package io.flotilla.broker.objectstore.write;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.config.properties.Tiering;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.broker.objectstore.undo.DeletedRange;
import io.flotilla.broker.objectstore.undo.DeletedRange.Cause;
import io.flotilla.broker.objectstore.undo.UndoList;
import io.flotilla.broker.objectstore.undo.Undoable;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.wire.format.FormatGate;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a partition's {@link UndoList}. The other jobs add records to it before they drop them from the backup, and the
 * {@link DeletionGate} spares the objects
 * that it names. As a job, it removes the ranges whose delay has ended.
 *
 * <p>Each change and each sweep reads the list from the store, because a save that failed may have taken effect.
 */
final class UndoWindow implements Job {
    private final Leadership leader;
    private final TierServices services;
    private final Runnable sweepCopies;
    private final Supplier<DeletionGate> gate;

    /** As last read or saved; null before that. */
    private @Nullable UndoList list;

    private long saves;
    private long nextCheckMs = Long.MIN_VALUE;

    /** The store has lost the ranges that were deleted up to this time, as to a lifecycle rule. */
    private long lostUntilMs;

    /** The tiered records below this offset need no further range; -1 if this term does not know yet. */
    private long notedOffset = -1;

    /** @param sweepCopies makes the {@link CopySweep} due */
    UndoWindow(Leadership leader, TierServices services, Runnable sweepCopies, Supplier<DeletionGate> gate) {
        this.gate = gate;
        this.leader = leader;
        this.services = services;
        this.sweepCopies = sweepCopies;
    }

    /** Keeps the records that a copy loses when the next one replaces it. */
    CompletableFuture<Void> keepReplaced(Generation saved, SavedGeneration next) {
        Generation kept = next.generation();
        long startOffset = next.exists() ? kept.startOffset() : leader.log().logStartOffset();
        List<RemoteObject> rest = saved.from(startOffset).objects();
        boolean isReplaced = !rest.isEmpty() && !kept.objects().contains(rest.get(0)) && !isRewrite(kept, rest.get(0));
        if (!next.exists() && !settings().enabled()) {
            return keep(DeletedRange.of(nowMs(), Cause.SWITCHED_OFF, saved, saved.endOffset()));
        }
        return keep(DeletedRange.of(nowMs(), Cause.LOG_START, saved, startOffset))
                .thenCompose(nothing -> isReplaced && leader.log().backup().isCompactedFrom(startOffset)
                        ? keep(DeletedRange.of(nowMs(), Cause.COMPACTION, saved.from(startOffset), saved.endOffset()))
                        : completedFuture(null));
    }

    /** A new generation may also begin with an erased object, but only a rewrite keeps the time of its source's upload. */
    private static boolean isRewrite(Generation next, RemoteObject first) {
        return next.isErased() && next.objects().get(0).uploadedMs() == first.uploadedMs();
    }

    /** Keeps the tiered records that the log start has passed. */
    CompletableFuture<Void> keepExpired() {
        Manifest manifest = leader.log().manifest();
        long start = leader.log().logStartOffset();
        LongFunction<DeletedRange> since = from -> DeletedRange.of(nowMs(), Cause.LOG_START, manifest, from, start);
        boolean mustAsk = notedOffset < 0 && isWanted(since.apply(0));
        return (mustAsk ? call(this::savedStartOffset) : completedFuture(notedOffset))
                .thenCompose(from -> keep(since.apply(from)))
                .thenRun(() -> notedOffset = start);
    }

    private long savedStartOffset(ObjectStore store) throws IOException {
        return StoredHistory.unlessUnreadable(
                        store, objects -> Optional.of(new Backups(objects).partition(leader.origin())))
                .map(SavedPartition::logStartOffset)
                .orElse(0L);
    }

    /** Keeps all tiered records, before the manifest forgets them. */
    CompletableFuture<Void> keepDiscarded() {
        return keepExpired()
                .thenCompose(nothing -> keep(DeletedRange.of(
                        nowMs(), Cause.SWITCHED_OFF, leader.log().manifest(), notedOffset, Long.MAX_VALUE)));
    }

    private boolean isWanted(DeletedRange range) {
        return !range.isEmpty() && delayMs() > 0;
    }

    /** A restore from the last cut needs what a partition has lost since, whatever the topic's own delay is. */
    private long delayMs() {
        long own = settings().deleteDelayMs();
        return services.hasTransactions() ? Math.max(own, services.settings().cutKeepMs()) : own;
    }

    private CompletableFuture<Void> keep(DeletedRange range) {
        if (isWanted(range)) {
            return read().thenCompose(found -> save(found.plus(range, delayMs())));
        }
        // The delay may rise again before the cuts of the time before are deleted.
        return range.isEmpty() || range.cause() == Cause.LOG_START ? completedFuture(null) : forgetAll();
    }

    /** Records that no cut up to now can be restored any more. */
    CompletableFuture<Void> forgetAll() {
        return services.allows(FormatGate.CUT_HISTORY)
                ? read().thenCompose(found -> save(found.forgetting(nowMs())))
                : completedFuture(null);
    }

    /** Whether the list named a tiered object when it was last read. That suffices to spare an object, but never to delete one. */
    boolean isKnownToKeep(Origin origin, ObjectName name) {
        return list != null && list.names(origin, name);
    }

    /** A range whose delay has not ended. */
    record HeldRange(DeletedRange range, Hold hold) {}

    List<HeldRange> holds(UndoList found) {
        return found.ranges().stream()
                .filter(range -> !isOver(range))
                .map(range -> new HeldRange(range, holdFrom(range.deletedMs())))
                .toList();
    }

    /** The hold that records get if they leave the backup now; empty if the topic has no delay. */
    Optional<Hold> nextHold() {
        return delayMs() > 0 ? Optional.of(holdFrom(nowMs())) : Optional.empty();
    }

    private Hold holdFrom(long deletedMs) {
        long delayMs = delayMs();
        return leader.replica().isCleanupPaused()
                ? Hold.indefinite(Hold.Reason.UNDO_WINDOW)
                : new Hold(Hold.Reason.UNDO_WINDOW, deletedMs + UndoList.graceMs(delayMs)).extendedBy(delayMs);
    }

    List<Undoable> undoable() {
        long nowMs = nowMs();
        return Undoable.merge(Objects.requireNonNullElse(list, UndoList.EMPTY).ranges().stream()
                .filter(range -> range.deletedMs() > lostUntilMs)
                .map(range -> Undoable.of(
                        leader.replica().topic(),
                        range.cause().label(),
                        range.deletedMs(),
                        settings().deleteDelayMs()))
                .filter(each -> each.untilMs() > nowMs));
    }

    @Override
    public String action() {
        return "update its list of deleted records";
    }

    @Override
    public boolean isDue() {
        return list == null
                || (!list.ranges().isEmpty()
                        && (services.elapsedMs() >= nextCheckMs
                                || isOver(list.ranges().get(0))));
    }

    private boolean isOver(DeletedRange range) {
        return nowMs() >= holdFrom(range.deletedMs()).untilMs();
    }

    @Override
    public CompletableFuture<?> run() {
        return read().thenCompose(found -> {
            UndoList rest = services.allows(FormatGate.CUT_HISTORY)
                    ? found.forgetting(this::isOver, delayMs())
                    : found.retain(range -> !isOver(range));
            if (rest.ranges().size() == found.ranges().size()) {
                return call(found::lostUntilMs).thenAccept(lostMs -> {
                    lostUntilMs = lostMs;
                    nextCheckMs = services.elapsedMs() + services.settings().sweepIntervalMs();
                });
            }
            UndoList over = found.retain(range -> range.tiered() && isOver(range));
            // The sweep would find these only by listing the whole partition. Formatting many keys is too slow for the
            // loop.
            return call(store -> over.keys().distinct().toList())
                    .thenCompose(keys -> gate.get().delete(keys, DeletionGate.Source.UNDO_LIST))
                    .thenCompose(deleted -> save(rest))
                    .thenRun(sweepCopies);
        });
    }

    CompletableFuture<UndoList> read() {
        return call(store -> UndoList.read(store, leader.origin()))
                .thenApply(found -> list = found)
                .exceptionallyCompose(this::replaceArchived);
    }

    /** A lifecycle rule archives only old objects, so the list in memory is at least as new. */
    private CompletableFuture<UndoList> replaceArchived(Throwable failure) {
        UndoList known = list;
        return known != null
                        && Futures.cause(failure) instanceof ObjectStoreException e
                        && e.kind() == ObjectStoreException.Kind.ARCHIVED
                ? save(known).thenApply(saved -> known)
                : CompletableFuture.failedFuture(failure);
    }

    private CompletableFuture<Void> save(UndoList next) {
        Revision revision = services.revision(leader.term(), ++saves);
        return call(store -> {
                    services.folders()
                            .save(store, UndoList.folder(leader.origin()), revision, Folders.encode(next::write));
                    return next;
                })
                .thenAccept(saved -> list = saved);
    }

    private <T> CompletableFuture<T> call(StoreCalls.Call<T> call) {
        return services.store().run(leader.replica().loop(), store -> {
            leader.requireCurrent();
            return call.run(store);
        });
    }

    private Tiering settings() {
        return leader.replica().config().tiering();
    }

    private long nowMs() {
        return services.environment().clock().millis();
    }
}
