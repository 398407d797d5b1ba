package io.flotilla.log.verdict;

import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.segment.LogFlag;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The last batch that an incomplete replica may have acknowledged. The file of {@link LogFlag#INCOMPLETE} holds it: term int32, index
 * int64, CRC-32C of both int32.
 *
 * @param index the batch's first index; replicas hold batches whole
 */
public record VoteFloor(int term, long index) {
    /** No log reaches this floor. */
    public static final VoteFloor UNKNOWN = new VoteFloor(Integer.MAX_VALUE, Long.MAX_VALUE);

    private static final int CHECKED_BYTES = Integer.BYTES + Long.BYTES;
    private static final int FILE_BYTES = CHECKED_BYTES + Integer.BYTES;

    /** Reads the floor of an incomplete log. It is unknown if the file is empty or corrupt. Blocks. */
    public static VoteFloor read(LogFiles log) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(log.read(LogFlag.INCOMPLETE));
        boolean intact = bytes.capacity() == FILE_BYTES && bytes.getInt(CHECKED_BYTES) == checksum(bytes);
        return intact ? new VoteFloor(bytes.getInt(), bytes.getLong()) : UNKNOWN;
    }

    /** Marks a log as incomplete, with at least this floor. */
    void raise(LogFiles log) throws IOException {
        VoteFloor floor = log.has(LogFlag.INCOMPLETE) ? max(read(log)) : this;
        ByteBuffer bytes = ByteBuffer.allocate(FILE_BYTES).putInt(floor.term).putLong(floor.index);
        log.set(LogFlag.INCOMPLETE, bytes.putInt(checksum(bytes)).flip());
    }

    private VoteFloor max(VoteFloor other) {
        return term > other.term || (term == other.term && index > other.index) ? this : other;
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(0, CHECKED_BYTES));
        return (int) crc.getValue();
    }
}
