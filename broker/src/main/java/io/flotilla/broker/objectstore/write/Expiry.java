package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ManifestChange;
import io.flotilla.log.remote.ObjectLookup;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.RemoteObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes the objects that a partition no longer needs. The log start moves first, then the objects go or enter the undo list,
 * and only then does the manifest forget them, so the next leader finishes what this one leaves. Objects that the store refuses to
 * delete become orphans for the {@link Sweep}.
 */
final class Expiry implements Job {
    private final Leadership leader;
    private final UndoWindow undo;
    private final ManifestBackup backup;
    private final ReplicaView replica;
    private final DeletionGate gate;
    private final StoreCalls store;

    Expiry(Leadership leader, UndoWindow undo, ManifestBackup backup, DeletionGate gate, StoreCalls store) {
        this.gate = gate;
        this.leader = leader;
        this.undo = undo;
        this.backup = backup;
        this.replica = leader.replica();
        this.store = store;
    }

    @Override
    public String action() {
        return "delete expired objects";
    }

    @Override
    public boolean isDue() {
        return !leader.log().tiering().expiredObjects().isEmpty() || mayDiscard();
    }

    /** Whether tiering was switched off, and retention has moved the log start to what every replica has on its disk. */
    private boolean mayDiscard() {
        Manifest manifest = leader.log().manifest();
        return replica.config().tiering().discards()
                && !replica.isCleanupPaused()
                && !manifest.isEmpty()
                && leader.log().logStartOffset() >= manifest.localStartOffset();
    }

    @Override
    public CompletableFuture<?> run() {
        List<RemoteObject> expired = leader.log().tiering().expiredObjects();
        if (expired.isEmpty()) {
            return undo.keepDiscarded().thenCompose(nothing -> discard());
        }
        // A restore fails if the saved manifest names deleted objects. But a full store, which refuses the save, needs
        // the deletion.
        CompletableFuture<?> saved = backup.isDue() ? backup.run() : CompletableFuture.completedFuture(null);
        return saved.exceptionallyCompose(failure -> Futures.cause(failure) instanceof ObjectStoreException
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure))
                .thenCompose(nothing -> undo.keepExpired())
                .thenCompose(nothing -> expire(expired));
    }

    /** Objects on the undo list need no request, so one step passes all of them, and then deletes a page of the others. */
    private CompletableFuture<Void> expire(List<RemoteObject> expired) {
        int kept = (int) expired.stream()
                .takeWhile(object -> undo.isKnownToKeep(object.origin(), object.name()))
                .count();
        List<RemoteObject> page = firstPage(expired.subList(kept, expired.size()));
        long endOffset = expired.get(kept + page.size() - 1).endOffset();
        return deleteOrphans(expired.get(0).baseOffset(), endOffset)
                .thenCompose(nothing -> delete(page))
                .thenCompose(deleted -> leader.commit(new ManifestChange.Deleted(endOffset)));
    }

    /** Only the manifest's epochs tell the orphans from before a forced recovery from lost records, and it is about to drop them. */
    private CompletableFuture<?> deleteOrphans(long fromOffset, long toOffset) {
        if (!gate.predatesRecovery(leader.log().manifest().epochAt(fromOffset))) {
            return CompletableFuture.completedFuture(null);
        }
        return store.run(
                        replica.loop(),
                        objects -> new ObjectLookup(objects)
                                .startingBelow(leader.origin().prefix(), toOffset))
                .thenCompose(listed -> gate.delete(
                        listed.stream().map(ObjectStore.Listed::key).toList(), DeletionGate.Source.LISTING));
    }

    /**
     * The remaining objects repeat local records. The manifest forgets them first, or it would name missing objects if tiering came back
     * on. What is not deleted here is an orphan for the {@link Sweep}.
     */
    private CompletableFuture<?> discard() {
        List<RemoteObject> rest = firstPage(leader.log().manifest().objects());
        return leader.commit(new ManifestChange.Cleared(leader.log().logStartOffset()))
                .thenCompose(nothing -> delete(leader.log().manifest().isEmpty() ? rest : List.of()));
    }

    private static List<RemoteObject> firstPage(List<RemoteObject> objects) {
        return objects.subList(0, Math.min(objects.size(), ObjectStore.MAX_KEYS));
    }

    private CompletableFuture<Boolean> delete(List<RemoteObject> objects) {
        return gate.delete(objects.stream().map(RemoteObject::key).toList(), DeletionGate.Source.MANIFEST);
    }
}
