package io.flotilla.broker.objectstore.write;

import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.raft.core.RecoveryTerms;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes orphans: objects of the partition that no manifest will ever name, because a merge replaced them, their upload timed out or their leader lost its
 * term. It goes through the listing one page at a time.
 *
 * <p>A leader that has committed in its term knows every entry of earlier terms that can ever commit. It knows those of its own term
 * too, since no upload runs during a page. Objects of later terms belong to a successor.
 */
final class Sweep implements Job {
    private final Leadership leader;
    private final UndoWindow undo;
    private final ReplacedObjects replaced;
    private final TierServices services;
    private final String prefix;
    private long dueMs;

    /** The last key of the pass in progress, or empty. */
    private String after = "";

    Sweep(Leadership leader, UndoWindow undo, ReplacedObjects replaced, TierServices services) {
        this.replaced = replaced;
        this.leader = leader;
        this.undo = undo;
        this.services = services;
        this.prefix = leader.origin().prefix();
        // Spread out, because a broker often gains many leaderships at once.
        this.dueMs = services.elapsedMs()
                + services.environment()
                        .random()
                        .newGenerator()
                        .nextLong(services.settings().sweepIntervalMs());
    }

    @Override
    public String action() {
        return "sweep orphaned objects";
    }

    @Override
    public boolean isDue() {
        return leader.replica().mayHaveObjects() && services.elapsedMs() >= dueMs;
    }

    @Override
    public CompletableFuture<?> run() {
        StoreCalls store = services.store();
        return store.list(leader.replica().loop(), prefix, after).thenCompose(page -> undo.unneeded(orphans(page))
                .thenCompose(keys -> store.delete(leader.replica().loop(), keys))
                .thenRun(() -> passed(page)));
    }

    private List<String> orphans(ObjectStore.Page page) {
        leader.requireCurrent();
        Manifest manifest = leader.log().manifest();
        return page.objects().stream()
                .map(ObjectStore.Listed::key)
                .filter(key -> ObjectName.parse(key.substring(prefix.length()))
                        .filter(name -> isOfThisHistory(name) && !manifest.names(name))
                        .filter(name -> !undo.isKnownToKeep(leader.origin(), name))
                        .filter(name -> !replaced.spares(name, manifest.objects()))
                        .isPresent())
                .toList();
    }

    /** Before format version 8, no list named the objects that a forced recovery lost. They may be the only copy of their records. */
    private boolean isOfThisHistory(ObjectName name) {
        return name.term() <= leader.term() && !RecoveryTerms.isRecoveryBetween(name.term(), leader.term());
    }

    private void passed(ObjectStore.Page page) {
        after = page.hasMore() ? page.lastKey() : "";
        if (!page.hasMore()) {
            dueMs = services.elapsedMs() + services.settings().sweepIntervalMs();
        }
    }
}
