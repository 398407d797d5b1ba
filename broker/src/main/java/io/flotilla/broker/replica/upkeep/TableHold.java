package io.flotilla.broker.replica.upkeep;

import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.env.Clock;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.compact.Retention;
import io.flotilla.log.model.SegmentInfo;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps retention and compaction from one replica's records until the topic's Iceberg table has them, within the topic's bounds.
 * Nothing is stored: a replica that has not heard from the table holds everything. Local retention need not wait, because the table
 * reads tiered records too. Lives on the replica's loop.
 */
public final class TableHold {
    private static final Logger LOG = LoggerFactory.getLogger(TableHold.class);
    private static final long UNKNOWN = -1;

    /** Records may wait longer than {@code iceberg.hold.ms} by one part in this many. */
    private static final int MAX_MARKS = 32;

    /** The records below an offset have waited since a time. */
    private record Mark(long offset, long sinceNanos) {}

    private final String name;
    private final PartitionLog log;
    private final Clock clock;
    private final Wait retention = new Wait("retention");
    private final Wait compaction = new Wait("compaction");
    private IcebergTopic settings;
    private long exportedOffset = UNKNOWN;

    // What the log had deleted and compacted when the table began, which is no gap. After a restart they are 0, so no
    // gap goes unreported.
    private long initialLogStart;
    private long initialCleanedOffset;

    public TableHold(String name, PartitionLog log, Clock clock, IcebergTopic settings) {
        this.name = name;
        this.log = log;
        this.clock = clock;
        this.settings = settings;
    }

    /** Returns the hold for changed settings: a new one if they concern another table. */
    public TableHold with(IcebergTopic changed) {
        if (changed.isOn() != settings.isOn() || !changed.table().equals(settings.table())) {
            TableHold hold = new TableHold(name, log, clock, changed);
            hold.beginTable();
            return hold;
        }
        settings = changed;
        return this;
    }

    /** The table has the records below this offset. It falls when a user rolls the table back. */
    public void exported(long nextOffset) {
        if (nextOffset == UNKNOWN && exportedOffset != UNKNOWN) {
            beginTable(); // A user dropped the old one.
        }
        exportedOffset = nextOffset;
    }

    private void beginTable() {
        initialLogStart = log.logStartOffset();
        initialCleanedOffset = log.cleanedOffset();
    }

    /** The first offset that a table without progress needs. */
    public long initialLogStart() {
        return initialLogStart;
    }

    /** The offset from which the table needs the records that compaction would remove. */
    public long initialCleanedOffset() {
        return initialCleanedOffset;
    }

    /** Returns how far retention may move the log start toward an offset. The records below that offset start to wait. */
    public long limitRetention(long dueOffset) {
        if (!settings.isOn()) {
            return dueOffset;
        }
        return retention.limit(dueOffset);
    }

    /** Returns the offset from which compaction must leave the log alone. The closed segments start to wait. */
    public long limitCompaction() {
        if (!settings.isOn()) {
            return Long.MAX_VALUE;
        }
        List<SegmentInfo> segments = log.segments();
        return compaction.limit(segments.get(segments.size() - 1).baseOffset());
    }

    /** Measures the wait itself, since records' timestamps may be old on arrival. */
    private final class Wait {
        private final String waiter;
        private final ArrayDeque<Mark> marks = new ArrayDeque<>(0);
        private long expiredOffset;
        private long loggedOffset;

        Wait(String waiter) {
            this.waiter = waiter;
        }

        long limit(long dueOffset) {
            long neededOffset = Math.max(exportedOffset, log.logStartOffset());
            if (dueOffset <= neededOffset) {
                marks.clear();
                return dueOffset;
            }
            expire(dueOffset);
            long limit = Math.min(dueOffset, Math.max(expiredOffset, startWithinBytes(dueOffset)));
            if (limit > Math.max(neededOffset, loggedOffset) && (exportedOffset != UNKNOWN || limit == expiredOffset)) {
                loggedOffset = limit;
                LOG.warn(
                        "{}: {} no longer waits for the Iceberg table below offset {}, because it reached {}. The table may miss records",
                        name,
                        waiter,
                        limit,
                        limit <= expiredOffset ? IcebergTopic.HOLD_MS : IcebergTopic.HOLD_BYTES);
            }
            return Math.max(neededOffset, limit);
        }

        private void expire(long dueOffset) {
            long nowNanos = clock.nanoTime();
            long holdNanos = TimeUnit.MILLISECONDS.toNanos(settings.holdMs());
            Mark last = marks.peekLast();
            if (last == null || (dueOffset > last.offset() && nowNanos - last.sinceNanos() >= holdNanos / MAX_MARKS)) {
                marks.add(new Mark(dueOffset, nowNanos));
            }
            while (!marks.isEmpty() && nowNanos - marks.getFirst().sinceNanos() >= holdNanos) {
                expiredOffset = Math.max(expiredOffset, marks.removeFirst().offset());
            }
        }

        private long startWithinBytes(long dueOffset) {
            List<SegmentInfo> due = log.tiering().pieces().stream()
                    .filter(piece -> piece.baseOffset() < dueOffset)
                    .toList();
            return due.isEmpty() ? 0 : Retention.logStart(due, Retention.UNLIMITED, settings.holdBytes(), 0, dueOffset);
        }
    }
}
