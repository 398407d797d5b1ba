package io.flotilla.log.recovery;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.model.DamagedSpot;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.segment.Selection;
import io.flotilla.log.segment.TermRule;
import io.flotilla.log.snapshot.Snapshot;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The part of a peer's batches that an unopened log provably held at a corrupt spot. Two logs that share an entry share all earlier ones
 * (Raft, section 5.3), so it ends with the last batch for which one of these holds:
 *
 * <ul>
 *   <li>Both replicas know that its index is committed.
 *   <li>This log's snapshot has the same term at its index.
 *   <li>This log's file still has its header, or continues right after it in the same term.
 * </ul>
 *
 * <p>A forced recovery can commit an index twice. So a different term in the snapshot or in a header ends the match, even if committed.
 *
 * @param bytes its length; 0 if nothing matches
 * @param lastIndex the index of its last entry
 */
@NullMarked
public record LogMatch(int bytes, long lastIndex) {
    static LogMatch of(
            FileSystem files,
            Path directory,
            Snapshot snapshot,
            DamagedSpot spot,
            ByteBuf batches,
            long peerCommittedIndex)
            throws IOException {
        Path path = SegmentFiles.log(directory, spot.segment());
        LogMatch match = new LogMatch(0, spot.index() - 1);
        long index = match.lastIndex();
        long offset = spot.offset();
        int term = spot.term();
        int bytes = 0;
        try (FileHandle file = files.exists(path) ? files.open(path, FileSystem.Access.READ) : null) {
            BatchCursor cursor = new BatchCursor().wrap(batches);
            RecordBatch own = header(file, spot.position(), offset);
            while (cursor.next() == BatchCursor.Step.BATCH) {
                RecordBatch batch = cursor.batch();
                if (batch.baseOffset() != offset || TermRule.objection(batch, term) != null) {
                    break;
                }
                index = Selection.lastIndexOf(batch, index + 1);
                offset = batch.nextOffset();
                term = batch.partitionLeaderEpoch();
                bytes += batch.sizeInBytes();
                boolean isListed = index <= snapshot.index();
                if (isListed ? snapshot.termStarts().termAt(index) != term : isOther(own, batch)) {
                    break;
                }
                long end = spot.position() + bytes;
                RecordBatch next = header(file, end, offset);
                // Repairing only the start of a corrupt range could make its rest look like a torn write.
                boolean isDelimited = next != null || (file != null && file.size() == end);
                if (isListed
                        || index <= Math.min(spot.lastIndex(), peerCommittedIndex)
                        || (isDelimited && isSame(own, batch))
                        || (next != null && next.partitionLeaderEpoch() == term)) {
                    match = new LogMatch(bytes, index);
                }
                own = next;
            }
        }
        return match;
    }

    private static boolean isSame(@Nullable RecordBatch own, RecordBatch peers) {
        return own != null && own.partitionLeaderEpoch() == peers.partitionLeaderEpoch() && own.crc() == peers.crc();
    }

    /** One differing field may be the corruption itself. */
    private static boolean isOther(@Nullable RecordBatch own, RecordBatch peers) {
        return own != null && own.partitionLeaderEpoch() != peers.partitionLeaderEpoch() && own.crc() != peers.crc();
    }

    /** Returns the header at a position, or null if none with this base offset is there. */
    private static @Nullable RecordBatch header(@Nullable FileHandle file, long position, long offset)
            throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
        if (file == null || file.read(bytes, position) < RecordBatch.HEADER_BYTES) {
            return null;
        }
        RecordBatch header = new RecordBatch().wrap(Unpooled.wrappedBuffer(bytes.array()), 0);
        return header.magic() == RecordBatch.MAGIC_V2 && header.baseOffset() == offset ? header : null;
    }
}
