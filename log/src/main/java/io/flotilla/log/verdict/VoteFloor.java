package io.flotilla.log.verdict;

import io.flotilla.log.fs.Checksum;
import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.segment.LogFlag;
import java.io.IOException;
import java.nio.ByteBuffer;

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

    /** Reads the floor of an incomplete log. It is unknown if the file is empty or corrupt. Blocks. */
    public static VoteFloor read(LogFiles log) throws IOException {
        ByteBuffer fields = Checksum.fromRecord(log.read(LogFlag.INCOMPLETE), CHECKED_BYTES);
        return fields == null ? UNKNOWN : new VoteFloor(fields.getInt(), fields.getLong());
    }

    /** Marks a log as incomplete, with at least this floor. */
    void raise(LogFiles log) throws IOException {
        VoteFloor floor = log.has(LogFlag.INCOMPLETE) ? max(read(log)) : this;
        ByteBuffer fields =
                ByteBuffer.allocate(CHECKED_BYTES).putInt(floor.term).putLong(floor.index);
        log.set(LogFlag.INCOMPLETE, Checksum.toRecord(fields.flip()));
    }

    private VoteFloor max(VoteFloor other) {
        return term > other.term || (term == other.term && index > other.index) ? this : other;
    }
}
