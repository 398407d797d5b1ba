package io.flotilla.broker.objectstore.write;

import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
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
    private final DeletionGate gate;
    private final TierServices services;
    private final String prefix;
    private long dueMs;

    /** The last key of the pass in progress, or empty. */
    private String after = "";

    Sweep(Leadership leader, UndoWindow undo, DeletionGate gate, TierServices services) {
        this.gate = gate;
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
        return services.store()
                .list(leader.replica().loop(), prefix, after)
                .thenCompose(page -> gate.delete(candidates(page), DeletionGate.Source.LISTING)
                        .thenRun(() -> passed(page)));
    }

    /** The gate would read the undo list for each page of the objects on it. */
    private List<String> candidates(ObjectStore.Page page) {
        return page.objects().stream()
                .map(ObjectStore.Listed::key)
                .filter(key -> ObjectName.ofKey(key)
                        .filter(name -> !undo.isKnownToKeep(leader.origin(), name))
                        .isPresent())
                .toList();
    }

    private void passed(ObjectStore.Page page) {
        after = page.hasMore() ? page.lastKey() : "";
        if (!page.hasMore()) {
            dueMs = services.elapsedMs() + services.settings().sweepIntervalMs();
        }
    }
}
