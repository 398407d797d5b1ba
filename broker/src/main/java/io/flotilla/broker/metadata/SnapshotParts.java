package io.flotilla.broker.metadata;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.wire.message.ClusterSnapshotPartRecord;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Splits a snapshot into records for the metadata log; an instance joins the parts of one snapshot again. Not thread-safe. */
@NullMarked
final class SnapshotParts {
    /** Fits a batch at the smallest {@code log.segment.bytes}. */
    static final int PART_BYTES = 8 << 10;

    private final long firstOffset;
    private final int count;
    private final ByteArrayOutputStream joined = new ByteArrayOutputStream();
    private int added;

    /** Expects {@code count} parts, the first of them at {@code firstOffset} in the log. */
    SnapshotParts(long firstOffset, int count) {
        this.firstOffset = firstOffset;
        this.count = count;
    }

    /** Returns the records to append, with no other record between them. */
    static List<MachineRecord> split(byte[] snapshot) {
        int count = (snapshot.length + PART_BYTES - 1) / PART_BYTES;
        List<MachineRecord> records = new ArrayList<>(count);
        for (int index = 0; index < count; index++) {
            int from = index * PART_BYTES;
            byte[] data = Arrays.copyOfRange(snapshot, from, Math.min(from + PART_BYTES, snapshot.length));
            records.add(RecordType.encode(new ClusterSnapshotPartRecord(index, count, data)));
        }
        return records;
    }

    /** Adds a part if it is the next of this snapshot, and returns whether it is. */
    boolean add(ClusterSnapshotPartRecord part, long offset) {
        if (part.index() != added || offset != firstOffset + added) {
            return false;
        }
        joined.writeBytes(part.data());
        added++;
        return true;
    }

    boolean isComplete() {
        return added == count;
    }

    long firstOffset() {
        return firstOffset;
    }

    int size() {
        return joined.size();
    }

    byte[] join() {
        return joined.toByteArray();
    }
}
