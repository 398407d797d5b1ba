package io.flotilla.log.index;

import io.flotilla.wire.record.RecordBatch;
import java.util.Arrays;

/**
 * The sparse indexes of a segment that still changes: of offsets, and of times. About every {@code interval} bytes the next batch of
 * records gets an entry, never the segment's first. The newest entries are on the heap, and slots count those. The owner spills older
 * ones to the {@link IndexFiles}. Not thread-safe.
 */
public final class SegmentIndex {
    /** The answer of a lookup whose entry was spilled. */
    public static final int IN_FILES = -1;

    /** The arrays of a busy log keep this length, which makes 5 KiB. Only a backlog of uncommitted batches grows them further. */
    private static final int CAPACITY = 256;

    /** A spill is due once this many offset entries are committed. The other slots are for the batches in flight. */
    static final int SPILL_ENTRIES = 224;

    private final long baseOffset;

    /** Offset index: relative last offset of a batch, and the batch's position in the file. */
    private int[] offsets = new int[8];

    private int[] positions = new int[8];
    private int size;

    /** Time index: a timestamp no earlier record reached, and the relative last offset of the batch that did. */
    private long[] times = new long[4];

    private int[] timeOffsets = new int[4];
    private int timesSize;

    private long maxTimestamp = RecordBatch.NO_TIMESTAMP;
    private long maxTimestampOffset;

    // The spilled entries. They are committed, and so is the entry after them: no truncation empties the heap's part.
    private FilePrefix spilledOffsets;
    private FilePrefix spilledTimes;

    public SegmentIndex(long baseOffset) {
        this(baseOffset, FilePrefix.EMPTY, FilePrefix.EMPTY);
    }

    SegmentIndex(long baseOffset, FilePrefix spilledOffsets, FilePrefix spilledTimes) {
        this.spilledOffsets = spilledOffsets;
        this.spilledTimes = spilledTimes;
        this.baseOffset = baseOffset;
        this.maxTimestampOffset = baseOffset;
    }

    public long baseOffset() {
        return baseOffset;
    }

    /** Largest record timestamp so far, or {@link RecordBatch#NO_TIMESTAMP}. */
    public long maxTimestamp() {
        return maxTimestamp;
    }

    /** Last offset of the first batch that has the largest timestamp. */
    public long maxTimestampOffset() {
        return maxTimestampOffset;
    }

    /** Notes a batch of records (not a Raft entry) appended at a position. */
    public void append(long lastOffset, long position, long batchMaxTimestamp, int interval) {
        if (batchMaxTimestamp > maxTimestamp) {
            maxTimestamp = batchMaxTimestamp;
            maxTimestampOffset = lastOffset;
        }
        int previous = size == 0 ? 0 : positions[size - 1];
        if (position > 0 && position - previous > interval) {
            addOffset((int) (lastOffset - baseOffset), (int) position);
            addTime();
        }
    }

    /** Adds the newest maximum to the time index, as before the index is written for good. */
    public void addTime() {
        if (timesSize > 0 && times[timesSize - 1] >= maxTimestamp || maxTimestamp == RecordBatch.NO_TIMESTAMP) {
            return;
        }
        if (timesSize == times.length) {
            times = Arrays.copyOf(times, timesSize * 2);
            timeOffsets = Arrays.copyOf(timeOffsets, timesSize * 2);
        }
        times[timesSize] = maxTimestamp;
        timeOffsets[timesSize++] = (int) (maxTimestampOffset - baseOffset);
    }

    /** Forgets batches from an offset on; the maximum becomes what it was before that offset. */
    public void truncate(long fromOffset, long maxTimestampBefore, long maxTimestampOffsetBefore) {
        while (size > 0 && baseOffset + offsets[size - 1] >= fromOffset) {
            size--;
        }
        while (timesSize > 0 && baseOffset + timeOffsets[timesSize - 1] >= fromOffset) {
            timesSize--;
        }
        maxTimestamp = maxTimestampBefore;
        maxTimestampOffset = maxTimestampOffsetBefore;
    }

    /** Position of the nearest known batch that ends before an offset, at worst the segment's start; or {@link #IN_FILES}. */
    public int positionBefore(long offset) {
        int slot = countBelow(offsets, size, offset) - 1;
        if (slot >= 0) {
            return positions[slot];
        }
        return spilledOffsets.bytes() > 0 && offset > baseOffset ? IN_FILES : 0;
    }

    /**
     * A position before the first record below an offset that reaches a timestamp. If none does, it is before the first one with the
     * largest timestamp. May be {@link #IN_FILES}.
     */
    public int positionBeforeTime(long timestamp, long limitOffset) {
        long offset = offsetBeforeTime(timestamp, limitOffset);
        return offset == IN_FILES ? IN_FILES : positionBefore(offset);
    }

    /** The offset of the last time entry up to a timestamp and below a limit, at worst the base offset; or {@link #IN_FILES}. */
    public long offsetBeforeTime(long timestamp, long limitOffset) {
        int at = Arrays.binarySearch(times, 0, countBelow(timeOffsets, timesSize, limitOffset), timestamp);
        int slot = at >= 0 ? at : -at - 2;
        if (slot >= 0) {
            return timeOffsetAt(slot);
        }
        return spilledTimes.bytes() > 0 ? IN_FILES : baseOffset;
    }

    private int countBelow(int[] relativeOffsets, int length, long offset) {
        int relative = (int) Math.max(0, Math.min(offset - baseOffset, Integer.MAX_VALUE));
        int at = Arrays.binarySearch(relativeOffsets, 0, length, relative);
        return at >= 0 ? at : -at - 1;
    }

    /** A spill is due once the batch that ends at this offset is committed and written; {@link Long#MAX_VALUE} while entries are few. */
    public long spillDueOffset() {
        return size < SPILL_ENTRIES ? Long.MAX_VALUE : offsetAt(SPILL_ENTRIES - 1);
    }

    /** Whether the files have any entry after a {@link #spill} below this offset. */
    public boolean fillsFiles(long belowOffset) {
        return spilledOffsets.bytes() > 0 || countBelow(offsets, size, belowOffset) > 1;
    }

    /** The write that spills all but the last of the entries below an offset. The batches below it must be committed and written. */
    public IndexWrite spill(long belowOffset) {
        return IndexFiles.encode(
                this,
                Math.max(0, countBelow(offsets, size, belowOffset) - 1),
                Math.max(0, countBelow(timeOffsets, timesSize, belowOffset) - 1));
    }

    /** The write that leaves only the spilled entries in the files. */
    public IndexWrite unseal() {
        return IndexFiles.encode(this, 0, 0);
    }

    /** Frees the entries of the last {@link #spill}, which the files hold now. */
    public void spilled(IndexWrite write) {
        int count = write.offsets().remaining() / IndexFiles.OFFSET_ENTRY;
        size -= count;
        System.arraycopy(offsets, count, offsets, 0, size);
        System.arraycopy(positions, count, positions, 0, size);
        spilledOffsets = spilledOffsets.plus(write.offsets());

        int timesCount = write.times().remaining() / IndexFiles.TIME_ENTRY;
        timesSize -= timesCount;
        System.arraycopy(times, timesCount, times, 0, timesSize);
        System.arraycopy(timeOffsets, timesCount, timeOffsets, 0, timesSize);
        spilledTimes = spilledTimes.plus(write.times());

        if (offsets.length > CAPACITY && Math.max(size, timesSize) <= CAPACITY) {
            offsets = Arrays.copyOf(offsets, CAPACITY);
            positions = Arrays.copyOf(positions, CAPACITY);
            times = Arrays.copyOf(times, CAPACITY);
            timeOffsets = Arrays.copyOf(timeOffsets, CAPACITY);
        }
    }

    /** Bytes of heap that the entries take. */
    public long heapBytes() {
        return (long) offsets.length * IndexFiles.OFFSET_ENTRY + (long) times.length * IndexFiles.TIME_ENTRY;
    }

    FilePrefix spilledOffsets() {
        return spilledOffsets;
    }

    FilePrefix spilledTimes() {
        return spilledTimes;
    }

    public long timeAt(int slot) {
        return times[slot];
    }

    public long timeOffsetAt(int slot) {
        return baseOffset + timeOffsets[slot];
    }

    /** Number of offset entries. */
    public int size() {
        return size;
    }

    /** The last offset that an offset entry names. */
    public long offsetAt(int slot) {
        return baseOffset + offsets[slot];
    }

    /** The position that an offset entry names, in bytes. */
    public int positionAt(int slot) {
        return positions[slot];
    }

    int relativeOffset(int slot) {
        return offsets[slot];
    }

    /** Number of time entries. */
    public int timesSize() {
        return timesSize;
    }

    int timeRelativeOffset(int slot) {
        return timeOffsets[slot];
    }

    void addOffset(int relativeOffset, int position) {
        if (size == offsets.length) {
            offsets = Arrays.copyOf(offsets, size * 2);
            positions = Arrays.copyOf(positions, size * 2);
        }
        offsets[size] = relativeOffset;
        positions[size++] = position;
    }

    void restoreTime(long timestamp, int relativeOffset) {
        maxTimestamp = timestamp;
        maxTimestampOffset = baseOffset + relativeOffset;
        addTime();
    }
}
