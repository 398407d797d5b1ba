package io.flotilla.broker.net;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Notices that no byte has moved on a connection for too long. Lives on the connection's loop. */
@NullMarked
final class IdleTimer {
    private final Channel channel;
    private final long maxIdleNanos;
    private final LongSupplier unsentBytes;
    private final Runnable onIdle;

    private long activeNanos;
    /** What was left to send at the last flush or check. */
    private long lastUnsentBytes;

    private @Nullable Future<?> timer;

    /** @param maxIdleMs 0 for no limit */
    IdleTimer(Channel channel, long maxIdleMs, LongSupplier unsentBytes, Runnable onIdle) {
        this.channel = channel;
        this.maxIdleNanos = TimeUnit.MILLISECONDS.toNanos(maxIdleMs);
        this.unsentBytes = unsentBytes;
        this.onIdle = onIdle;
    }

    void start() {
        if (maxIdleNanos > 0) {
            active();
            check();
        }
    }

    void stop() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    void active() {
        activeNanos = nanoTime();
    }

    void flushed(long leftBytes) {
        lastUnsentBytes = leftBytes;
    }

    private void check() {
        long before = lastUnsentBytes;
        lastUnsentBytes = unsentBytes.getAsLong();
        if (lastUnsentBytes < before) {
            // A slow reader may need longer than the limit for one large response.
            active();
        }
        long leftNanos = maxIdleNanos - (nanoTime() - activeNanos);
        if (leftNanos > 0) {
            timer = channel.eventLoop().schedule(this::check, leftNanos, TimeUnit.NANOSECONDS);
        } else {
            onIdle.run();
        }
    }

    private long nanoTime() {
        return channel.eventLoop().ticker().nanoTime();
    }
}
