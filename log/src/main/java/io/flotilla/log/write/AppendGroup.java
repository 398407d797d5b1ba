package io.flotilla.log.write;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.model.GroupId;
import io.flotilla.log.redo.RedoFrame;
import io.flotilla.log.segment.Segment;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Appends that follow each other in a segment and become one gathering write. Touched by the flushing thread only. */
final class AppendGroup {
    private static final int MOST_BUFFERS = 512;
    private static final int PAGE_BYTES = 4096;

    /**
     * One of them; it holds a reference to the bytes.
     *
     * @param start where its first batch begins in the segment; before {@code position} once a head was split off
     * @param partial whether it may end inside a batch, so that writing it completes no entry
     */
    record Append(
            Segment segment,
            long start,
            long position,
            ByteBuf bytes,
            int generation,
            long lastIndex,
            int entries,
            boolean partial)
            implements WriteQueue.Work {
        long end() {
            return position + bytes.readableBytes();
        }

        /**
         * The longest {@link #head} within so many bytes, or 0. It ends at a page boundary, because recovery recognizes a torn write by
         * whole sectors of zeros.
         */
        int headLength(long maxBytes) {
            return (int) Math.max(0, (position + maxBytes) / PAGE_BYTES * PAGE_BYTES - position);
        }

        /** The first bytes, with a reference of their own. */
        Append head(int length) {
            ByteBuf head = bytes.retainedSlice(bytes.readerIndex(), length);
            return new Append(segment, start, position, head, generation, lastIndex - entries, 0, true);
        }

        /** What follows the {@link #head}, with a reference of its own. */
        Append after(int length) {
            ByteBuf rest = bytes.retainedSlice(bytes.readerIndex() + length, bytes.readableBytes() - length);
            return new Append(segment, start, position + length, rest, generation, lastIndex, entries, false);
        }
    }

    private final List<Append> appends = new ArrayList<>();
    private ByteBuffer[] buffers = new ByteBuffer[2];
    private int bufferCount;
    private long bytes;
    private long entries;

    boolean isEmpty() {
        return appends.isEmpty();
    }

    /** Bytes of all appends. */
    long bytes() {
        return bytes;
    }

    /** Log indexes that all appends span. */
    long entries() {
        return entries;
    }

    Append first() {
        return appends.get(0);
    }

    Append last() {
        return appends.get(appends.size() - 1);
    }

    /** The last append that completes entries, or else {@code fallback}. */
    Append lastComplete(Append fallback) {
        for (int i = appends.size() - 1; i >= 0; i--) {
            if (!appends.get(i).partial()) {
                return appends.get(i);
            }
        }
        return fallback;
    }

    /** Whether another append is too much for a write whose batches may span so many bytes, or of another segment. */
    boolean isFullFor(Append next, long mostBytes) {
        return !isEmpty()
                && (next.end() - first().start() > mostBytes
                        || bufferCount >= MOST_BUFFERS
                        || next.segment() != first().segment());
    }

    void add(Append append) {
        appends.add(append);
        bytes += append.bytes().readableBytes();
        entries += append.entries();
        addBuffersOf(append);
    }

    /** Has the bytes ready again that could not be written when {@link #forgetBuffers} was called. */
    void restoreBuffers() {
        for (int i = 0; i < appends.size(); i++) {
            addBuffersOf(appends.get(i));
        }
    }

    /** Writes all to the segment's file, once. */
    void write(FileHandle handle) throws IOException {
        try {
            handle.write(buffers, bufferCount, first().position());
        } catch (ShortageException e) {
            throw e;
        } catch (IOException e) {
            UnreadableEndException.check(handle, first().position());
            throw e;
        }
    }

    /** Writes all, and adds it to a frame, which needs the bytes until it is written. */
    void write(FileHandle handle, RedoFrame frame, GroupId group) throws IOException {
        for (int i = 0; i < bufferCount; i++) {
            buffers[i].mark();
        }
        write(handle);
        for (int i = 0; i < bufferCount; i++) {
            buffers[i].reset();
        }
        frame.add(group, first().segment().baseOffset(), first().position(), buffers, bufferCount);
        forgetBuffers();
    }

    /** Lets go of all. */
    void clear() {
        for (int i = 0; i < appends.size(); i++) {
            appends.get(i).bytes().release();
        }
        appends.clear();
        bytes = 0;
        entries = 0;
        forgetBuffers();
    }

    private void addBuffersOf(Append append) {
        if (append.bytes().nioBufferCount() == 1) {
            addBuffer(append.bytes().nioBuffer());
        } else {
            for (ByteBuffer buffer : append.bytes().nioBuffers()) {
                addBuffer(buffer);
            }
        }
    }

    private void addBuffer(ByteBuffer buffer) {
        if (bufferCount == buffers.length) {
            buffers = Arrays.copyOf(buffers, bufferCount * 2);
        }
        buffers[bufferCount++] = buffer;
    }

    /** Drops what was made ready for a write, which may have taken a part of it; the appends stay. */
    void forgetBuffers() {
        Arrays.fill(buffers, 0, bufferCount, null);
        bufferCount = 0;
    }
}
