package io.flotilla.broker.metadata;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.wire.message.ClusterSnapshotPartRecord;
import io.flotilla.wire.record.Record;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Builds the metadata state from the records of the metadata log, wherever that log starts. While the offsets are
 * consecutive from 0, the loader applies each record and only notes the snapshots. After a gap it ignores all records up to the
 * next complete snapshot, and continues from that. It skips records that it has taken, so the image's reader and a loading
 * controller can both feed it. Not thread-safe.
 */
@NullMarked
public final class MetadataLoader {
    /** What a record takes in the log beside its key and value when it is alone in its batch, as most are. */
    private static final int RECORD_OVERHEAD_BYTES = 68;

    private static final int ENTRIES_PER_STEP = 1_000;

    /** Always the result of all records up to its own offset; it stands still between a gap and the next snapshot. */
    private MetadataState state = new MetadataState();

    /** The snapshot that is being read, and the records that wait for it. Without one, no record waits. */
    private MetadataSnapshot.@Nullable Reader reader;

    private final Queue<Record> waiting = new ArrayDeque<>();

    /** Once set, the state is incomplete for good, and every reader gets this again. */
    private @Nullable RuntimeException failure;

    private long takenOffset = -1;
    private @Nullable SnapshotParts parts;
    private long snapshotOffset = -1;
    private int snapshotBytes;
    private long changedBytes;
    private long firstChangeMs;

    /** Returns the newest complete state. A snapshot may replace it with another object, so ask again after {@link #replay}. */
    public MetadataState state() {
        return state;
    }

    /** Returns a loader that continues from the same point, independently. This one must have no steps left. */
    MetadataLoader fork() {
        MetadataLoader fork = new MetadataLoader();
        fork.state = state.copy();
        fork.takenOffset = takenOffset;
        fork.snapshotOffset = snapshotOffset;
        fork.snapshotBytes = snapshotBytes;
        fork.changedBytes = changedBytes;
        fork.firstChangeMs = firstChangeMs;
        return fork;
    }

    /** Takes a state that equals the current one. */
    void replaceState(MetadataState equal) {
        state = equal;
    }

    /**
     * Takes the next record that the log has.
     *
     * @throws IllegalStateException as {@link MetadataState#replay} does
     */
    public void replay(Record record) {
        replayInSteps(record);
        while (hasSteps()) {
            step();
        }
    }

    /** Like {@link #replay}, but leaves most of a large snapshot, and the records after it, to {@link #step}. */
    public void replayInSteps(Record record) {
        unlessFailed(() -> {
            if (record.offset() <= takenOffset) {
                return;
            }
            takenOffset = record.offset();
            if (hasSteps()) {
                waiting.add(record.detached());
            } else {
                take(record);
                readEntries();
            }
        });
    }

    /** Whether the state reflects every record that this loader has taken. After a gap it does not, until the next snapshot. */
    public boolean isComplete() {
        return state.offset == takenOffset;
    }

    /** Whether the state lacks records that this loader has taken. */
    public boolean hasSteps() {
        return reader != null;
    }

    /** Reads the next entries of the snapshot, if there is one. Throws as {@link #replay} does. */
    public void step() {
        unlessFailed(this::readEntries);
    }

    private void unlessFailed(Runnable work) {
        if (failure != null) {
            throw failure;
        }
        try {
            work.run();
        } catch (RuntimeException e) {
            failure = e;
            throw e;
        }
    }

    private void readEntries() {
        MetadataState read = reader == null ? null : reader.read(ENTRIES_PER_STEP);
        if (read != null) {
            state = read;
            reader = null;
            while (!hasSteps() && !waiting.isEmpty()) {
                take(waiting.remove());
            }
        }
    }

    private void take(Record record) {
        boolean afterGap = record.offset() > state.offset + 1;
        if (RecordType.SNAPSHOT_PART.matches(record)) {
            replayPart(record, afterGap);
        } else if (!afterGap) {
            state.replay(record);
            parts = null;
            firstChangeMs = changedBytes == 0 ? record.timestamp() : firstChangeMs;
            changedBytes += RECORD_OVERHEAD_BYTES + record.value().readableBytes();
        }
    }

    private void replayPart(Record record, boolean afterGap) {
        ClusterSnapshotPartRecord part = (ClusterSnapshotPartRecord) RecordType.decode(record);
        if (!afterGap) {
            state.offset = record.offset();
        }
        if (part.index() == 0) {
            parts = new SnapshotParts(record.offset(), part.count(), afterGap);
        }
        if (parts == null || !parts.add(part, record.offset()) || !parts.isComplete()) {
            return;
        }
        if (afterGap) {
            reader = new MetadataSnapshot.Reader(parts.join(), record.offset());
        }
        snapshotOffset = parts.firstOffset();
        snapshotBytes = parts.size();
        changedBytes = 0;
        parts = null;
    }

    /** Returns the offset at which the last complete snapshot starts, or -1. Once that is committed, the log may start there. */
    public long snapshotOffset() {
        return snapshotOffset;
    }

    /**
     * Returns whether to write a snapshot now. The changes must also outweigh the last snapshot, so that a large image does not
     * multiply the writes.
     *
     * @param maxBytes of changes since the last snapshot
     * @param maxAgeMs of the first of these changes; 0 for no limit
     * @param nowMs milliseconds since the epoch
     */
    public boolean isSnapshotDue(long maxBytes, long maxAgeMs, long nowMs) {
        if (changedBytes == 0) {
            return false;
        }
        return changedBytes >= Math.max(maxBytes, snapshotBytes) || (maxAgeMs > 0 && nowMs - firstChangeMs >= maxAgeMs);
    }

    /**
     * Returns a snapshot of the state, as records to append right after the last one replayed, with no other between them.
     *
     * @throws IllegalStateException if the snapshot is too large to append
     */
    public List<MachineRecord> snapshot() {
        return SnapshotParts.toRecords(MetadataSnapshot.write(state));
    }
}
