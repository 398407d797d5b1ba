package io.flotilla.log.recovery;

import io.flotilla.log.fs.BitFlip;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.TornTail;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.segment.BatchFileScan;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.verdict.LossEvidence;
import io.flotilla.log.verdict.VoteFloor;
import io.flotilla.log.write.LogWriter;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Tells what an interrupted write leaves at the end of a segment file from damage. The file was only ever appended to, and
 * cut, durably, before it was appended to again. So a killed process leaves the beginning of a batch at the very end, and
 * nothing after it. A power loss, besides, leaves out whole sectors of what was not synced: those read as zeros, because
 * nothing was there before. Records may hold zeros too, so such a sector does not prove that a bad batch was torn.
 */
final class TornWrite {
    private static final int SECTOR = 512;
    /** The CRC covers a batch from its attributes on. */
    private static final int CHECKED_FROM = 21;

    private static final int PIECE_BYTES = 64 << 10;

    private final FileHandle file;
    private final long size;
    private final LastStop lastStop;

    TornWrite(FileHandle file, long size, LastStop lastStop) {
        this.file = file;
        this.size = size;
        this.lastStop = lastStop;
    }

    /**
     * Classifies the bytes from a position on, where no intact batch begins.
     *
     * @param offset base offset of the batch that belongs there
     * @param checkedFrom the batches from here to the position are intact
     */
    LossEvidence classify(long position, long offset, long checkedFrom) throws IOException {
        if (lastStop == LastStop.CLEAN) {
            return LossEvidence.CORRUPT_TAIL;
        }
        long writtenEnd = writtenEnd(position);
        if (isUnfinished(position, offset, writtenEnd)) {
            return writtenEnd > position || isIntactBelow(checkedFrom)
                    ? LossEvidence.UNFINISHED_WRITE
                    : LossEvidence.AMBIGUOUS_TAIL;
        }
        return lastStop.mayHaveLostSectors() && mayLackSectors(position, offset)
                ? LossEvidence.AMBIGUOUS_TAIL
                : LossEvidence.CORRUPT_TAIL;
    }

    /**
     * Zeros may be the end of a larger corruption, whose middle the redo journal has restored. So this reads the rest of the segment too,
     * which only a tail of nothing but zeros needs.
     */
    private boolean isIntactBelow(long checkedFrom) throws IOException {
        return new BatchFileScan(file, 0, checkedFrom).run(batch -> null) == null;
    }

    /** Follows the headers of an ambiguous tail, which begins at the state's end, to the last batch that has its full length. */
    VoteFloor lastBatch(LogState state) throws IOException {
        long position = state.active().size();
        long offset = state.endOffset();
        long index = state.lastIndex() + 1;
        int term = state.termStarts().lastTerm();
        long writtenEnd = writtenEnd(position);
        VoteFloor last = VoteFloor.UNKNOWN;
        while (!isUnfinished(position, offset, writtenEnd)) {
            RecordBatch batch = header(position);
            if (!isHeader(batch, offset)
                    || !fits(batch.sizeInBytes(), position)
                    || batch.partitionLeaderEpoch() < term) {
                return VoteFloor.UNKNOWN;
            }
            term = batch.partitionLeaderEpoch();
            last = new VoteFloor(term, index);
            position += batch.sizeInBytes();
            offset = batch.nextOffset();
            index += batch.isRaftEntry() ? 1 : batch.offsetCount();
        }
        return last;
    }

    /** Whether one flipped bit in a written sector explains the bad batch at a position. One torn batch of 1 MB in 500 looks so by chance. */
    boolean hasFlippedBit(long position, long offset) throws IOException {
        if (size - position < RecordBatch.HEADER_BYTES || lacksHeader(position, offset)) {
            return false;
        }
        RecordBatch batch = header(position);
        int found = crc(position, batch.sizeInBytes());
        long flipped = BitFlip.locate(found, (int) batch.crc(), batch.sizeInBytes() - (long) CHECKED_FROM);
        return Integer.bitCount(found ^ (int) batch.crc()) <= 1
                || flipped >= 0 && !isZero(read((position + CHECKED_FROM + flipped) / SECTOR * SECTOR, SECTOR));
    }

    /** Where the file ends without the sectors of zeros that a power loss may have left at its end; no less than {@code from}. */
    private long writtenEnd(long from) throws IOException {
        long end = size;
        while (end > from && lastStop.mayHaveLostSectors()) {
            long start = Math.max(from, (end - 1) / SECTOR * SECTOR);
            if (!isZero(read(start, (int) (end - start)))) {
                break;
            }
            end = start;
        }
        return end;
    }

    /** Whether the written bytes end within the batch at a position. What its records hold does not matter. */
    private boolean isUnfinished(long position, long offset, long writtenEnd) throws IOException {
        if (writtenEnd - position < RecordBatch.HEADER_BYTES) {
            return lastStop.mayHaveLostSectors() || isBeginning(read(position, Long.BYTES), offset);
        }
        RecordBatch batch = header(position);
        long end = position + batch.sizeInBytes();
        if (!isHeader(batch, offset) || end <= writtenEnd) {
            return false;
        }
        // The zeros may be the batch's own if they end with it, or if one flipped bit explains its CRC.
        boolean mayBeComplete = end == size || end < size && hasFlippedBit(position, offset);
        return !mayBeComplete && !hasWrongLength(batch, position);
    }

    /** Whether unwritten sectors can explain the bad batch at a position. */
    private boolean mayLackSectors(long position, long offset) throws IOException {
        // Only a batch that is written alone leaves more unsynced bytes.
        boolean mustBeLast = size - position > LogWriter.MOST_UNSYNCED_BYTES;
        if (lacksHeader(position, offset)) {
            return !mustBeLast || !endsWithLaterBatches(position, offset);
        }
        RecordBatch batch = header(position);
        long end = position + batch.sizeInBytes();
        return isHeader(batch, offset)
                && (mustBeLast ? end == size : end <= size)
                && lacksSector(position, end, offset)
                && !hasWrongLength(batch, position);
    }

    /** Whether the batch is intact but for its length, which no CRC covers: its CRC matches up to the next batch or the file's end. */
    private boolean hasWrongLength(RecordBatch batch, long position) throws IOException {
        CRC32C crc = new CRC32C();
        int stored = (int) batch.crc();
        for (long at = position + CHECKED_FROM; at < size; ) {
            for (byte next : read(at, PIECE_BYTES).array()) {
                crc.update(next);
                at++;
                if ((int) crc.getValue() == stored && isBeginning(read(at, Long.BYTES), batch.nextOffset())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether an intact batch follows a position, and headers lead from it to the file's end. Batches in a record's value end earlier. */
    private boolean endsWithLaterBatches(long bad, long offset) throws IOException {
        for (long at = nextIntactBatch(bad + 1, offset); at >= 0; at = nextIntactBatch(at, offset)) {
            RecordBatch batch = header(at);
            long next = batch.baseOffset();
            while (isHeader(batch, next) && batch.sizeInBytes() >= RecordBatch.HEADER_BYTES) {
                at += batch.sizeInBytes();
                next = batch.nextOffset();
                if (size - at < RecordBatch.HEADER_BYTES) {
                    return at >= size;
                }
                batch = header(at);
            }
        }
        return false;
    }

    /** The position of the next intact batch with at least this base offset, or -1. */
    private long nextIntactBatch(long from, long offset) throws IOException {
        RecordBatch batch = new RecordBatch();
        for (long position = from; position <= size - RecordBatch.HEADER_BYTES; ) {
            ByteBuf piece = read(position, PIECE_BYTES);
            for (int at = 0; at <= piece.readableBytes() - RecordBatch.HEADER_BYTES; at++, position++) {
                long ahead = batch.wrap(piece, at).baseOffset() - offset;
                if (batch.magic() == RecordBatch.MAGIC_V2
                        && ahead >= 0
                        && ahead <= Integer.MAX_VALUE
                        && fits(batch.sizeInBytes(), position)
                        && crc(position, batch.sizeInBytes()) == (int) batch.crc()) {
                    return position;
                }
            }
        }
        return -1;
    }

    /**
     * Restores the batch at a position, durably, if it ends in a {@linkplain TornTail torn tail}.
     *
     * @param offset base offset of the batch that belongs there
     * @return whether it changed the file
     */
    boolean restoreTail(long position, long offset) throws IOException {
        if (!lastStop.mayHaveLostSectors() || size - position < RecordBatch.HEADER_BYTES) {
            return false;
        }
        RecordBatch header = header(position);
        int length = header.sizeInBytes();
        if (!isHeader(header, offset) || !fits(length, position)) {
            return false;
        }
        long end = position + length;
        long tail = end - end % SECTOR;
        if (tail <= position || !isZero(read(tail, SECTOR))) {
            return false;
        }
        int start = (int) (position % SECTOR);
        ByteBuf sectors = read(position - start, start + length);
        RecordBatch batch = new RecordBatch().wrap(sectors, start);
        if (!TornTail.restore(sectors.array(), start, start + length, batch::isCrcValid)) {
            return false;
        }
        int tailBytes = (int) (end - tail);
        file.write(new ByteBuffer[] {sectors.nioBuffer(start + length - tailBytes, tailBytes)}, 1, tail);
        file.sync();
        return true;
    }

    /** Whether what was read is the header of the batch with an offset. */
    private static boolean isHeader(RecordBatch batch, long offset) {
        return batch.magic() == RecordBatch.MAGIC_V2 && batch.baseOffset() == offset;
    }

    /** Whether these few bytes are how the batch with an offset begins. */
    private static boolean isBeginning(ByteBuf bytes, long offset) {
        return bytes.readableBytes() < Long.BYTES || bytes.getLong(0) == offset;
    }

    private RecordBatch header(long position) throws IOException {
        return new RecordBatch().wrap(read(position, RecordBatch.HEADER_BYTES), 0);
    }

    private boolean lacksHeader(long position, long offset) throws IOException {
        return lacksSector(position, position + RecordBatch.HEADER_BYTES, offset);
    }

    private boolean fits(int length, long position) {
        return length >= RecordBatch.HEADER_BYTES && length <= size - position;
    }

    private int crc(long position, int length) throws IOException {
        CRC32C crc = new CRC32C();
        for (long at = position + CHECKED_FROM; at < position + length; at += PIECE_BYTES) {
            crc.update(read(at, (int) Math.min(PIECE_BYTES, position + length - at))
                    .nioBuffer());
        }
        return (int) crc.getValue();
    }

    /**
     * Whether a sector that has bytes of the batch has nothing but zeros from the batch's start, or its own, to its end.
     *
     * @param offset the batch's base offset, with which it begins and which may well begin with zeros
     */
    private boolean lacksSector(long from, long to, long offset) throws IOException {
        for (long start = from; start < to; start = (start / SECTOR + 1) * SECTOR) {
            ByteBuf sector = read(start, (int) (SECTOR - start % SECTOR));
            int length = sector.readableBytes();
            boolean mayBeEmpty =
                    start == from && length < Long.BYTES && offset >>> (Long.BYTES - length) * Byte.SIZE == 0;
            if (!mayBeEmpty && isZero(sector)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isZero(ByteBuf bytes) {
        return bytes.forEachByte(value -> value == 0) < 0;
    }

    private ByteBuf read(long position, int most) throws IOException {
        int length = (int) Math.max(0, Math.min(most, size - position));
        ByteBuf bytes = Unpooled.buffer(Math.max(1, length));
        file.read(bytes.nioBuffer(0, length), position);
        return bytes.setIndex(0, length);
    }
}
