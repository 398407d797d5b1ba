package io.flotilla.log.dir;

import io.flotilla.log.flush.Flusher;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows whether a log directory is short of space, sizes its {@link Ballast}, and retries stalled writes. One thread at a time calls
 * the methods that block; the others are for any thread.
 */
final class SpaceWatch {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceWatch.class);

    /** With less, a disk counts as completely full. */
    private static final long MIN_WORKING_BYTES = 1 << 20;

    /** The ballast of a new directory, and the most that one check adds. */
    private static final long BALLAST_STEP_BYTES = 4 << 20;

    /** For a log's indexes, snapshot and next segment. */
    private static final long BALLAST_BYTES_PER_LOG = 32 << 10;

    /** A program that is still writing takes whatever is released, so give it time to fail. */
    private static final int CHECKS_BETWEEN_RELEASES = 5;

    private final FileSystem files;
    private final Path directory;
    private final Flusher flusher;
    private final Ballast ballast;
    private int checksUntilRelease;

    /** The ballast that only the next start may release: an eighth of its largest size at a release. */
    private long restartBytes;

    private volatile boolean low;
    private volatile long free;
    private volatile long total = Long.MAX_VALUE;
    private volatile long device;
    private volatile long reserve;

    /** The value of {@link Flusher#writtenBytes} at which the disk will be full, if nothing else uses or frees space. */
    private volatile long fullAtBytes;

    SpaceWatch(FileSystem files, Path directory, Flusher flusher) {
        this.files = files;
        this.directory = directory;
        this.flusher = flusher;
        this.ballast = new Ballast(files, directory);
    }

    /** Frees space for the directory's recovery, if there is none. Blocks. */
    void open() throws IOException {
        measure();
        if (free < MIN_WORKING_BYTES) {
            releaseBallast(0);
        }
    }

    /**
     * Measures the free space, and acts on it. Blocks.
     *
     * @param logs how many the directory holds
     * @param recovered false while the directory's recovery waits for space
     */
    void check(long minFreeBytes, int logs, boolean recovered) throws IOException {
        total = files.totalSpace(directory);
        device = files.device(directory);
        reserve = minFreeBytes;
        measure();
        checksUntilRelease = Math.max(0, checksUntilRelease - 1);
        try {
            if (!recovered) {
                releaseBallast(0);
            } else if (flusher.isFull() || free < Math.min(MIN_WORKING_BYTES, reserve / 8)) {
                if (checksUntilRelease == 0) {
                    restartBytes = Math.max(restartBytes, ballast.bytes() / 8);
                    releaseBallast(restartBytes);
                    checksUntilRelease = CHECKS_BETWEEN_RELEASES;
                }
            } else if (reserve > 0) {
                growBallast(logs);
            }
        } catch (ShortageException e) {
            LOG.debug("Cannot resize the ballast of {} yet", directory, e);
        }
        // Whatever the free space: ext4 reports none while root can still write.
        flusher.resume();
        // Some more before it is enough again, so that it does not change with every segment.
        boolean now = free - (low ? reserve / 8 : 0) < reserve;
        if (now && !low) {
            LOG.warn(
                    "Log directory {} has only {} bytes left (log.dir.min.free.bytes is {}): its replicas"
                            + " refuse new records, and reads continue. Delete topics or records, lower"
                            + " retention.bytes or retention.ms, or enlarge the disk; writes then resume automatically",
                    directory,
                    free,
                    minFreeBytes);
        } else if (!now && low) {
            LOG.info("Log directory {} has {} bytes left: accepting new records again", directory, free);
        }
        low = now;
    }

    private void measure() throws IOException {
        long written = flusher.writtenBytes();
        free = files.freeSpace(directory);
        fullAtBytes = written + Math.min(free, Long.MAX_VALUE - written);
    }

    /** Keeps half, because the program that filled the disk may take this space too. */
    private void releaseBallast(long minKeptBytes) throws IOException {
        long bytes = ballast.bytes();
        if (bytes > minKeptBytes) {
            long kept = Math.max(minKeptBytes, bytes > MIN_WORKING_BYTES ? bytes / 2 : 0);
            ballast.resize(kept);
            LOG.warn(
                    "The disk of {} is full: released {} bytes of ballast for deletions and restarts, and kept {}",
                    directory,
                    bytes - kept,
                    kept);
            measure();
        }
    }

    /** The ballast grows with the directory's use, so that a broker for tests or development writes little of it. */
    private void growBallast(int logs) throws IOException {
        if (total == Long.MAX_VALUE) {
            return; // A disk in memory that cannot fill.
        }
        long steps = 1 + (logs * BALLAST_BYTES_PER_LOG + flusher.writtenBytes() / 8) / BALLAST_STEP_BYTES;
        long target = Math.min(steps * BALLAST_STEP_BYTES, Math.min(reserve / 2, total / 32));
        long bytes = ballast.bytes();
        long growth = Math.min(target - bytes, BALLAST_STEP_BYTES);
        if (growth > 0 && unclaimedBytes() - growth >= Math.min(reserve / 2, 2 * BALLAST_STEP_BYTES)) {
            ballast.resize(bytes + growth);
            measure();
        }
    }

    /** Bytes that were free when last looked. */
    long free() {
        return free;
    }

    long device() {
        return device;
    }

    /** The share of the disk that was used or reserved at the last check; 0 before the first. */
    double usedShare() {
        return total == Long.MAX_VALUE || total <= 0 ? 0 : Math.min(1, ((double) total - free + reserve) / total);
    }

    /** What stays free once the logs have written their queues. A fast disk could fill its whole reserve between two checks. */
    private long unclaimedBytes() {
        return Math.max(0, fullAtBytes - flusher.writtenBytes() - flusher.queuedBytes());
    }

    /** Whether the last check found less than the reserve. */
    boolean isLow() {
        return low;
    }

    boolean isShort() {
        return low || unclaimedBytes() < reserve || flusher.isStalled();
    }

    boolean hasHalfOfReserve() {
        return unclaimedBytes() >= reserve / 2 && !flusher.isStalled();
    }
}
