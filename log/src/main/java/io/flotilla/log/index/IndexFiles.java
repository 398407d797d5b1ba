package io.flotilla.log.index;

import io.flotilla.log.fs.FileHandle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/**
 * The sparse indexes of a segment as files, in Kafka's formats, so that its tools can print them:
 *
 * <pre>
 * .index       for each entry: last offset of a batch minus the segment's base offset int32, position int32
 * .timeindex   for each entry: timestamp int64, last offset of the batch that reached it minus the base offset int32
 * </pre>
 *
 * <p>A roll or a clean stop seals the files: the time index then ends with an entry whose offset is 0, where Kafka's tools stop, and whose
 * timestamp is a CRC-32C of all entries of both files and of the segment's length. Until then they grow by spills, and no checksum covers
 * them.
 */
public final class IndexFiles {
    /** Bytes of an entry of the offset index. */
    public static final int OFFSET_ENTRY = 8;
    /** Bytes of an entry of the time index. */
    public static final int TIME_ENTRY = 12;

    private static final int ENTRIES_PER_READ = 16 << 10;

    /** A search reads its last candidates at once, when they fit in this many bytes. */
    private static final int SEARCH_BYTES = 4 << 10;

    private IndexFiles() {}

    /** The write that completes the files of a segment of this many bytes. It adds the largest timestamp to the index first. */
    public static IndexWrite seal(SegmentIndex index, long segmentSize) {
        index.addTime();
        IndexWrite write = encode(index, index.size(), index.timesSize());
        if (index.timesSize() > 0) {
            long crc = crc(index, write, segmentSize);
            int end = write.times().limit();
            write.times().limit(end + TIME_ENTRY).putLong(end, crc);
        }
        return write;
    }

    /** Encodes the oldest entries on the heap. The times have capacity for a seal. */
    static IndexWrite encode(SegmentIndex index, int offsetCount, int timeCount) {
        ByteBuffer offsets = ByteBuffer.allocate(offsetCount * OFFSET_ENTRY);
        for (int i = 0; i < offsetCount; i++) {
            offsets.putInt(index.relativeOffset(i)).putInt(index.positionAt(i));
        }
        ByteBuffer times = ByteBuffer.allocate((timeCount + 1) * TIME_ENTRY);
        for (int i = 0; i < timeCount; i++) {
            times.putLong(index.timeAt(i)).putInt(index.timeRelativeOffset(i));
        }
        return new IndexWrite(
                index.baseOffset(),
                index.spilledOffsets().bytes(),
                offsets.flip(),
                index.spilledTimes().bytes(),
                times.flip());
    }

    private static long crc(SegmentIndex index, IndexWrite unspilled, long segmentSize) {
        return Integer.toUnsignedLong(index.spilledOffsets()
                .plus(unspilled.offsets())
                .plus(index.spilledTimes())
                .plus(unspilled.times())
                .plus(ByteBuffer.allocate(Long.BYTES).putLong(0, segmentSize))
                .crc());
    }

    /**
     * Reads sealed files back. Of a long index only the last entry comes to the heap.
     *
     * @return null if they are not whole, or were not made from a segment of this many bytes
     */
    public static SegmentIndex load(FileHandle offsetFile, FileHandle timeFile, long baseOffset, long segmentSize)
            throws IOException {
        return load(offsetFile, timeFile, baseOffset, segmentSize, SegmentIndex.SPILL_ENTRIES);
    }

    /** Like {@link #load(FileHandle, FileHandle, long, long)}, but an index of up to {@code maxEntries} comes to the heap whole. */
    public static SegmentIndex load(
            FileHandle offsetFile, FileHandle timeFile, long baseOffset, long segmentSize, int maxEntries)
            throws IOException {
        long offsetBytes = offsetFile.size();
        long timeBytes = timeFile.size() - TIME_ENTRY;
        if (offsetBytes % OFFSET_ENTRY != 0 || Math.max(offsetBytes, timeBytes) > segmentSize || !isSealed(timeFile)) {
            return null;
        }
        SegmentIndex index = loadPrefix(offsetFile, offsetBytes, timeFile, timeBytes, baseOffset, maxEntries);
        long crc = crc(index, encode(index, index.size(), index.timesSize()), segmentSize);
        return read(timeFile, timeBytes, TIME_ENTRY).getLong() == crc ? index : null;
    }

    private static boolean isSealed(FileHandle timeFile) throws IOException {
        long size = timeFile.size();
        return size >= 2 * TIME_ENTRY
                && size % TIME_ENTRY == 0
                && read(timeFile, size - Integer.BYTES, Integer.BYTES).getInt() == 0;
    }

    /**
     * Reads what spills left before a crash: the entries below an offset, as far as they rise. The caller checks the last ones against
     * the segment, and indexes the batches after the last offset entry.
     *
     * @param maxTimestamp the segment's largest below that offset
     * @param maxTimestampOffset the last offset of the first batch that has it
     * @return null if the files are sealed, since those may hold entries that were never committed
     */
    public static SegmentIndex loadUnsealed(
            FileHandle offsetFile,
            FileHandle timeFile,
            long baseOffset,
            long endOffset,
            long maxTimestamp,
            long maxTimestampOffset)
            throws IOException {
        if (isSealed(timeFile)) {
            return null;
        }
        long limit = endOffset - baseOffset;
        long timeBytes = risingBytes(timeFile, TIME_ENTRY, Long.MAX_VALUE, limit);
        long offsetBytes = risingBytes(offsetFile, OFFSET_ENTRY, limit, Long.MAX_VALUE);
        int maxOffset = (int) (maxTimestampOffset - baseOffset);
        // No spill writes the last time entry, which is old if timestamps have stopped rising.
        boolean hasStoppedRising =
                timeBytes == timeFile.size() && bytesBelow(offsetFile, offsetBytes, maxOffset + 1L) < offsetBytes;
        if (maxTimestamp >= 0 && !hasStoppedRising) {
            // Batches after the last time entry may have raised the largest timestamp, so the caller must see them.
            ByteBuffer last = timeBytes == 0 ? null : read(timeFile, timeBytes - TIME_ENTRY, TIME_ENTRY);
            if (last == null || last.getLong() != maxTimestamp) {
                offsetBytes = last == null ? 0 : bytesBelow(offsetFile, offsetBytes, last.getInt());
            }
        }
        SegmentIndex index =
                loadPrefix(offsetFile, offsetBytes, timeFile, timeBytes, baseOffset, SegmentIndex.SPILL_ENTRIES);
        if (hasStoppedRising
                && index.maxTimestamp() < maxTimestamp
                && index.maxTimestampOffset() <= maxTimestampOffset) {
            index.restoreTime(maxTimestamp, maxOffset);
        }
        return index;
    }

    /** The length of the entries below a relative offset, among the first {@code end} bytes of an offset index. Those must rise. */
    private static long bytesBelow(FileHandle offsetFile, long end, long relativeOffset) throws IOException {
        long low = 0;
        long high = end / OFFSET_ENTRY;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (read(offsetFile, middle * OFFSET_ENTRY, OFFSET_ENTRY).getInt() < relativeOffset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low * OFFSET_ENTRY;
    }

    /** The length of the first entries whose two fields both rise, and stay below their limits. */
    private static long risingBytes(FileHandle file, int entryBytes, long keyLimit, long valueLimit)
            throws IOException {
        long end = file.size() / entryBytes * entryBytes;
        ByteBuffer piece = ByteBuffer.allocate(0);
        long lastKey = -1;
        long lastValue = -1;
        for (long position = 0; position < end; position += entryBytes) {
            if (!piece.hasRemaining()) {
                piece = read(file, position, Math.min(end - position, (long) ENTRIES_PER_READ * entryBytes));
            }
            long key = entryBytes == TIME_ENTRY ? piece.getLong() : piece.getInt();
            long value = piece.getInt();
            if (key <= lastKey || value <= lastValue || key >= keyLimit || value >= valueLimit) {
                return position;
            }
            lastKey = key;
            lastValue = value;
        }
        return end;
    }

    private static SegmentIndex loadPrefix(
            FileHandle offsetFile,
            long offsetBytes,
            FileHandle timeFile,
            long timeBytes,
            long baseOffset,
            int maxEntries)
            throws IOException {
        long offsetsFrom = offsetBytes / OFFSET_ENTRY > maxEntries ? offsetBytes - OFFSET_ENTRY : 0;
        long timesFrom = timeBytes / TIME_ENTRY > maxEntries ? timeBytes - TIME_ENTRY : 0;
        SegmentIndex index = new SegmentIndex(
                baseOffset, FilePrefix.read(offsetFile, offsetsFrom), FilePrefix.read(timeFile, timesFrom));
        ByteBuffer offsets = read(offsetFile, offsetsFrom, offsetBytes - offsetsFrom);
        while (offsets.hasRemaining()) {
            index.addOffset(offsets.getInt(), offsets.getInt());
        }
        ByteBuffer times = read(timeFile, timesFrom, timeBytes - timesFrom);
        while (times.hasRemaining()) {
            index.restoreTime(times.getLong(), times.getInt());
        }
        return index;
    }

    /**
     * Looks an offset up in an {@code .index} file without loading it.
     *
     * @return last offset (high 32 bits, relative to the base) and position (low 32 bits) of the nearest entry that ends
     *     before the offset, or -1 if there is none. A damaged file can give any answer: check what stands at the position
     */
    public static long floor(FileHandle offsetFile, long baseOffset, long offset) throws IOException {
        ByteBuffer found = last(
                offsetFile,
                OFFSET_ENTRY,
                offsetFile.size(),
                entry -> baseOffset + Integer.toUnsignedLong(entry.getInt(0)) < offset);
        return found == null ? -1 : found.getLong();
    }

    /** A timestamp that no earlier record reached, and the last offset of the batch that did. */
    public record TimeEntry(long timestamp, long offset) {}

    /** The last entry of a {@code .timeindex} file up to a timestamp and below an offset, or null. Check it against the segment. */
    public static TimeEntry floorOfTime(FileHandle timeFile, long baseOffset, long timestamp, long limitOffset)
            throws IOException {
        long end = timeFile.size() - (isSealed(timeFile) ? TIME_ENTRY : 0);
        ByteBuffer found = last(
                timeFile,
                TIME_ENTRY,
                end,
                entry -> entry.getLong(0) <= timestamp && baseOffset + entry.getInt(Long.BYTES) < limitOffset);
        return found == null ? null : new TimeEntry(found.getLong(), baseOffset + found.getInt());
    }

    /** Finds the last entry that passes a test, which all before it pass too; or null. */
    private static ByteBuffer last(FileHandle file, int entryBytes, long end, Predicate<ByteBuffer> test)
            throws IOException {
        long low = 0;
        long high = end / entryBytes;
        ByteBuffer found = null;
        ByteBuffer rest = null;
        long restStart = 0;
        while (low < high) {
            if (rest == null && (high - low) * entryBytes <= SEARCH_BYTES) {
                rest = read(file, low * entryBytes, (high - low) * entryBytes);
                restStart = low;
            }
            long middle = (low + high) >>> 1;
            ByteBuffer entry = rest == null
                    ? read(file, middle * entryBytes, entryBytes)
                    : rest.slice((int) (middle - restStart) * entryBytes, entryBytes);
            if (test.test(entry)) {
                found = entry;
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return found;
    }

    /** Bytes past the file's end read as zeros. */
    private static ByteBuffer read(FileHandle file, long position, long bytes) throws IOException {
        ByteBuffer content = ByteBuffer.allocate((int) bytes);
        file.read(content, position);
        return content.clear();
    }
}
