package io.flotilla.broker.replica.upkeep;

import io.flotilla.broker.env.Clock;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.compact.Retention;
import io.flotilla.log.model.SegmentInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps records that are due for cleanup until a holder, a table or some groups, has them, within bounds of time and size. It measures the
 * wait itself, since records' timestamps may be old on arrival. Nothing is stored. Lives on the replica's loop.
 */
@NullMarked
public final class BoundedHold {
    /** The position of a holder that has not answered or has no progress. It holds everything. */
    public static final long UNKNOWN = -1;

    private static final Logger LOG = LoggerFactory.getLogger(BoundedHold.class);

    /** Records may wait longer than their bound by one part in this many. */
    private static final int MAX_MARKS = 32;

    /** The records below an offset have waited since a time. */
    private record Mark(long offset, long sinceNanos) {}

    private final String partition;
    private final String waiter;
    private final String settings;
    private final PartitionLog log;
    private final Clock clock;

    /** Offsets and times rise. */
    private final List<Mark> marks = new ArrayList<>();

    private long loggedOffset;

    /** For log lines, {@code waiter} names the cleanup, and {@code settings} is the prefix of the bounds' names. */
    public BoundedHold(String partition, String waiter, String settings, PartitionLog log, Clock clock) {
        this.partition = partition;
        this.waiter = waiter;
        this.settings = settings;
        this.log = log;
        this.clock = clock;
    }

    /** Returns how far cleanup may go toward {@code dueOffset} while the holder needs the records from {@code position} on. */
    public long limit(long dueOffset, long position, long maxMs, long maxBytes) {
        long neededOffset = Math.max(position, log.logStartOffset());
        if (dueOffset <= neededOffset) {
            reset();
            return dueOffset;
        }
        long overdueOffset = measure(dueOffset, maxMs);
        long limit = Math.min(dueOffset, Math.max(overdueOffset, startWithin(maxBytes, dueOffset)));
        if (limit > Math.max(neededOffset, loggedOffset) && (position != UNKNOWN || limit == overdueOffset)) {
            loggedOffset = limit;
            LOG.warn(
                    "{}: {} no longer waits below offset {}, because it reached {}.{}. Records may be deleted unread",
                    partition,
                    waiter,
                    limit,
                    settings,
                    limit == overdueOffset ? "ms" : "bytes");
        }
        return Math.max(neededOffset, limit);
    }

    /** Starts the wait of the records below {@code dueOffset}, and returns the offset below which they have waited for {@code maxMs}. */
    public long measure(long dueOffset, long maxMs) {
        long nowNanos = clock.nanoTime();
        long maxNanos = TimeUnit.MILLISECONDS.toNanos(maxMs);
        // A longer retention ends the wait of records that are no longer due.
        marks.removeIf(mark -> mark.offset() > dueOffset || mark.offset() <= log.logStartOffset());
        Mark last = marks.isEmpty() ? null : marks.getLast();
        if (last == null || (dueOffset > last.offset() && nowNanos - last.sinceNanos() >= maxNanos / MAX_MARKS)) {
            marks.add(new Mark(dueOffset, nowNanos));
        }
        // The last overdue mark stays, so that a higher bound still saves its records.
        while (marks.size() > 1 && nowNanos - marks.get(1).sinceNanos() >= maxNanos) {
            marks.remove(0);
        }
        return nowNanos - marks.get(0).sinceNanos() >= maxNanos ? marks.get(0).offset() : 0;
    }

    /** Ends the wait of all records. */
    public void reset() {
        marks.clear();
    }

    private long startWithin(long maxBytes, long dueOffset) {
        List<SegmentInfo> due = log.tiering().pieces().stream()
                .filter(piece -> piece.baseOffset() < dueOffset)
                .toList();
        return due.isEmpty() ? 0 : Retention.logStart(due, Retention.UNLIMITED, maxBytes, 0, dueOffset);
    }
}
