package io.flotilla.log.read;

import io.flotilla.log.buffer.Slices;
import io.flotilla.log.index.TermStart;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.segment.Places;
import io.flotilla.log.segment.Selection;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.BatchHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/** Picks what a {@link Selection} wants out of buffers of consecutive batches, as slices. Used once; not thread-safe. */
public final class BatchSelection {
    private final Selection selection;
    private final BatchCursor cursor = new BatchCursor();
    private final List<ByteBuf> slices = new ArrayList<>(2);
    private boolean complete;
    /** Null where what is read needs no check. */
    private Places places;

    private String damage;

    /** @param selection what is wanted */
    public BatchSelection(Selection selection) {
        this.selection = selection;
    }

    /**
     * Checks from now on what a disk may have changed: each CRC, and what it does not cover.
     *
     * @param index index of the first entry of the first batch to come
     * @param offset base offset of that batch
     * @param terms the term of that batch and those that begin after it
     */
    void verifyFrom(long index, long offset, List<TermStart> terms) {
        places = new Places(index, offset, terms);
    }

    /**
     * Takes what is wanted of the whole batches in a buffer, readable from 0; a part of a batch at its end is left.
     *
     * @param index index of the first entry in the buffer
     * @return where the walk stopped: at the first batch not passed
     */
    int take(ByteBuf buffer, long index) {
        cursor.wrap(buffer);
        int runStart = -1;
        long next = index;
        while (!complete && cursor.next() == BatchCursor.Step.BATCH) {
            BatchHeader batch = BatchHeader.of(cursor.batch());
            long last = Selection.lastIndexOf(batch, next);
            // The first one even before it is asked where it ends: if that were wrong, nothing would be found, for
            // ever.
            damage = selection.bytes() == 0 ? damageOf(batch) : null;
            if (damage != null) {
                break;
            }
            if (!selection.isBefore(last)) {
                if (selection.endsBefore(batch, last)) {
                    complete = true;
                    break;
                }
                damage = selection.bytes() > 0 ? damageOf(batch) : null;
                if (damage != null) {
                    break;
                }
                if (selection.isWanted(batch, last)) {
                    runStart = runStart < 0 ? cursor.position() : runStart;
                } else {
                    addRun(buffer, runStart, cursor.position());
                    runStart = -1;
                }
                selection.pass(batch, next, last);
            }
            next = last + 1;
            if (places != null) {
                places.pass(batch);
            }
        }
        addRun(buffer, runStart, cursor.position());
        return cursor.position();
    }

    private String damageOf(BatchHeader batch) {
        if (places == null) {
            return null;
        }
        String problem = places.problemOf(batch);
        return problem != null || cursor.batch().isCrcValid() ? problem : "CRC mismatch";
    }

    private void addRun(ByteBuf buffer, int start, int end) {
        if (start >= 0) {
            slices.add(buffer.retainedSlice(start, end - start));
        }
    }

    /**
     * Copies what was taken into one buffer if it consists of many small slices, or keeps a much larger buffer from being freed.
     *
     * @param sourceBytes size of the buffer that the slices are of
     */
    void defragment(ByteBufAllocator allocator, int sourceBytes) {
        if (LogReader.isFragmented(slices.size(), bytes()) || (!slices.isEmpty() && bytes() < sourceBytes / 2)) {
            ByteBuf joined = allocator.directBuffer(bytes());
            slices.forEach(joined::writeBytes);
            release();
            slices.add(joined);
        }
    }

    /** Nothing more is wanted. */
    boolean isComplete() {
        return complete;
    }

    /** What is wrong with the batch at which the last {@link #take} stopped, or null. */
    String damage() {
        return damage;
    }

    /** Bytes taken. */
    int bytes() {
        return selection.bytes();
    }

    /** Last index passed, taken or stepped around. */
    long passedIndex() {
        return selection.passedIndex();
    }

    /** The batches taken, which then belong to the receiver. */
    public ReadResult.Batches toResult() {
        return toResult(false);
    }

    /** Like {@link #toResult()}, but copies batches that would keep much larger buffers alive. */
    public ReadResult.Batches toCompactResult() {
        return toResult(Slices.compact(joined()), false);
    }

    /** @param cut whether there is more that would have been read with a higher limit, or from another file */
    ReadResult.Batches toResult(boolean cut) {
        return toResult(joined(), cut);
    }

    private ByteBuf joined() {
        return switch (slices.size()) {
            case 0 -> Unpooled.EMPTY_BUFFER;
            case 1 -> slices.get(0);
            default -> Unpooled.wrappedBuffer(slices.toArray(new ByteBuf[0]));
        };
    }

    private ReadResult.Batches toResult(ByteBuf buffer, boolean cut) {
        return new ReadResult.Batches(
                buffer, selection.firstIndex(), selection.passedIndex(), cut || selection.isFull());
    }

    /** Gives back what was taken, when it is not to be delivered. */
    void release() {
        slices.forEach(ByteBuf::release);
        slices.clear();
    }
}
