package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.ListWriter;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import java.util.concurrent.CompletableFuture;

/**
 * Copies the committed manifest to the object store, for a restore. New objects wait for the backup interval or a cut, and so do merges.
 * A new log start does not wait, so that deleted records do not come back.
 */
final class ManifestBackup implements Job {
    private final Leadership leader;
    private final UndoWindow undo;
    private final StableOffsets stable;
    private final PendingCut cut;
    private final TierServices services;
    private final ListWriter writer;
    private final ReplacedObjects replaced;

    // As last saved in this term; -1 before that.
    private long savedStart = -1;
    private long savedEnd = -1;

    private long dueMs;

    ManifestBackup(Leadership leader, UndoWindow undo, StableOffsets stable, PendingCut cut, TierServices services) {
        this.cut = cut;
        this.stable = stable;
        this.leader = leader;
        this.undo = undo;
        this.services = services;
        this.writer = new ListWriter(services.folders(), Backups.manifestFolder(leader.origin()));
        this.replaced = new ReplacedObjects(services);
    }

    ReplacedObjects replaced() {
        return replaced;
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
        long end = leader.log().manifest().endOffset();
        return leader.log().logStartOffset() != savedStart
                || (end != savedEnd && cut.isCompletedBy(end))
                || ((end != savedEnd || replaced.awaitsSave()) && services.elapsedMs() >= dueMs);
    }

    @Override
    public CompletableFuture<?> run() {
        Manifest manifest = leader.log().manifest();
        long stableOffset = stable.at(manifest.endOffset());
        SavedPartition partition = new SavedPartition(leader.log().logStartOffset(), manifest, stableOffset);
        Revision revision = services.revision(leader.term(), leader.log().committedIndex());
        return undo.keepExpired()
                .thenCompose(nothing -> services.store().run(leader.replica().loop(), store -> {
                    leader.requireCurrent();
                    if (!save(store, revision, partition)) {
                        throw new IllegalStateException(Backups.describeNewer(Backups.manifestFolder(leader.origin())));
                    }
                    return partition;
                }))
                .thenAccept(this::saved);
    }

    private boolean save(ObjectStore store, Revision revision, SavedPartition partition) throws ObjectStoreException {
        return writer.save(
                store,
                revision,
                partition.manifest().objects(),
                services.maxInlineObjects(),
                (out, inline) -> partition.withObjects(inline).writeWithStableOffset(out));
    }

    /** The log start of this term's last save; -1 before the first. */
    long savedStartOffset() {
        return savedStart;
    }

    /** Where a restore from the manifest would end; -1 before this term's first save. */
    long savedEndOffset() {
        return Math.max(savedStart, savedEnd);
    }

    /** Makes the next save due, because the store has lost the last. */
    void forget() {
        writer.forget();
        savedStart = -1;
        savedEnd = -1;
    }

    private void saved(SavedPartition partition) {
        replaced.saved();
        savedStart = partition.logStartOffset();
        savedEnd = partition.manifest().endOffset();
        dueMs = services.elapsedMs() + services.settings().backupIntervalMs();
    }
}
