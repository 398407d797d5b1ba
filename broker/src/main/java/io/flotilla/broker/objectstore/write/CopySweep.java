package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.objectstore.generation.Generations;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.broker.replica.ReplicaView;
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
    private final DeletionGate gate;
    private final ReplicaView replica;
    private final PartitionCopy copy;
    private final ManifestBackup manifest;
    private final TierServices services;
    private long dueMs;

    CopySweep(
            Leadership leader, DeletionGate gate, PartitionCopy copy, ManifestBackup manifest, TierServices services) {
        this.leader = leader;
        this.gate = gate;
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
        // Each sweep also proposes all that the store has refused before, so new garbage then waits for the interval.
        return copy.isInStore() && (isTime || (copy.hasGarbage && !gate.hasLeftovers()) || isUnwanted());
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
                .thenCompose(nothing -> copy.call(store -> new Generations(store, leader.origin()).objectKeys()))
                .thenCompose(keys -> gate.delete(keys, DeletionGate.Source.LISTING))
                .thenRun(() -> {
                    copy.hasGarbage = false;
                    dueMs = services.elapsedMs() + services.settings().sweepIntervalMs();
                });
    }
}
