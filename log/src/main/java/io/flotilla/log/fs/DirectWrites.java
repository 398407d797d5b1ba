package io.flotilla.log.fs;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Writes whole pages of one file past the page cache. For the file's writing thread. */
@NullMarked
final class DirectWrites {
    private static final Logger LOG = LoggerFactory.getLogger(DirectWrites.class);

    /** A direct write waits for the disk before the sync does so again. For fewer bytes, that costs more than the saved pages. */
    private static final int MIN_BYTES = 512 << 10;

    private static final int BUFFER_BYTES = 1 << 20;

    /**
     * The disk reads from aligned memory, and a batch lies anywhere in its request. There are as many buffers as threads have written at once.
     * They outlive those threads, whose garbage could wait long for a collection.
     */
    private static final Deque<ByteBuffer> BUFFERS = new ConcurrentLinkedDeque<>();

    private static final AtomicBoolean REPORTED = new AtomicBoolean();

    private final Path file;
    private final FileChannel channel;
    private boolean refused = !Linux.IS_AVAILABLE;

    DirectWrites(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /** See {@link FileHandle#minDirectBytes}. */
    int minBytes() {
        return refused ? Integer.MAX_VALUE : MIN_BYTES;
    }

    /**
     * Writes the buffers at a position, and leaves them unchanged.
     *
     * @return false after any failure. The caller then writes all bytes through the page cache, which reports a disk that has failed.
     */
    boolean tryWrite(ByteBuffer[] sources, int count, long position) {
        ByteBuffer aligned = Objects.requireNonNullElseGet(BUFFERS.pollFirst(), DirectWrites::newBuffer);
        try {
            refused = refused || !Linux.setDirect(channel, true);
            if (!refused) {
                write(sources, count, position, aligned.clear());
            }
        } catch (IOException e) {
            // A disk with larger blocks refuses the first write to every file.
            LOG.atLevel(REPORTED.getAndSet(true) ? Level.DEBUG : Level.WARN)
                    .log("Repeating a failed direct write to {} through the page cache: {}", file, e.toString());
            refused = true;
        } finally {
            Linux.setDirect(channel, false);
            BUFFERS.addFirst(aligned);
        }
        return !refused;
    }

    private static ByteBuffer newBuffer() {
        return Arena.global().allocate(BUFFER_BYTES, FileHandle.PAGE_BYTES).asByteBuffer();
    }

    private void write(ByteBuffer[] sources, int count, long position, ByteBuffer aligned) throws IOException {
        long at = position;
        for (int i = 0; i < count; i++) {
            ByteBuffer source = sources[i];
            for (int from = source.position(); from < source.limit(); ) {
                int length = Math.min(source.limit() - from, aligned.remaining());
                aligned.put(source.slice(from, length));
                from += length;
                if (!aligned.hasRemaining()) {
                    at = drain(aligned, at);
                }
            }
        }
        drain(aligned, at);
    }

    /** Writes and empties the buffer, and returns the position after it. */
    private long drain(ByteBuffer aligned, long position) throws IOException {
        long at = position;
        aligned.flip();
        while (aligned.hasRemaining()) {
            at += channel.write(aligned, at);
        }
        aligned.clear();
        return at;
    }
}
