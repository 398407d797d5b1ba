package io.flotilla.broker.metadata;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.wire.message.ClusterSnapshotPartRecord;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;

/** Turns a snapshot's parts into records for the metadata log; an instance joins the parts of one snapshot again. Not thread-safe. */
@NullMarked
final class SnapshotParts {
    /** Fits a batch at the smallest {@code log.segment.bytes}. */
    static final int PART_BYTES = 8 << 10;

    private final long firstOffset;
    private final int count;
    private final boolean keepsData;
    private final List<byte[]> data = new ArrayList<>();
    private int added;
    private int size;

    /**
     * Expects {@code count} parts, the first of them at {@code firstOffset} in the log.
     *
     * @param keepsData false for a reader that has the state already
     */
    SnapshotParts(long firstOffset, int count, boolean keepsData) {
        this.firstOffset = firstOffset;
        this.count = count;
        this.keepsData = keepsData;
    }

    /** Empties the queue, and returns the records to append, with no other record between them. */
    static List<MachineRecord> toRecords(Queue<byte[]> parts) {
        int count = parts.size();
        List<MachineRecord> records = new ArrayList<>(count);
        for (int index = 0; index < count; index++) {
            records.add(RecordType.encode(new ClusterSnapshotPartRecord(index, count, parts.remove())));
        }
        return records;
    }

    /** Adds a part if it is the next of this snapshot, and returns whether it is. */
    boolean add(ClusterSnapshotPartRecord part, long offset) {
        if (part.index() != added || offset != firstOffset + added) {
            return false;
        }
        if (keepsData) {
            data.add(part.data());
        }
        size += part.data().length;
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
        return size;
    }

    /** Returns the kept parts as one buffer, without a copy. */
    CompositeByteBuf join() {
        return join(data);
    }

    static CompositeByteBuf join(Iterable<byte[]> parts) {
        CompositeByteBuf joined = new CompositeByteBuf(UnpooledByteBufAllocator.DEFAULT, false, Integer.MAX_VALUE);
        parts.forEach(part -> joined.addComponent(true, Unpooled.wrappedBuffer(part)));
        return joined;
    }
}
