package io.flotilla.log.read;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.PatchedFiles;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.index.TermStart;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.segment.BatchHeaders;
import io.flotilla.log.segment.FileRange;
import io.flotilla.log.segment.Places;
import io.flotilla.log.segment.Selection;
import io.flotilla.wire.record.BatchHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads batches from segment files: what is no longer in memory. Each batch's CRC is checked, and its place and term, so a flipped bit
 * is reported and never served. Only what was checked or written a short time ago, and is still cached, is sent from the file without
 * another CRC check. Blocking, for background threads; stateless.
 */
public final class LogReader {
    /** What is less than this is copied: that costs less than a system call of its own for each part. */
    public static final int LEAST_SENT_BYTES = 16 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(LogReader.class);
    private static final long UNKNOWN_OFFSET = -1;
    private static final int MAX_SMALL_PARTS = 16;

    /** Smaller batches get a CRC check at every read, which copies their bytes anyway to reach the headers. */
    private static final int MIN_TRUSTED_BATCH_BYTES = 4 << 10;

    /** A walk reads the file in pieces that stay in the processor's cache. */
    private static final int WALK_BUFFER_BYTES = 128 << 10;

    private final FileSystem files;
    private final PatchedFiles patched;
    private final ByteBufAllocator allocator;
    private final IndexLookup lookup;

    /** @param patched the same files, for what stands beside a bad sector */
    public LogReader(FileSystem files, PatchedFiles patched, ByteBufAllocator allocator, IndexLookup lookup) {
        this.files = files;
        this.patched = patched;
        this.allocator = allocator;
        this.lookup = lookup;
    }

    /**
     * What to read.
     *
     * @param offset offset of the first record wanted, or for a Raft entry the offset of the next record
     * @param startsAtOffset whether the range starts at a batch with that base offset, and not at an index entry before it
     * @param raftEntriesBefore how many Raft entries of the segment stand between the record before that offset and the
     *     first entry wanted
     * @param fromIndex index of the first entry wanted
     * @param lastIndex read no batch that ends after this
     * @param terms the term at {@code fromIndex} and those that begin after it
     * @param fromFile whether the bytes may stay in the file, to be sent from there
     * @param checked the parts of the file that may be sent without a CRC check
     */
    public record Request(
            long offset,
            boolean startsAtOffset,
            int raftEntriesBefore,
            long fromIndex,
            long lastIndex,
            int maxBytes,
            boolean atLeastOne,
            Selection.Content content,
            List<TermStart> terms,
            boolean fromFile,
            FileRanges checked) {
        Selection selection() {
            return new Selection(fromIndex, lastIndex, maxBytes, atLeastOne, content);
        }

        /** The most bytes that a read takes if it starts with this batch. */
        int expectedBytes(BatchHeader first) {
            if (first.sizeInBytes() <= maxBytes) {
                return maxBytes;
            }
            return atLeastOne ? first.sizeInBytes() : 0;
        }

        /** The same with nothing to be sent from the file. */
        Request copying() {
            return new Request(
                    offset,
                    startsAtOffset,
                    raftEntriesBefore,
                    fromIndex,
                    lastIndex,
                    maxBytes,
                    atLeastOne,
                    content,
                    terms,
                    false,
                    FileRanges.NONE);
        }
    }

    /** Whether one copy costs less than sending so many parts one by one, as between the empty batches of a compacted segment. */
    static boolean isFragmented(int parts, int bytes) {
        return parts > MAX_SMALL_PARTS && bytes / parts < LEAST_SENT_BYTES;
    }

    /** Reads from one segment; the result may hold less than asked if the segment ends first. */
    public FileRead read(FileRange range, Request request) {
        return read(files, range, request);
    }

    private FileRead read(FileSystem from, FileRange range, Request request) {
        try {
            FileHandle file = from.open(range.file(), FileSystem.Access.READ_SHARED);
            boolean held = false;
            try {
                FileRead read = read(file, range, request);
                held = read.holdsFile();
                return read;
            } finally {
                if (!held) {
                    file.close();
                }
            }
        } catch (ShortageException e) {
            return FileRead.without(new ReadResult.Unavailable(e));
        } catch (IOException e) {
            return from == patched
                    ? FileRead.damaged(range, 0, "cannot be read: " + e)
                    : read(patched, range, request.copying());
        } catch (DamagedLogException e) {
            return FileRead.damaged(range, e.damage().position(), e.damage().reason());
        } catch (RuntimeException | Error e) {
            // Memory outside the heap is bounded, and may be used up. Whoever waits for the read must hear of it.
            LOG.warn("{} cannot be read for now", range.file(), e);
            return FileRead.without(new ReadResult.Unavailable(e));
        }
    }

    private FileRead read(FileHandle file, FileRange range, Request request) throws IOException {
        long start = range.start() == FileRange.UNKNOWN
                ? lookup.positionBefore(file, range, request.offset())
                : range.start();
        long bytes = range.end() - start;
        boolean maySend = request.fromFile() && bytes >= LEAST_SENT_BYTES;
        ByteBuf buffer =
                allocator.directBuffer(maySend ? (int) Math.min(WALK_BUFFER_BYTES, bytes) : BatchHeaders.CHUNK_BYTES);
        try {
            return readFrom(start, file, range, maySend ? request : request.copying(), buffer);
        } finally {
            buffer.release();
        }
    }

    private FileRead readFrom(long start, FileHandle file, FileRange range, Request request, ByteBuf buffer)
            throws IOException {
        // An earlier check holds only for pages that stayed cached. Ask first: reading the headers would bring the
        // others back.
        long cachedEnd = request.fromFile() ? Math.min(range.end(), start + Math.max(0, request.maxBytes())) : start;
        boolean fromDisk = cachedEnd > start && file.prefetch(start, cachedEnd - start);
        BatchHeaders headers = new BatchHeaders(file, start, range.end(), buffer);
        long knownOffset = request.startsAtOffset() ? request.offset() : UNKNOWN_OFFSET;
        if (!find(headers, request, start == 0 ? range.baseOffset() : knownOffset)) {
            return FileRead.damaged(range, headers.position(), problem(headers, request));
        }
        BatchHeader batch = headers.header();
        long position = headers.position();
        long offset = batch.baseOffset();
        long index = batch.isRaftEntry() ? request.fromIndex() : request.fromIndex() - (request.offset() - offset);
        Places first = new Places(index, offset, request.terms());
        long length = Math.min(request.expectedBytes(batch), range.end() - position);
        if (request.fromFile() && length >= LEAST_SENT_BYTES) {
            FileSelection selection = new FileSelection(file, range, request, headers, first);
            FileRead sent;
            boolean checked = !fromDisk && request.checked().endFrom(position) - position >= LEAST_SENT_BYTES;
            if (checked && batch.sizeInBytes() >= MIN_TRUSTED_BATCH_BYTES) {
                sent = selection.takeChecked(cachedEnd, position + length);
                fromDisk = selection.wasEvicted();
            } else {
                sent = selection.checkAndTake(position + length, fromDisk);
            }
            if (sent != null) {
                return sent;
            }
        }
        return new CopiedRead(file, range, request, allocator, fromDisk).take(position, offset, index);
    }

    /** Walks to the batch that holds what is wanted; false where there is none, or a batch stands in a wrong place. */
    private static boolean find(BatchHeaders headers, Request request, long firstOffset) throws IOException {
        int raftEntries = request.raftEntriesBefore();
        long expected = firstOffset;
        while (headers.next()) {
            BatchHeader batch = headers.header();
            // No CRC covers the base offset. An index entry's batch ends before the wanted one, which then confirms it.
            if (expected == UNKNOWN_OFFSET ? batch.nextOffset() > request.offset() : batch.baseOffset() != expected) {
                return false;
            }
            expected = batch.nextOffset();
            if (batch.nextOffset() > request.offset()) {
                return batch.baseOffset() <= request.offset();
            }
            if (batch.isRaftEntry() && batch.baseOffset() == request.offset() && raftEntries-- == 0) {
                return true;
            }
        }
        return false;
    }

    private static String problem(BatchHeaders headers, Request request) {
        return headers.problem() != null
                ? headers.problem()
                : "no batch for index " + request.fromIndex() + ", offset " + request.offset();
    }

    /**
     * Brings a range of a segment into the system's memory, for somebody who is about to read it.
     *
     * @return whether the disk had to be waited for; false if the file cannot be read
     */
    public boolean prefetch(FileRange range, long position, long length) {
        try (FileHandle file = files.open(range.file(), FileSystem.Access.READ_SHARED)) {
            return file.prefetch(position, length);
        } catch (IOException e) {
            // Whoever reads it finds out what is wrong.
            return false;
        }
    }
}
