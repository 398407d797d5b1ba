package io.flotilla.broker.replica;

import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A batch in a {@link Backlog}. Owns its buffer until {@link #append} or {@link #fail}. Lives on the replica's loop. */
@NullMarked
final class WaitingBatch {
    /** Whether an idempotent client sent it. */
    final boolean idempotent;

    final long producerId;
    final long offsets;

    /** The size in which it arrived. */
    final int bytes;

    private final long sinceNanos;
    private final ObjLongConsumer<ByteBuf> append;
    private final Consumer<ProduceResult> done;

    private ByteBuf batch;
    private boolean needsRecompression;

    /** Why recompression failed. Reported in the batch's turn, so that results keep their order. */
    private @Nullable ProduceResult refusal;

    private boolean failed;

    /**
     * @param append takes over the batch when its turn comes, and gets the nanoseconds that it waited
     * @param done gets the error if its turn never comes
     */
    WaitingBatch(
            ByteBuf batch,
            boolean idempotent,
            boolean needsRecompression,
            long sinceNanos,
            ObjLongConsumer<ByteBuf> append,
            Consumer<ProduceResult> done) {
        RecordBatch header = new RecordBatch().wrap(batch, batch.readerIndex());
        this.producerId = header.producerId();
        this.offsets = header.offsetCount();
        this.bytes = batch.readableBytes();
        this.batch = batch;
        this.idempotent = idempotent;
        this.needsRecompression = needsRecompression;
        this.sinceNanos = sinceNanos;
        this.append = append;
        this.done = done;
    }

    boolean needsRecompression() {
        return needsRecompression;
    }

    /** Returns a reference for a worker, which stays valid if the batch fails meanwhile. */
    ByteBuf retain() {
        return batch.retainedDuplicate();
    }

    /** Takes over the worker's result. */
    void recompressed(Recompressor.Result result) {
        needsRecompression = false;
        refusal = result.refusal();
        ByteBuf stored = result.batch();
        if (stored != null && failed) {
            stored.release();
        } else if (stored != null) {
            batch.release();
            batch = stored;
        }
    }

    void append(long nowNanos) {
        if (refusal == null) {
            append.accept(batch, nowNanos - sinceNanos);
        } else {
            fail(refusal);
        }
    }

    void fail(ProduceResult result) {
        failed = true;
        batch.release();
        done.accept(result);
    }
}
