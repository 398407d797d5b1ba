package io.flotilla.broker.objectstore.write;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.broker.objectstore.generation.Generations;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.broker.objectstore.generation.SupersededHistory;
import io.flotilla.broker.objectstore.undo.UndoList;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A leader's first work in the store. If the store has what the log cannot explain, as after a restore or a forced recovery, the leader
 * keeps that as a {@link SupersededHistory}, and makes its own saves the newest. It need not know that a restore has happened.
 *
 * <p>A successor's saves look the same. So the leader reads first, then confirms its leadership, and changes only what it has read.
 */
final class Takeover implements Job {
    private static final Logger LOG = LoggerFactory.getLogger(Takeover.class);

    private final Leadership leader;
    private final Origin origin;
    private final PartitionCopy copy;
    private final UndoWindow undo;
    private final TierServices services;
    private final BooleanSupplier usesStore;
    private boolean done;
    private Optional<RemoteObject> lastSaved = Optional.empty();

    /** @param outranking the revisions that would hide this leader's saves */
    private record Found(StoredHistory history, List<Listed> outranking) {}

    Takeover(Leadership leader, PartitionCopy copy, UndoWindow undo, TierServices services, BooleanSupplier usesStore) {
        this.leader = leader;
        this.origin = leader.origin();
        this.copy = copy;
        this.undo = undo;
        this.services = services;
        this.usesStore = usesStore;
    }

    @Override
    public String action() {
        return "continue its backup";
    }

    /** No other job may run while this one is due. */
    @Override
    public boolean isDue() {
        return !done && usesStore.getAsBoolean();
    }

    boolean isDone() {
        return done;
    }

    /** The last object of the manifest that earlier leaders of this history saved. */
    Optional<RemoteObject> lastSaved() {
        return lastSaved;
    }

    @Override
    public CompletableFuture<?> run() {
        long ownEndOffset = leader.log().manifest().endOffset();
        return copy.call(store -> read(store, ownEndOffset))
                .thenCompose(found -> hasForeignCopy(found.history()).thenCompose(foreign -> takeOver(found, foreign)))
                .thenRun(() -> {
                    copy.unload();
                    done = true;
                });
    }

    private Found read(ObjectStore store, long ownEndOffset) throws IOException {
        List<Listed> outranking = new ArrayList<>();
        for (String folder :
                List.of(Backups.manifestFolder(origin), Generations.folder(origin), UndoList.folder(origin))) {
            outranking.addAll(new Folders(store).fromTerm(folder, leader.term()));
        }
        return new Found(StoredHistory.read(store, origin, ownEndOffset), outranking);
    }

    /**
     * When a restore is undone, the two histories may have used the same terms for the same offsets, so that only their records differ.
     * Compaction and rewrites also change batches, so where they have reached the copy's last batch, a new generation replaces the copy unchecked.
     */
    private CompletableFuture<Boolean> hasForeignCopy(StoredHistory history) {
        leader.requireCurrent();
        boolean isForeign = history.hasForeignCopy(leader);
        long last = history.copy().generation().endOffset() - 1;
        if (isForeign
                || history.kept().isEmpty()
                || last < Math.max(leader.log().logStartOffset(), leader.log().localStartOffset())) {
            return completedFuture(isForeign);
        }
        if (history.endsWithRewrite()
                || last < history.copy().generation().cleanedOffset()
                || leader.log().backup().isCompactedFrom(last)) {
            copy.isUnverified = true;
            return completedFuture(false);
        }
        return copy.call(history::lastCopiedChecksum)
                .thenCompose(saved -> leader.replica().readCommitted(last, 1).thenApply(batches -> {
                    OptionalLong own = StoredHistory.checksumAt(batches, last);
                    batches.release();
                    return saved.isPresent() && own.isPresent() && !saved.equals(own);
                }));
    }

    private CompletableFuture<?> takeOver(Found found, boolean hasForeignCopy) {
        leader.requireCurrent();
        StoredHistory history = found.history();
        boolean hasForeignObjects = history.hasForeignObjects(leader);
        lastSaved = hasForeignObjects ? Optional.empty() : history.lastSaved();
        if (!hasForeignObjects && !hasForeignCopy && found.outranking().isEmpty()) {
            return completedFuture(null);
        }
        SavedPartition own =
                new SavedPartition(leader.log().logStartOffset(), leader.log().manifest());
        Revision first = services.revision(leader.term(), 0);
        boolean isForeign = hasForeignObjects || hasForeignCopy;
        // If the undo list is unreadable, this must fail before each retry keeps the history again.
        return (isForeign ? undo.read() : completedFuture(UndoList.EMPTY))
                .thenCompose(list -> leader.confirm())
                .thenCompose(confirmed -> copy.call(store -> {
                    if (isForeign) {
                        keep(store, history);
                    }
                    new Folders(store).demote(found.outranking(), first);
                    return first;
                }))
                // New records will reuse the offsets that the kept cuts name.
                .thenCompose(demoted -> isForeign ? undo.forgetAll() : completedFuture(null))
                .thenCompose(nothing -> copy.call(store -> {
                    if (hasForeignObjects) {
                        new Backups(store).savePartition(origin, first, own);
                    }
                    if (hasForeignCopy) {
                        new Generations(store, origin)
                                .save(
                                        new SavedGeneration(leader.term(), SavedGeneration.NEVER, Generation.EMPTY),
                                        first);
                    }
                    return first;
                }));
    }

    private void keep(ObjectStore store, StoredHistory history) throws IOException {
        long nowMs = services.environment().clock().millis();
        history.whole(store).save(store, origin, nowMs);
        LOG.warn(
                "{}: the object store is ahead of the log, as after a restore. Keeping its history as {}, and starting a new backup",
                leader.replica().name(),
                SupersededHistory.folder(origin, nowMs));
    }
}
