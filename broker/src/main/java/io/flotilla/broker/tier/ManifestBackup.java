package io.flotilla.broker.tier;

import io.flotilla.broker.tier.backup.Backups;
import io.flotilla.broker.tier.backup.Revision;
import io.flotilla.broker.tier.backup.SavedPartition;
import java.util.concurrent.CompletableFuture;

/**
 * Copies the committed manifest to the object store, for a restore. New objects wait for the backup interval, because each save writes
 * the whole manifest. A new log start does not wait, so that deleted records do not come back.
 */
final class ManifestBackup implements Job {
    private final Leadership leader;
    private final UndoWindow undo;
    private final TierServices services;

    // As last saved in this term; -1 before that.
    private long savedStart = -1;
    private long savedEnd = -1;

    private long dueMs;

    ManifestBackup(Leadership leader, UndoWindow undo, TierServices services) {
        this.leader = leader;
        this.undo = undo;
        this.services = services;
    }

    @Override
    public String action() {
        return "save the manifest";
    }

    @Override
    public boolean isDue() {
        if (!leader.replica().isTiered()) {
            return false;
        }
        return leader.log().logStartOffset() != savedStart
                || (leader.log().manifest().endOffset() != savedEnd && services.elapsedMs() >= dueMs);
    }

    @Override
    public CompletableFuture<?> run() {
        SavedPartition partition =
                new SavedPartition(leader.log().logStartOffset(), leader.log().manifest());
        Revision revision = services.revision(leader.term(), leader.log().committedIndex());
        return undo.keepExpired()
                .thenCompose(nothing -> services.store().run(leader.replica().loop(), store -> {
                    leader.requireCurrent();
                    if (!new Backups(store).savePartition(leader.origin(), revision, partition)) {
                        throw new IllegalStateException(Backups.describeNewer(Backups.manifestFolder(leader.origin())));
                    }
                    return partition;
                }))
                .thenAccept(this::saved);
    }

    /** Where a restore from the manifest would end; -1 before this term's first save. */
    long savedEndOffset() {
        return Math.max(savedStart, savedEnd);
    }

    /** Makes the next save due, because the store has lost the last. */
    void forget() {
        savedStart = -1;
        savedEnd = -1;
    }

    private void saved(SavedPartition partition) {
        savedStart = partition.logStartOffset();
        savedEnd = partition.manifest().endOffset();
        dueMs = services.elapsedMs() + services.settings().backupIntervalMs();
    }
}
