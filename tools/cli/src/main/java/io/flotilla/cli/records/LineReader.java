package io.flotilla.cli.records;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** The lines of an input as the bytes they are, whatever their encoding. They end with a newline, or carriage return and newline. */
final class LineReader {
    /** Of a line there are some copies on its way to the broker, and a command has little memory. */
    static final int MAX_LINE_BYTES = 32 << 20;

    private final InputStream in;
    private final boolean keepsCarriageReturns;
    private Runnable beforeWaiting = () -> {};
    private byte[] buffer = new byte[256 << 10];

    /** Wraps {@link #buffer}, because Netty searches eight bytes at a time. */
    private ByteBuf searchable = Unpooled.wrappedBuffer(buffer);

    private int start;
    private int end;
    private long count;
    private boolean unterminated;

    /** @param keepsCarriageReturns whether one before a newline is part of its line */
    LineReader(InputStream in, boolean keepsCarriageReturns) {
        this.in = in;
        this.keepsCarriageReturns = keepsCarriageReturns;
    }

    /** Runs the task from now on whenever the input has nothing more at the moment. */
    void beforeWaiting(Runnable task) {
        beforeWaiting = task;
    }

    /** Whether no further line follows; waits for input to find that out. */
    boolean isAtEnd() throws IOException {
        return start == end && !read();
    }

    /** The next line without its end; null when there is none. */
    byte[] next() throws IOException {
        int searched = 0;
        while (true) {
            int at = searchable.indexOf(start + searched, end, (byte) '\n');
            if (at >= 0) {
                boolean carriageReturn = !keepsCarriageReturns && at > start && buffer[at - 1] == '\r';
                return take(carriageReturn ? at - 1 : at, at + 1);
            }
            searched = end - start;
            if (!read()) {
                unterminated |= start < end;
                return start == end ? null : take(end, end);
            }
        }
    }

    /** Whether the input has bytes that a read would return at once. */
    boolean hasInput() {
        try {
            return in.available() > 0;
        } catch (IOException e) {
            // The next read reports it.
            return false;
        }
    }

    /** Whether the input ended within the last line. */
    boolean isUnterminated() {
        return unterminated;
    }

    /** Lines read so far. */
    long count() {
        return count;
    }

    private byte[] take(int lineEnd, int next) {
        byte[] line = Arrays.copyOfRange(buffer, start, lineEnd);
        start = next;
        count++;
        return line;
    }

    /** False at the end of the input. */
    private boolean read() throws IOException {
        int kept = end - start;
        if (kept > MAX_LINE_BYTES) {
            throw new IOException("line " + (count + 1) + " is longer than " + MAX_LINE_BYTES + " bytes");
        }
        byte[] target = kept > buffer.length / 2 ? new byte[2 * buffer.length] : buffer;
        System.arraycopy(buffer, start, target, 0, kept);
        buffer = target;
        searchable = Unpooled.wrappedBuffer(buffer);
        start = 0;
        end = kept;
        if (!hasInput()) {
            beforeWaiting.run();
        }
        int length = in.read(buffer, end, buffer.length - end);
        end += Math.max(length, 0);
        return length >= 0;
    }
}
