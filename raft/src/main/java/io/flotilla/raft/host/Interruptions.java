package io.flotilla.raft.host;

import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;

/**
 * Counts how often one peer's acknowledgements stopped and resumed, as they do when TCP retransmits lost packets. A distant peer and a
 * dead one have no interruptions. Times are milliseconds of a monotonic clock. Not thread-safe.
 */
@NullMarked
final class Interruptions {
    private static final long WINDOW_MS = 60_000;

    /** On a healthy link, up to two heartbeat intervals pass between acknowledgements. */
    private static final int MIN_TICKS = 4;

    /** When each one ended, oldest first. */
    private final Queue<Long> ends = new ArrayDeque<>();

    private boolean started;
    private long lastMs;
    private long ticksSinceLast;

    /** A heartbeat interval has passed. */
    void tick(long nowMs) {
        ticksSinceLast++;
        while (!ends.isEmpty() && nowMs - ends.element() > WINDOW_MS) {
            ends.remove();
        }
    }

    /** The peer has acknowledged another heartbeat. A gap of at most {@code toleratedMs} does not count. */
    void acknowledged(long nowMs, long toleratedMs) {
        if (started && ticksSinceLast >= MIN_TICKS && nowMs - lastMs > toleratedMs) {
            ends.add(nowMs);
        }
        started = true;
        lastMs = nowMs;
        ticksSinceLast = 0;
    }

    /** Forgets the past, which says nothing about the link: the peer has restarted, or this broker has paused. */
    void reset() {
        started = false;
        ends.clear();
    }

    /** In the last minute. */
    int count() {
        return ends.size();
    }
}
