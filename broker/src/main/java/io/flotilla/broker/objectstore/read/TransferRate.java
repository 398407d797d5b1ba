package io.flotilla.broker.objectstore.read;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.log.rate.AdjustableRate;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** An operator's limit on the bytes per second to or from the object store. Transfers pay afterwards. Thread-safe. */
@NullMarked
public final class TransferRate {
    private static final long BURST_MS = 1_000;

    /** A waiter notices a new rate within this time. */
    private static final long MAX_PAUSE_MS = 1_000;

    private static final int MIN_TRANSFER_BYTES = 1 << 20;

    private final AdjustableRate rate;

    public TransferRate(Clock clock) {
        this.rate = new AdjustableRate(BURST_MS, clock::nanoTime);
    }

    /** The largest long means no limit. One thread at a time. */
    public void set(long bytesPerSecond) {
        rate.set(bytesPerSecond);
    }

    public boolean isLimited() {
        return rate.isLimited();
    }

    /** Limits a transfer to a second's worth of the rate, or to 1 MiB if that is more. Larger ones would arrive in long bursts. */
    public int limit(int bytes) {
        return (int) Math.min(bytes, Math.max(MIN_TRANSFER_BYTES, rate.perSecond()));
    }

    public void record(long bytes) {
        rate.record(bytes);
    }

    /** Whether the next transfer must wait. */
    public boolean isExceeded() {
        return rate.pauseMs() > 0;
    }

    /** Completes on the loop, when it is worth asking {@link #isExceeded} again. */
    public CompletableFuture<Void> pause(EventLoop loop) {
        return pause(loop, Math.min(MAX_PAUSE_MS, rate.pauseMs()));
    }

    /** Completes on the loop, once the transfers so far are paid for. Later ones do not delay it, so they cannot starve the caller. */
    public CompletableFuture<Void> paid(EventLoop loop) {
        return pause(loop, rate.pauseMs());
    }

    private CompletableFuture<Void> pause(EventLoop loop, long ms) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        loop.execute(() -> countDown(loop, ms, over));
        return over;
    }

    private void countDown(EventLoop loop, long ms, CompletableFuture<Void> over) {
        long leftMs = Math.min(ms, rate.pauseMs());
        if (leftMs == 0) {
            over.complete(null);
        } else {
            long stepMs = Math.min(MAX_PAUSE_MS, leftMs);
            loop.schedule(() -> countDown(loop, leftMs - stepMs, over), stepMs);
        }
    }
}
