package io.flotilla.log.read;

import io.flotilla.log.segment.Segment;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The end of a log, in memory: everything that is not durable yet, and as much before it as the readers that keep up ask for.
 * A ring of chunks in index order; it owns one reference to each buffer. Not thread-safe.
 */
public final class Tail {
    /** What is not committed is held up to this, for followers that still need it. */
    private static final int MOST_UNCOMMITTED_BYTES = 8 << 20;

    private static final int INITIAL_CHUNKS = 4;

    /** The memory that all tails of the directory keep alive. */
    private final TailCache shared;

    private final ReadDemand demand = new ReadDemand();

    private TailChunk[] ring = new TailChunk[INITIAL_CHUNKS];
    private int head;
    private int size;
    private long bytes;

    /** @param shared bytes held by all tails that share a limit; this one adds its own */
    public Tail(TailCache shared) {
        this.shared = shared;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /** Bytes held. */
    public long bytes() {
        return bytes;
    }

    /** Index of the first entry held; the tail must not be empty. */
    public long firstIndex() {
        return get(0).firstIndex();
    }

    /** Position in its segment file of the first batch held; the tail must not be empty. */
    public long firstPosition() {
        return get(0).position();
    }

    /** How many bytes of a segment its file has: all before the first chunk that is not durable. */
    public long writtenBytes(Segment segment, long durableIndex) {
        int pending = find(durableIndex + 1);
        return pending < size && get(pending).segment() == segment
                ? get(pending).position()
                : segment.size();
    }

    /** Holds the entries of this index and later ones. */
    public boolean covers(long index) {
        return size > 0 && index >= firstIndex();
    }

    /**
     * Adds batches at the end.
     *
     * @param segment where they belong
     * @param position of the first in the segment file
     * @param batches never changed from now on, readable from 0; ownership passes
     * @return the new chunk, which may hold a copy of the batches
     */
    public TailChunk add(Segment segment, long position, ByteBuf batches, long firstIndex, long lastIndex) {
        ByteBuf kept = shared.compactIfWasteful(batches);
        TailChunk chunk = new TailChunk(segment, position, kept, firstIndex, lastIndex);
        add(chunk);
        return chunk;
    }

    private void add(TailChunk chunk) {
        assert size == 0 || chunk.firstIndex() == get(size - 1).lastIndex() + 1
                : "Index " + chunk.firstIndex() + " after " + get(size - 1).lastIndex();
        if (size == ring.length) {
            TailChunk[] larger = new TailChunk[size * 2];
            for (int i = 0; i < size; i++) {
                larger[i] = get(i);
            }
            ring = larger;
            head = 0;
        }
        if (size == 0) {
            shared.countTails(1);
        }
        ring[(head + size++) % ring.length] = chunk;
        bytes += chunk.size();
        shared.add(chunk);
    }

    /** A reader has started so many indexes before the first uncommitted one, among the recent entries. */
    public void demand(long indexes) {
        demand.read(indexes);
    }

    /** To be called every few seconds in which the log has grown. Readers that stay away for two such periods no longer count. */
    public void ageDemand() {
        demand.nextPeriod();
    }

    /**
     * Lets go of the oldest durable chunks while more is held than wanted.
     *
     * @param maxCommitted the most bytes to hold for readers of what is committed
     */
    public void trim(long durableIndex, long committedIndex, long maxCommitted) {
        while (size > 0 && get(0).lastIndex() <= durableIndex) {
            long distance = committedIndex - get(0).lastIndex();
            if (distance < 0 ? keepsUncommitted() : bytes <= maxCommitted && keepsCommitted(distance)) {
                return;
            }
            removeOldest();
        }
    }

    private boolean keepsUncommitted() {
        return bytes <= MOST_UNCOMMITTED_BYTES && shared.keepsUncommitted();
    }

    /** A log with any reader keeps a small tail, which covers a late reader of a few small batches. */
    private boolean keepsCommitted(long distance) {
        long wanted = demand.indexes();
        return (distance < wanted || wanted > 0 && bytes <= TailCache.SMALL_BYTES) && shared.keepsCommitted(bytes);
    }

    /** Frees the space that a backlog took, if no chunk is left. */
    public void shrink() {
        if (size == 0 && ring.length > INITIAL_CHUNKS) {
            ring = new TailChunk[INITIAL_CHUNKS];
            head = 0;
        }
    }

    /** Removes the entries from an index on, which must begin a batch if it is held. */
    public void truncateFrom(long index) {
        while (size > 0 && get(size - 1).lastIndex() >= index) {
            int last = (head + size - 1) % ring.length;
            TailChunk chunk = ring[last];
            ring[last] = null;
            size--;
            uncount(chunk);
            if (chunk.firstIndex() < index) {
                add(headOf(chunk, index));
            }
            chunk.bytes().release();
        }
    }

    private static TailChunk headOf(TailChunk chunk, long index) {
        BatchCursor cursor = new BatchCursor().wrap(chunk.bytes());
        long next = chunk.firstIndex();
        while (next < index && cursor.next() == BatchCursor.Step.BATCH) {
            RecordBatch batch = cursor.batch();
            next += batch.isRaftEntry() ? 1 : batch.offsetCount();
        }
        if (next != index) {
            throw new IllegalStateException("Index " + index + " does not begin a batch");
        }
        int length = cursor.batch().position() + cursor.batch().sizeInBytes();
        ByteBuf bytes = chunk.bytes().retainedSlice(0, length);
        return new TailChunk(chunk.segment(), chunk.position(), bytes, chunk.firstIndex(), index - 1);
    }

    /** Lets a selection take from the chunk that holds an index, and those after it. */
    public void read(long fromIndex, BatchSelection selection) {
        for (int i = find(fromIndex); i < size && !selection.isComplete(); i++) {
            TailChunk chunk = get(i);
            selection.take(chunk.bytes(), chunk.firstIndex());
        }
    }

    /** The chunks' buffers, each with a reference for the caller. */
    public List<ByteBuf> retain() {
        List<ByteBuf> result = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            result.add(get(i).bytes().retain());
        }
        return result;
    }

    /** Lets go of everything. */
    public void clear() {
        while (size > 0) {
            removeOldest();
        }
        Arrays.fill(ring, null);
    }

    private void removeOldest() {
        TailChunk chunk = get(0);
        ring[head] = null;
        head = (head + 1) % ring.length;
        size--;
        uncount(chunk);
        chunk.bytes().release();
    }

    private void uncount(TailChunk chunk) {
        if (size == 0) {
            shared.countTails(-1);
        }
        bytes -= chunk.size();
        shared.remove(chunk);
    }

    private TailChunk get(int number) {
        return ring[(head + number) % ring.length];
    }

    /** Number of the chunk that holds an index, or of the first chunk if the index lies before it. */
    private int find(long index) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (get(middle).lastIndex() < index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
