package io.flotilla.log.read;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** Counts and limits the batches that the {@link Tail}s of one log directory hold in direct memory. Thread-safe. */
@NullMarked
public final class TailCache {
    private final AtomicLong bytes = new AtomicLong();
    private volatile long limitBytes = 128L << 20;

    /** Includes batches that are not written yet, which no limit can evict. */
    public long bytes() {
        return bytes.get();
    }

    /** Each log applies the new limit at its next commit or tick. */
    public void setLimit(long newLimitBytes) {
        limitBytes = newLimitBytes;
    }

    void add(long change) {
        bytes.addAndGet(change);
    }

    boolean keepsCommitted() {
        return bytes.get() <= limitBytes;
    }

    /** Followers still need these batches, so they go last. Without a limit, many stalled partitions would take all memory. */
    boolean keepsUncommitted() {
        return bytes.get() / 2 <= limitBytes;
    }
}
