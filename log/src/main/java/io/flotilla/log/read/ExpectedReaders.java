package io.flotilla.log.read;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Predicts whether a log's next appends will be read from its files, and so are worth their place in the page cache. A wrong prediction
 * costs memory or a read from the disk, and never changes a result. Not thread-safe.
 */
@NullMarked
public final class ExpectedReaders {
    /** Longer than a consumer's pauses for a rebalance or a restart. */
    private static final long MAX_PAUSE_MS = TimeUnit.MINUTES.toMillis(1);

    private boolean always;
    private boolean fetchedSinceAppend;

    /** The time of the first append after the last fetch; meaningless unless {@link #hasConsumers}. */
    private long fetchedMs;

    private boolean hasConsumers;

    /** Whether the broker reads the log itself on every replica, to compact it or to load its state. */
    public void setAlways(boolean readByBroker) {
        always = readByBroker;
    }

    /** Notes a read of records. */
    public void fetched() {
        fetchedSinceAppend = true;
    }

    /**
     * Notes an append, and returns the prediction for it.
     *
     * @param asLeader a leader serves consumers that come later, followers that lag, and uploads
     */
    public boolean expectsReaders(boolean asLeader, long nowMs) {
        if (fetchedSinceAppend) {
            fetchedMs = nowMs;
        }
        hasConsumers = fetchedSinceAppend || (hasConsumers && Math.abs(nowMs - fetchedMs) < MAX_PAUSE_MS);
        fetchedSinceAppend = false;
        return asLeader || always || hasConsumers;
    }
}
