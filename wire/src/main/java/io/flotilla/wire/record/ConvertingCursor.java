package io.flotilla.wire.record;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Walks fetched batches like a {@link BatchCursor}, but converts messages of formats 0 and 1 to batches of format 2. Their records keep their
 * offsets, timestamps and compression. Not thread-safe.
 */
@NullMarked
public final class ConvertingCursor {
    private final ByteBuf source;
    private final BatchCursor cursor;
    private final Deque<ByteBuf> pending = new ArrayDeque<>();
    private final RecordBatch view = new RecordBatch();
    private @Nullable ByteBuf converted;

    /** @param source its readable bytes are walked; it stays the caller's */
    public ConvertingCursor(ByteBuf source) {
        this.source = source;
        this.cursor = new BatchCursor().wrap(source);
    }

    /**
     * Moves to the next batch. Returns false at the end, or before an incomplete batch. It checks the CRCs of old messages only.
     *
     * @throws InvalidBatchException if what follows is malformed
     */
    public boolean next() {
        converted = null;
        if (pending.isEmpty()) {
            BatchCursor.Step step = cursor.next();
            if (step != BatchCursor.Step.MALFORMED) {
                return step == BatchCursor.Step.BATCH;
            }
            if (cursor.fault() != BatchFault.OLD_MAGIC) {
                throw new InvalidBatchException(cursor.fault(), "its header is malformed");
            }
            cursor.wrap(source, LegacyMessages.convert(source, cursor.position(), pending::add), source.writerIndex());
        }
        converted = pending.poll();
        return converted != null;
    }

    /** The batch that {@link #next} found, until the next call. */
    public RecordBatch batch() {
        return converted == null ? cursor.batch() : view.wrap(converted, converted.readerIndex());
    }

    /** The bytes of a converted {@link #batch}, which need no release; null if the batch lies in the source. */
    public @Nullable ByteBuf converted() {
        return converted;
    }
}
