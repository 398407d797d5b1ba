package io.flotilla.log.write;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.NullMarked;

/**
 * Bounds the segment files that the writers of one log directory keep open, least recently written first. It closes nothing itself:
 * a writer syncs and closes its own file in its next flush, and reopens it for the next append. Readers have descriptors of their own.
 *
 * <p>Closing costs a sync, so below the limit only idle files are closed, a few per flush round. Thread-safe; does not block.
 */
@NullMarked
public final class OpenSegments {
    /** So many files stay open however long they are idle. */
    public static final int MAX_IDLE = 1_000;

    /** A file is idle after so many seconds without a write. */
    public static final int IDLE_SECONDS = 30;

    /** A flush round ends with its last sync, so closing more idle files in one would delay producers. */
    private static final int MAX_IDLE_CLOSING = 16;

    private final ReentrantLock lock = new ReentrantLock();

    /** Writers with an open file and the second of their last write, oldest first. Guarded by the lock. */
    private final Map<LogWriter, Long> lastWrites = new LinkedHashMap<>();

    /** Writers with an open file that have been asked to close it; disjoint from {@link #lastWrites}. Guarded by the lock. */
    private final Set<LogWriter> closing = new HashSet<>();

    private volatile int limit = Integer.MAX_VALUE;
    private final AtomicLong second = new AtomicLong();

    /** Sets how many files may stay open, idle or not; at least 1. */
    public void setLimit(int files) {
        limit = files;
    }

    /** Lets a second pass. */
    public void tick() {
        update(second::incrementAndGet);
    }

    /** The number of ticks so far. A writer reports {@link #written} at most once for each. */
    long second() {
        return second.get();
    }

    /** A writer has opened its file, or writes to it for the first time in this second. */
    void written(LogWriter writer) {
        update(() -> {
            if (!closing.contains(writer)) {
                lastWrites.remove(writer);
                lastWrites.put(writer, second());
            }
        });
    }

    void closed(LogWriter writer) {
        update(() -> {
            lastWrites.remove(writer);
            closing.remove(writer);
        });
    }

    /** Whether more files are open than the limit allows, counting those that are about to close. */
    boolean isOverLimit() {
        lock.lock();
        try {
            return lastWrites.size() + closing.size() > limit;
        } finally {
            lock.unlock();
        }
    }

    private void update(Runnable change) {
        List<LogWriter> evicted;
        lock.lock();
        try {
            change.run();
            evicted = evict();
        } finally {
            lock.unlock();
        }
        evicted.forEach(LogWriter::closeFileSoon);
    }

    private List<LogWriter> evict() {
        List<LogWriter> evicted = new ArrayList<>();
        Iterator<Map.Entry<LogWriter, Long>> oldestFirst = lastWrites.entrySet().iterator();
        while (oldestFirst.hasNext()) {
            Map.Entry<LogWriter, Long> oldest = oldestFirst.next();
            if (lastWrites.size() <= limit && !mayCloseAsIdle(oldest.getValue())) {
                break;
            }
            evicted.add(oldest.getKey());
            closing.add(oldest.getKey());
            oldestFirst.remove();
        }
        return evicted;
    }

    private boolean mayCloseAsIdle(long lastWrite) {
        return lastWrites.size() > MAX_IDLE
                && closing.size() < MAX_IDLE_CLOSING
                && second() - lastWrite >= IDLE_SECONDS;
    }
}
