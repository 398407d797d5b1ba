package io.flotilla.broker.group;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Whether a coordinator's metadata is known to be as new as that of all its predecessors. Lives on the machine's loop. */
@NullMarked
public final class MetadataConfirmation {
    private final Supplier<CompletableFuture<Void>> refreshed;
    private @Nullable CompletableFuture<Void> attempt;

    MetadataConfirmation(Supplier<CompletableFuture<Void>> refreshed) {
        this.refreshed = refreshed;
    }

    /** Returns true once the metadata leader has confirmed it. Asks that leader at the first call, and again after a failure. */
    boolean poll() {
        if (attempt == null || attempt.isCompletedExceptionally()) {
            attempt = refreshed.get();
        }
        return attempt.isDone() && !attempt.isCompletedExceptionally();
    }
}
