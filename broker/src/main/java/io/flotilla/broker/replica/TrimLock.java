package io.flotilla.broker.replica;

import io.flotilla.broker.env.Futures;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps trims and the writing of dead letters apart, so that no letter appears after a trim has searched for those of its records. Trims
 * have priority. Lives on the replica's loop.
 */
@NullMarked
public final class TrimLock {
    private int trims;
    private int writes;
    private CompletableFuture<Void> writesEnded = Futures.done();

    /** Returns false while a trim runs. Otherwise, call {@link #endWrite} within seconds. */
    public boolean tryBeginWrite() {
        if (trims == 0 && writes++ == 0) {
            writesEnded = new CompletableFuture<>();
        }
        return trims == 0;
    }

    public void endWrite() {
        if (--writes == 0) {
            writesEnded.complete(null);
        }
    }

    /** Completes once no write runs. None begins until {@link #endTrim}. */
    public CompletableFuture<Void> beginTrim() {
        trims++;
        return writesEnded;
    }

    public void endTrim() {
        trims--;
    }
}
