package io.flotilla.log.write;

import io.flotilla.log.flush.Flusher;
import io.flotilla.log.read.TailChunk;
import io.flotilla.log.write.AppendGroup.Append;
import io.flotilla.log.write.LogSteps.Step;
import io.netty.buffer.ByteBuf;
import java.util.Iterator;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The appends and steps that wait for a {@link LogWriter}, in order. It owns their buffers and counts their bytes, for the log and for
 * the directory. Any thread may add work; only the flushing thread takes it.
 */
@NullMarked
final class WriteQueue implements Iterable<WriteQueue.Work> {
    /** An append or a step. */
    sealed interface Work permits Append, Change {
        /** The buffer that this work holds a reference to, if any. */
        @Nullable
        ByteBuf bytes();
    }

    /** A queued step. */
    record Change(Step step, @Nullable ByteBuf bytes) implements Work {}

    private final Flusher flusher;
    private final ConcurrentLinkedQueue<Work> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();

    /** Some work was dropped after a failure, so no later work may run. */
    private volatile boolean abandoned;

    /** The work in progress, or the work that a shortage or the end of a round interrupted. Flushing thread only. */
    private @Nullable Work current;

    /** The directory's {@link Flusher#writtenBytes} after this log's last write. */
    private volatile long lastWrittenAt;

    WriteQueue(Flusher flusher) {
        this.flusher = flusher;
    }

    /** Queues an append, and retains the chunk's buffer for it. */
    void addAppend(TailChunk chunk, int generation) {
        count(chunk.size());
        queue.add(new Append(
                chunk.segment(),
                chunk.position(),
                chunk.position(),
                chunk.bytes().retain(),
                generation,
                chunk.lastIndex(),
                (int) (chunk.lastIndex() - chunk.firstIndex() + 1),
                false));
    }

    /** Queues a step. The queue releases {@code buffer} if it drops the step. */
    void addStep(Step step, @Nullable ByteBuf buffer) {
        queue.add(new Change(step, buffer));
    }

    /** Bytes of the appends that were added and are neither written nor dropped yet. Any thread. */
    long bytes() {
        return bytes.get();
    }

    /** Stops counting the bytes of appends that the writer took and has written or dropped. */
    void subtract(long appendBytes) {
        count(-appendBytes);
        lastWrittenAt = flusher.writtenBytes();
    }

    /** Bytes that the directory's other logs have written since this one's last write. */
    long gapBytes() {
        return flusher.writtenBytes() - lastWrittenAt;
    }

    private void count(long change) {
        bytes.addAndGet(change);
        flusher.queued(change);
    }

    /** Takes the interrupted work, or else the oldest. Returns null if the queue is empty or abandoned. */
    @Nullable
    Work next() {
        Work next = current != null ? current : queue.poll();
        if (abandoned) {
            current = next;
            return null;
        }
        return next;
    }

    /** Keeps the work until {@link #finishCurrent}, so that {@link #next} returns it again after a shortage. */
    void begin(Work work) {
        current = work;
    }

    /** Takes the first bytes of the append in progress, and keeps the rest for {@link #next}. */
    Append split(Append append, int length) {
        Append head = append.head(length);
        current = append.after(length);
        append.bytes().release();
        return head;
    }

    void finishCurrent() {
        current = null;
    }

    boolean hasCurrent() {
        return current != null;
    }

    /** Drops the interrupted work, if any. */
    void dropCurrent() {
        if (current != null) {
            release(current);
            current = null;
        }
    }

    /** Drops all waiting work, and hands out none from now on. Any thread. */
    void abandon() {
        abandoned = true;
        for (Work work = queue.poll(); work != null; work = queue.poll()) {
            release(work);
        }
    }

    boolean isAbandoned() {
        return abandoned;
    }

    private void release(Work work) {
        if (work instanceof Append append) {
            subtract(append.bytes().readableBytes());
        }
        ByteBuf buffer = work.bytes();
        if (buffer != null) {
            buffer.release();
        }
    }

    /** Iterates over the waiting work without taking it. */
    @Override
    public Iterator<Work> iterator() {
        return queue.iterator();
    }
}
