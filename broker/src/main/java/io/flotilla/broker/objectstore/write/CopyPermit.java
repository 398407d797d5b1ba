package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.objectstore.generation.Slots;
import io.flotilla.broker.objectstore.read.TransferRate;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One partition's place in the queue for the broker's copy rate. Partitions upload in the order in which they asked, so a busy one
 * starves no other, and a partition's other jobs go on while it waits. Runs on the replica's loop.
 */
@NullMarked
final class CopyPermit {
    private final TransferRate rate;
    private final Slots queue;
    private final EventLoop loop;
    private final Runnable onGrant;
    private boolean isQueued;

    /** Completing it frees the slot. Null until the permit is granted. */
    private @Nullable CompletableFuture<Void> granted;

    /** @param onGrant must lead to a {@link #release} */
    CopyPermit(TransferRate rate, Slots queue, EventLoop loop, Runnable onGrant) {
        this.rate = rate;
        this.queue = queue;
        this.loop = loop;
        this.onGrant = onGrant;
    }

    /** Returns whether the partition may upload now. If not, it joins the queue. */
    boolean request() {
        if (granted != null || !rate.isLimited()) {
            return true;
        }
        if (!isQueued) {
            isQueued = true;
            var _ = queue.run(loop, () -> rate.paid(loop).thenComposeAsync(paid -> grant(), loop));
        }
        return false;
    }

    /** Passes a granted permit on, used or not. */
    void release() {
        CompletableFuture<Void> held = granted;
        if (held != null) {
            granted = null;
            isQueued = false;
            held.complete(null);
        }
    }

    private CompletableFuture<Void> grant() {
        CompletableFuture<Void> used = new CompletableFuture<>();
        granted = used;
        onGrant.run();
        return used;
    }
}
