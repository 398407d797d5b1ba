package io.flotilla.log;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.rate.RateLimiter;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the directories of deleted logs, a bounded number of files and bytes at a time: a file system that is told to free a
 * thousand partitions at once stalls those who wait for a sync. What is left when the process ends goes at the next start.
 * Thread-safe.
 */
public final class PacedRemovals {
    private static final Logger LOG = LoggerFactory.getLogger(PacedRemovals.class);

    /** Most files, and bytes but for one file, removed between two calls of {@link #tick}. */
    static final int MOST_FILES = 1_000;

    private static final long MOST_BYTES = 8L << 30;

    private final FileSystem files;
    private final Executor blocking;
    private final ConcurrentLinkedQueue<Path> asked = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean running = new AtomicBoolean();

    /** The limiters' clock: this module reads no time, so each tick counts as a second. */
    private final AtomicLong ticks = new AtomicLong();

    private final RateLimiter fileLimiter = perTick(MOST_FILES);
    private final RateLimiter byteLimiter = perTick(MOST_BYTES);

    // Touched by whoever has set `running`.
    /** What is left of the directory at work. */
    private final Deque<Path> left = new ArrayDeque<>();

    private Path current;

    public PacedRemovals(FileSystem files, Executor blocking) {
        this.files = files;
        this.blocking = blocking;
    }

    private RateLimiter perTick(long amount) {
        return new RateLimiter(() -> amount, 1_000, () -> TimeUnit.SECONDS.toNanos(ticks.get()));
    }

    /** Has a directory removed, which nobody opens any more. Does not block. */
    public void add(Path directory) {
        asked.add(directory);
        blocking.execute(this::work);
    }

    /** Time has passed: more may be removed. To be called about every second; blocks. */
    public void tick() {
        ticks.incrementAndGet();
        work();
    }

    private void work() {
        if (!running.compareAndSet(false, true)) {
            return;
        }
        try {
            while (fileLimiter.hasCapacity() && byteLimiter.hasCapacity() && next()) {
                fileLimiter.record(1);
                if (!removeOne()) {
                    return;
                }
            }
        } finally {
            running.set(false);
        }
    }

    /** Whether there is something to remove; finds its files first. */
    private boolean next() {
        while (current == null) {
            current = asked.poll();
            if (current == null) {
                return false;
            }
            try {
                for (String name : files.list(current)) {
                    left.add(current.resolve(name));
                }
            } catch (ShortageException e) {
                asked.add(current);
                current = null;
                return false;
            } catch (IOException e) {
                giveUp(e);
            }
        }
        return true;
    }

    /** Removes one file, or the directory once it is empty; false after a shortage. */
    private boolean removeOne() {
        Path file = left.poll();
        try {
            if (file == null) {
                files.delete(current);
                current = null;
                return true;
            }
            long size = size(file);
            files.delete(file);
            byteLimiter.record(size);
            return true;
        } catch (ShortageException e) {
            // Tried again with the next tick: what is removed may be all that makes room.
            if (file != null) {
                left.addFirst(file);
            }
            return false;
        } catch (IOException e) {
            giveUp(e);
            return true;
        }
    }

    private long size(Path file) throws IOException {
        try (FileHandle handle = files.open(file, FileSystem.Access.READ)) {
            return handle.size();
        } catch (NoSuchFileException | ShortageException e) {
            // It may well be removed without being opened.
            return 0;
        }
    }

    private void giveUp(IOException e) {
        LOG.warn("Failed to delete {}; the next start retries: {}", current, e.toString());
        left.clear();
        current = null;
    }
}
