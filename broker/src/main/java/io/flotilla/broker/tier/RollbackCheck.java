package io.flotilla.broker.tier;

import io.flotilla.broker.tier.backup.Backups;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.raft.core.RecoveryTerms;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Compares a tiered partition with its saved manifest, before the leader changes the store. A log that was restored from a file copy
 * does not know the objects that followed. They are the last copy of their records, and a sweep would take them for orphans.
 */
final class RollbackCheck implements Job {
    private final Leadership leader;
    private final StoreCalls store;
    private boolean passed;
    private Optional<RemoteObject> lastSaved = Optional.empty();

    RollbackCheck(Leadership leader, StoreCalls store) {
        this.leader = leader;
        this.store = store;
    }

    @Override
    public String action() {
        return "continue its backup";
    }

    /** No other job may run while this one is due. */
    @Override
    public boolean isDue() {
        return !passed && leader.replica().mayHaveObjects();
    }

    /** The last object of the manifest that earlier leaders saved, once the check has passed. */
    Optional<RemoteObject> lastSaved() {
        return lastSaved;
    }

    @Override
    public CompletableFuture<?> run() {
        return store.run(leader.replica().loop(), this::read).thenAccept(saved -> {
            if (isAhead(saved, leader.log().manifest())
                    && !RecoveryTerms.isRecoveryBetween(saved.term(), leader.term())) {
                throw new IllegalStateException(Backups.describeNewer(Backups.manifestFolder(leader.origin())));
            }
            lastSaved = last(saved);
            passed = true;
        });
    }

    private Manifest read(ObjectStore objects) throws IOException {
        try {
            return new Backups(objects).partition(leader.origin()).manifest();
        } catch (CorruptObjectException e) {
            return Manifest.EMPTY;
        }
    }

    /** Local retention can raise the index of a restored log's manifest, but not the term of its last object. */
    private static boolean isAhead(Manifest saved, Manifest own) {
        Optional<RemoteObject> ours = last(own);
        return last(saved)
                .filter(theirs -> theirs.endOffset() > own.endOffset())
                .filter(theirs -> saved.index() > own.index()
                        || (ours.isPresent() && theirs.term() > ours.get().term()))
                .isPresent();
    }

    private static Optional<RemoteObject> last(Manifest manifest) {
        List<RemoteObject> objects = manifest.objects();
        return objects.isEmpty() ? Optional.empty() : Optional.of(objects.get(objects.size() - 1));
    }
}
