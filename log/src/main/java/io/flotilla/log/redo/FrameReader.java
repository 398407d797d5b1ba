package io.flotilla.log.redo;

import io.flotilla.log.fs.BitFlip;
import io.flotilla.log.fs.TornTail;
import io.flotilla.log.model.GroupId;
import io.flotilla.wire.record.BatchCursor;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * A cursor on the sectors of a journal file, which checks the {@link RedoFrame} that may begin at each. It holds at most twice the largest
 * frame in memory. Blocking; not thread-safe.
 */
@NullMarked
final class FrameReader {
    private static final int READ_BYTES = 256 << 10;

    /** The file's bytes. */
    @FunctionalInterface
    interface Source {
        /** Fills the rest of the buffer from this position. */
        void read(ByteBuffer target, int position) throws IOException;
    }

    private final Source source;
    private final int fileBytes;
    private final UUID directory;
    private final CRC32C crc = new CRC32C();

    /** Up to its limit, the file's bytes from {@link #windowStart} on, which is a sector boundary. */
    private ByteBuffer window = ByteBuffer.allocate(0);

    private int windowStart;

    /** The cursor, as an index into the window. */
    private int at;

    FrameReader(Source source, int fileBytes, UUID directory) {
        this.source = source;
        this.fileBytes = fileBytes;
        this.directory = directory;
    }

    /** Moves the cursor to a sector boundary, which may be beyond the file's end. */
    void moveTo(int position) throws IOException {
        load(position, RedoFrame.HEADER);
    }

    /** Moves to the first header from a sector boundary on, of whatever lap. Returns false if there is none. */
    boolean findHead(int from) throws IOException {
        for (int position = from; position <= fileBytes - RedoFrame.HEADER; position += RedoFrame.SECTOR) {
            moveTo(position);
            if (isHead()) {
                return true;
            }
        }
        return false;
    }

    private void load(int position, int bytes) throws IOException {
        int left = Math.max(0, fileBytes - position);
        int held = position < windowStart ? -1 : windowStart + window.limit() - position;
        if (held < Math.min(bytes, left)) {
            int capacity = Math.min(fileBytes, Math.max(READ_BYTES, Integer.highestOneBit(bytes - 1) * 2));
            ByteBuffer next = capacity > window.capacity() ? ByteBuffer.allocate(capacity) : window;
            int kept = Math.max(0, held);
            System.arraycopy(window.array(), window.limit() - kept, next.array(), 0, kept);
            if (next.limit(Math.min(next.capacity(), left)).position(kept).hasRemaining()) {
                source.read(next, position + kept);
            }
            window = next.rewind();
            windowStart = position;
        }
        at = position - windowStart;
    }

    int position() {
        return windowStart + at;
    }

    /** Whether the file ends before a frame with so many bytes of entries and data would. */
    boolean endsWithin(long length) {
        return position() + RedoFrame.size(0, length) > fileBytes;
    }

    /** Whether a frame begins at the cursor, of whatever lap. The methods that read a frame require this. */
    boolean isHead() {
        return hasRoomForHead()
                && window.getInt(at) == RedoFrame.MAGIC
                && window.getInt(at + RedoFrame.HEAD_CRC) == RedoFrame.headCrc(crc, directory, window, at)
                && entries() >= 0
                && length() >= (long) entries() * RedoFrame.ENTRY;
    }

    private boolean hasRoomForHead() {
        return position() <= fileBytes - RedoFrame.HEADER;
    }

    boolean isHeadOf(long lap, int number) {
        return isHead() && lap() == lap && number() == number;
    }

    long lap() {
        return window.getLong(at + RedoFrame.LAP);
    }

    int number() {
        return window.getInt(at + RedoFrame.NUMBER);
    }

    private int entries() {
        return window.getInt(at + RedoFrame.ENTRIES);
    }

    /** The bytes of the frame's entries and data. */
    int length() {
        return window.getInt(at + RedoFrame.LENGTH);
    }

    /** Where the next frame begins. */
    int nextPosition() {
        return position() + (int) RedoFrame.size(0, length());
    }

    /** Reads the rest of the frame. Returns false if the file ends before it. */
    private boolean loadFrame() throws IOException {
        if (length() > fileBytes - position() - RedoFrame.HEADER) {
            return false;
        }
        load(position(), RedoFrame.HEADER + length());
        return true;
    }

    boolean isWhole() throws IOException {
        return loadFrame() && hasValidCrc();
    }

    /** Returns whether the frame had a {@link TornTail}, and is whole until the cursor moves. */
    boolean restoreTail() throws IOException {
        return loadFrame() && TornTail.restore(window.array(), at, end(), this::hasValidCrc);
    }

    private int end() {
        return at + RedoFrame.HEADER + length();
    }

    private boolean hasValidCrc() {
        return computedCrc() == storedCrc();
    }

    private int storedCrc() {
        return window.getInt(at + Integer.BYTES);
    }

    private int computedCrc() {
        RedoFrame.begin(crc, directory);
        RedoFrame.update(crc, window, at + RedoFrame.CHECKED_FROM, end());
        return (int) crc.getValue();
    }

    boolean isWholeButForOneBit() throws IOException {
        return loadFrame()
                && BitFlip.explains(
                        computedCrc(), storedCrc(), RedoFrame.HEADER - RedoFrame.CHECKED_FROM + (long) length());
    }

    /**
     * Returns the byte of the frame in which one flipped bit explains its CRC, or -1. A frame's first sector is written whole, but any later
     * one may be lost. Frames of barriers have no data, and do not count.
     */
    int wrongByteInLaterSector() throws IOException {
        if (!loadFrame() || length() <= entries() * RedoFrame.ENTRY) {
            return -1;
        }
        long found = BitFlip.locate(computedCrc(), storedCrc(), RedoFrame.HEADER + (long) length() - RedoFrame.SECTOR);
        return found >= 0 ? RedoFrame.SECTOR + (int) found : -1;
    }

    /** By its own CRC, one torn frame of 4 MiB in 128 looks like a flipped bit. Correcting that bit leaves its batches invalid. */
    boolean batchesConfirmFlip(int wrongByte) {
        return holdsAfterOneFlip(wrongByte, wrongByte + 1, () -> hasValidCrc() && hasValidBatches());
    }

    /** Logs journal only whole batches, so a frame's data is one run of them. */
    private boolean hasValidBatches() {
        BatchCursor batches = new BatchCursor().wrap(Unpooled.wrappedBuffer(window.array()), dataStart(), end());
        while (batches.next() == BatchCursor.Step.BATCH) {
            if (!batches.batch().isCrcValid()) {
                return false;
            }
        }
        return batches.position() == end();
    }

    private int dataStart() {
        return at + RedoFrame.HEADER + entries() * RedoFrame.ENTRY;
    }

    /** Whether flipping one bit of the 32 bytes at the cursor makes the condition true. */
    boolean holdsAfterOneFlipInHead(BooleanSupplier condition) {
        return hasRoomForHead() && holdsAfterOneFlip(0, RedoFrame.HEADER, condition);
    }

    private boolean holdsAfterOneFlip(int fromByte, int toByte, BooleanSupplier condition) {
        boolean holds = false;
        for (int place = at + fromByte; place < at + toByte && !holds; place++) {
            byte found = window.get(place);
            for (int bit = 0; bit < Byte.SIZE && !holds; bit++) {
                window.put(place, (byte) (found ^ (1 << bit)));
                holds = condition.getAsBoolean();
            }
            window.put(place, found);
        }
        return holds;
    }

    /** The previous lap's frame count, from the whole frame that starts a lap. */
    int framesBefore() {
        return length() == Integer.BYTES ? window.getInt(at + RedoFrame.HEADER) : 0;
    }

    /** Passes on the entries of a whole frame. */
    void visitEntries(RedoLap.Visitor visitor) throws IOException {
        ByteBuffer table = window.duplicate().position(at + RedoFrame.HEADER);
        int from = dataStart();
        for (int i = 0; i < entries(); i++) {
            GroupId group = new GroupId(new UUID(table.getLong(), table.getLong()), table.getInt());
            RedoLap.Entry entry = new RedoLap.Entry(
                    number(), group, table.getLong(), table.getLong(), windowStart + from, table.getInt());
            visitor.entry(entry, window.slice(from, entry.length()));
            from += entry.length();
        }
    }
}
