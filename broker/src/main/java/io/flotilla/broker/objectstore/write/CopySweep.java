package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.objectstore.generation.Generations;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes the objects of a partition's copy that no restore will read: replaced generations, expired records, failed uploads, and the
 * whole copy once the topic no longer asks for it.
 *
 * <p>It first saves the generation, which overrules late saves of this and earlier terms. Then it confirms its leadership, so every
 * successor reads that save or a later one, and cannot build on the objects that go.
 */
final class CopySweep implements Job {
    private final Leadership leader;
    private final UndoWindow undo;
    private final ReplicaView replica;
    private final PartitionCopy copy;
    private final ManifestBackup manifest;
    private final TierServices services;
    private long dueMs;

    CopySweep(Leadership leader, UndoWindow undo, PartitionCopy copy, ManifestBackup manifest, TierServices services) {
        this.leader = leader;
        this.undo = undo;
        this.replica = leader.replica();
        this.copy = copy;
        this.manifest = manifest;
        this.services = services;
        // Spread out, because a broker often gains many leaderships at once.
        this.dueMs = services.elapsedMs()
                + services.environment()
                        .random()
                        .newGenerator()
                        .nextLong(services.settings().sweepIntervalMs());
    }

    @Override
    public String action() {
        return "delete old objects of its backup";
    }

    @Override
    public boolean isDue() {
        boolean isTime = services.elapsedMs() >= dueMs;
        if (!copy.isLoaded()) {
            return (isTime || copy.hasGarbage) && copy.mode() != BackupMode.COPIED;
        }
        return copy.isInStore() && (isTime || copy.hasGarbage || isUnwanted());
    }

    /** When tiering takes over, the copy stays until the saved manifest reaches as far. */
    private boolean isUnwanted() {
        return (copy.saved().exists() || copy.draft != null)
                && switch (copy.mode()) {
                    case NONE -> !replica.isCleanupPaused();
                    case TIERED ->
                        manifest.savedEndOffset() >= copy.saved().generation().endOffset();
                    case COPIED -> false;
                };
    }

    @Override
    public CompletableFuture<?> run() {
        if (!copy.isLoaded()) {
            return copy.load();
        }
        SavedGeneration kept = copy.saved();
        if (isUnwanted()) {
            kept = SavedGeneration.NONE;
            copy.draft = null;
        }
        return copy.save(kept.generation(), kept.savedMs())
                .thenCompose(nothing -> leader.confirm())
                .thenCompose(nothing -> copy.call(this::list))
                .thenCompose(this::sweep);
    }

    /** Objects up to {@code supersededTerm} may be the only copy of records that a forced recovery lost. */
    private record Listing(List<String> keys, int supersededTerm) {}

    private Listing list(ObjectStore store) throws IOException {
        Generations generations = new Generations(store, leader.origin());
        return new Listing(
                generations.objectKeys(),
                generations.superseded().orElse(SavedGeneration.NONE).lastUploadTerm());
    }

    private CompletableFuture<Void> sweep(Listing listed) {
        Set<String> unnamed = new LinkedHashSet<>(listed.keys());
        copy.saved().generation().objects().forEach(object -> unnamed.remove(object.copyKey()));
        if (copy.draft != null) {
            copy.draft.objects().forEach(object -> unnamed.remove(object.copyKey()));
        }
        List<String> garbage = unnamed.stream()
                .filter(key -> mayDelete(key, listed.supersededTerm()))
                .toList();
        return undo.unneeded(garbage)
                .thenCompose(keys -> services.store().delete(replica.loop(), keys))
                .thenRun(() -> {
                    copy.hasGarbage = false;
                    dueMs = services.elapsedMs() + services.settings().sweepIntervalMs();
                });
    }

    private boolean mayDelete(String key, int supersededTerm) {
        return ObjectName.parse(key.substring(key.lastIndexOf('/') + 1))
                .filter(name -> name.term() > supersededTerm && name.term() <= leader.term())
                .filter(name ->
                        !copy.replaced().spares(name, copy.saved().generation().objects()))
                .isPresent();
    }
}
