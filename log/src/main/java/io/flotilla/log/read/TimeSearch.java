package io.flotilla.log.read;

import io.flotilla.log.fs.FileBytes;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.model.RecordPosition;
import io.flotilla.log.segment.BatchHeaders;
import io.flotilla.log.segment.FileRange;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Finds records by time, exact to the record: batches by their headers, then the record in the batch, decompressed if need
 * be. Blocking, for background threads; stateless.
 */
public final class TimeSearch {
    /** A larger batch is read from its file in pieces, because many searches run at once. */
    private static final int MAX_LOADED_BYTES = 1 << 20;

    private static final long UNKNOWN_OFFSET = -1;

    /**
     * Where to search.
     *
     * @param ranges parts of segments, in order; one without a start is searched from where its time index says
     * @param tail the batches after them, in memory; the search releases them
     * @param fromOffset records below it do not count
     * @param limitOffset nor do records from here on
     */
    public record Scope(List<FileRange> ranges, List<ByteBuf> tail, long fromOffset, long limitOffset) {}

    /** Called for each batch of records with its header; {@code file} is null if the whole batch is there. */
    private interface Visitor {
        /** Returns whether to go on. */
        boolean visit(FileRange range, FileHandle file, long position, RecordBatch batch) throws IOException;
    }

    private final FileSystem files;
    private final IndexLookup lookup;

    public TimeSearch(FileSystem files, IndexLookup lookup) {
        this.files = files;
        this.lookup = lookup;
    }

    /**
     * The first record with this timestamp or a later one.
     *
     * @throws DamagedLogException if a file does not hold what was written
     * @throws ShortageException if a file cannot be opened, whatever is in it
     */
    public RecordPosition first(Scope scope, long timestamp) throws ShortageException {
        RecordPosition[] found = {RecordPosition.NONE};
        walk(scope, timestamp, (range, file, position, batch) -> {
            if (batch.maxTimestamp() >= timestamp) {
                found[0] = firstIn(load(range, file, position, batch), scope, timestamp);
            }
            return found[0] == RecordPosition.NONE;
        });
        return found[0];
    }

    /**
     * The first record that has the largest timestamp of all in two scopes.
     *
     * @param known one segment, or none, whose largest timestamp is known
     * @param knownMax that timestamp
     * @param rest what is to be searched beside it, before it and after it
     * @throws DamagedLogException if a file does not hold what was written
     * @throws ShortageException if a file cannot be opened, whatever is in it
     */
    public RecordPosition max(Scope known, long knownMax, Scope rest) throws ShortageException {
        RecordPosition[] best = {RecordPosition.NONE};
        try {
            best[0] = first(known, knownMax);
        } catch (ShortageException | RuntimeException | Error e) {
            rest.tail().forEach(ByteBuf::release);
            throw e;
        }
        walk(rest, Long.MAX_VALUE, (range, file, position, batch) -> {
            if (isBetter(batch.baseOffset(), batch.maxTimestamp(), best[0])) {
                best[0] = maxIn(load(range, file, position, batch), rest, best[0]);
            }
            return true;
        });
        return best[0];
    }

    /** Like {@link #first}, among checked batches in memory. */
    public static RecordPosition firstAmong(ByteBuf batches, long fromOffset, long limitOffset, long timestamp) {
        Scope scope = new Scope(List.of(), List.of(), fromOffset, limitOffset);
        BatchCursor cursor = new BatchCursor().wrap(batches);
        RecordPosition found = RecordPosition.NONE;
        while (found.offset() < 0 && cursor.next() == BatchCursor.Step.BATCH) {
            if (isInScope(cursor.batch(), scope) && cursor.batch().maxTimestamp() >= timestamp) {
                found = firstIn(cursor.batch(), scope, timestamp);
            }
        }
        return found;
    }

    /** Like {@link #max}, among checked batches in memory and the best record so far. */
    public static RecordPosition maxAmong(ByteBuf batches, long fromOffset, long limitOffset, RecordPosition soFar) {
        Scope scope = new Scope(List.of(), List.of(), fromOffset, limitOffset);
        BatchCursor cursor = new BatchCursor().wrap(batches);
        RecordPosition best = soFar;
        while (cursor.next() == BatchCursor.Step.BATCH) {
            RecordBatch batch = cursor.batch();
            if (isInScope(batch, scope) && isBetter(batch.baseOffset(), batch.maxTimestamp(), best)) {
                best = maxIn(batch, scope, best);
            }
        }
        return best;
    }

    /** Whether a record is later than the best one so far, or as late and before it. */
    public static boolean isBetter(long offset, long timestamp, RecordPosition best) {
        return timestamp > best.timestamp() || timestamp == best.timestamp() && offset < best.offset();
    }

    private void walk(Scope scope, long timestamp, Visitor visitor) throws ShortageException {
        try {
            for (FileRange range : scope.ranges()) {
                if (!walk(range, scope, timestamp, visitor)) {
                    return;
                }
            }
            for (ByteBuf buffer : scope.tail()) {
                if (!walk(buffer, scope, visitor)) {
                    return;
                }
            }
        } catch (ShortageException e) {
            throw e;
        } catch (IOException e) {
            throw new IllegalStateException("Batches in memory need no file", e);
        } finally {
            scope.tail().forEach(ByteBuf::release);
        }
    }

    private boolean walk(FileRange range, Scope scope, long timestamp, Visitor visitor) throws ShortageException {
        try (FileHandle file = files.open(range.file(), FileSystem.Access.READ_SHARED)) {
            long start = range.start() == FileRange.UNKNOWN
                    ? lookup.positionBeforeTime(file, range, timestamp, scope.limitOffset())
                    : range.start();
            BatchHeaders headers = new BatchHeaders(file, start, range.end());
            // What an index names ends before all that may be wanted: it only tells where the next one belongs.
            long expected = start == 0 ? range.baseOffset() : UNKNOWN_OFFSET;
            while (headers.next()) {
                RecordBatch batch = headers.batch();
                if (expected != UNKNOWN_OFFSET) {
                    requireOffset(batch, expected, range, headers.position());
                    if (batch.baseOffset() >= scope.limitOffset()) {
                        return false;
                    }
                    if (isInScope(batch, scope) && !visitor.visit(range, file, headers.position(), batch)) {
                        return false;
                    }
                }
                expected = batch.nextOffset();
            }
            if (headers.problem() != null) {
                throw new DamagedLogException(new Damage(range.file(), headers.position(), headers.problem()));
            }
            return true;
        } catch (ShortageException e) {
            throw e;
        } catch (IOException e) {
            throw new DamagedLogException(new Damage(range.file(), 0, "cannot be read: " + e));
        }
    }

    /** No CRC covers the base offset. */
    private static void requireOffset(RecordBatch batch, long expected, FileRange range, long position) {
        if (batch.baseOffset() != expected) {
            String reason = "base offset " + batch.baseOffset() + " where " + expected + " belongs";
            throw new DamagedLogException(new Damage(range.file(), position, reason));
        }
    }

    private static boolean walk(ByteBuf buffer, Scope scope, Visitor visitor) throws IOException {
        BatchCursor cursor = new BatchCursor().wrap(buffer);
        while (cursor.next() == BatchCursor.Step.BATCH) {
            RecordBatch batch = cursor.batch();
            if (batch.baseOffset() >= scope.limitOffset()) {
                return false;
            }
            if (isInScope(batch, scope) && !visitor.visit(null, null, 0, batch)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isInScope(RecordBatch batch, Scope scope) {
        return !batch.isRaftEntry() && batch.lastOffset() >= scope.fromOffset();
    }

    private static RecordBatch load(FileRange range, FileHandle file, long position, RecordBatch header)
            throws IOException {
        if (file == null) {
            return header;
        }
        int size = header.sizeInBytes();
        ByteBuf bytes;
        if (size > MAX_LOADED_BYTES) {
            // Never released, because that would close the caller's file.
            bytes = FileBytes.of(file, position, size);
        } else {
            byte[] loaded = new byte[size];
            bytes = Unpooled.wrappedBuffer(loaded, 0, Math.max(0, file.read(ByteBuffer.wrap(loaded), position)));
        }
        try {
            if (bytes.readableBytes() < size
                    || !new RecordBatch().wrap(bytes, 0).isCrcValid()) {
                throw new DamagedLogException(new Damage(range.file(), position, "CRC mismatch"));
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return new RecordBatch().wrap(bytes, 0);
    }

    private static RecordPosition firstIn(RecordBatch batch, Scope scope, long timestamp) {
        RecordPosition[] found = {RecordPosition.NONE};
        forEachInScope(batch, scope, (offset, time) -> {
            if (found[0] == RecordPosition.NONE && time >= timestamp) {
                found[0] = new RecordPosition(offset, time, batch.partitionLeaderEpoch());
            }
        });
        return found[0];
    }

    private static RecordPosition maxIn(RecordBatch batch, Scope scope, RecordPosition before) {
        RecordPosition[] best = {before};
        forEachInScope(batch, scope, (offset, time) -> {
            if (isBetter(offset, time, best[0])) {
                best[0] = new RecordPosition(offset, time, batch.partitionLeaderEpoch());
            }
        });
        return best[0];
    }

    /** Given a record's offset and timestamp. */
    private interface RecordVisitor {
        void visit(long offset, long timestamp);
    }

    private static void forEachInScope(RecordBatch batch, Scope scope, RecordVisitor visitor) {
        try (RecordReader record = new RecordReader(batch)) {
            while (record.next()) {
                if (record.offset() >= scope.fromOffset() && record.offset() < scope.limitOffset()) {
                    visitor.visit(record.offset(), record.timestamp());
                }
            }
        } catch (InvalidBatchException e) {
            // What was written stands there but this broker cannot open it: as exact as can be.
            visitor.visit(Math.max(batch.baseOffset(), scope.fromOffset()), batch.maxTimestamp());
        }
    }
}
