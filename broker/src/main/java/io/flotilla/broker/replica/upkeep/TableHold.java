package io.flotilla.broker.replica.upkeep;

import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.env.Clock;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.model.SegmentInfo;
import java.util.List;

/**
 * Keeps retention and compaction from one replica's records until the topic's Iceberg table has them, within the topic's bounds.
 * Nothing is stored: a replica that has not heard from the table holds everything. Local retention need not wait, because the table
 * reads tiered records too. Lives on the replica's loop.
 */
public final class TableHold {
    private static final long UNKNOWN = BoundedHold.UNKNOWN;

    private final String name;
    private final PartitionLog log;
    private final Clock clock;
    private final BoundedHold retention;
    private final BoundedHold compaction;
    private IcebergTopic settings;
    private long exportedOffset = UNKNOWN;

    private boolean heardFromTable;
    // What the log had deleted and compacted when the table began, which is no gap. After a restart they are 0, so no
    // gap goes unreported.
    private long initialLogStart;
    private long initialCleanedOffset;

    public TableHold(String name, PartitionLog log, Clock clock, IcebergTopic settings) {
        this.name = name;
        this.log = log;
        this.clock = clock;
        this.settings = settings;
        this.retention = new BoundedHold(name, "retention", "iceberg.hold", log, clock);
        this.compaction = new BoundedHold(name, "compaction", "iceberg.hold", log, clock);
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
        } else if (nextOffset != UNKNOWN && !heardFromTable) {
            initialCleanedOffset = 0; // The table may be older than this hold, as when the mode was off for a while.
        }
        heardFromTable = true;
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
        return retention.limit(dueOffset, exportedOffset, settings.holdMs(), settings.holdBytes());
    }

    /** Returns the offset from which compaction must leave the log alone. The closed segments start to wait. */
    public long limitCompaction() {
        if (!settings.isOn()) {
            return Long.MAX_VALUE;
        }
        List<SegmentInfo> segments = log.segments();
        return compaction.limit(
                segments.getLast().baseOffset(), exportedOffset, settings.holdMs(), settings.holdBytes());
    }
}
