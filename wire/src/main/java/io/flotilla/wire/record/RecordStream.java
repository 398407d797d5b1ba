package io.flotilla.wire.record;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.NullMarked;

/**
 * The records of a batch, decompressed front to back through a fixed window. Positions count decompressed bytes and never
 * go back. All methods throw {@link InvalidBatchException} if the data does not decompress or exceeds the limit. Not thread-safe.
 */
@NullMarked
final class RecordStream implements AutoCloseable {
    private final Compression compression;
    private final int compressedBytes;
    private final int maxBytes;
    private final byte[] window;
    private final InputStream reader;

    /** The window holds the bytes from this position up to {@link #windowEnd}. */
    private long windowStart;

    private long windowEnd;

    /** Opens a batch; the stream uses the window until it is closed, and decompresses at most about {@code maxBytes}. */
    RecordStream(RecordBatch batch, int maxBytes, byte[] window) {
        this.compression = batch.compression();
        this.compressedBytes = batch.recordsSizeInBytes();
        this.maxBytes = maxBytes;
        this.window = window;
        try {
            this.reader = compression.reader(batch.buffer().slice(batch.recordsPosition(), compressedBytes), maxBytes);
        } catch (IOException | RuntimeException e) {
            throw compression.failure(e);
        }
    }

    /** Copies at least one byte from a position to the start of an array, and returns how many. */
    int read(int position, byte[] target, int maxLength) {
        int start = moveTo(position);
        int length = (int) Math.min(maxLength, windowEnd - position);
        System.arraycopy(window, position - start, target, 0, length);
        return length;
    }

    /** Moves the window over a position, and returns the position of the window's first byte. */
    int moveTo(int position) {
        if (!reach(position)) {
            throw truncated();
        }
        return (int) windowStart;
    }

    /** Whether no byte follows a position, which the data must reach. */
    boolean endsAt(int position) {
        boolean more = reach(position);
        if (windowEnd < position) {
            throw truncated();
        }
        return !more;
    }

    /** How many bytes it has decompressed so far. */
    long decompressedBytes() {
        return windowEnd;
    }

    /** Moves the window over a position; false if the data ends before it. */
    private boolean reach(int position) {
        while (windowEnd <= position) {
            int length = fill();
            if (length == 0) {
                return false;
            }
            windowStart = windowEnd;
            windowEnd += length;
            if (windowEnd > maxBytes) {
                throw compression.tooLarge(compressedBytes, maxBytes);
            }
        }
        return true;
    }

    private int fill() {
        try {
            return Math.max(0, reader.read(window));
        } catch (InvalidBatchException e) {
            throw e;
        } catch (IOException | RuntimeException | StackOverflowError e) {
            // The JDK's GZIP reader recurses for each empty member.
            throw compression.failure(e);
        }
    }

    private InvalidBatchException truncated() {
        return new InvalidBatchException(
                BatchFault.MALFORMED_RECORDS,
                "the records end after " + windowEnd + " decompressed bytes, before the last one is complete");
    }

    @Override
    public void close() {
        try {
            reader.close();
        } catch (IOException e) {
            throw compression.failure(e);
        }
    }
}
