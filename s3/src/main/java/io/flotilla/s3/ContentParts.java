package io.flotilla.s3;

import io.flotilla.log.remote.ObjectStore.Content;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.sync.RequestBody;

/** Streams ranges of an object's content as request bodies. Consecutive parts share one stream; a retry opens a new one. Not thread-safe. */
final class ContentParts implements AutoCloseable {
    private final Content content;
    private @Nullable InputStream stream;

    /** How far {@link #stream} has been read. */
    private long position;

    ContentParts(Content content) {
        this.content = content;
    }

    long length() {
        return content.length();
    }

    RequestBody part(long start, long length) {
        return RequestBody.fromContentProvider(
                () -> new Part(streamAt(start), start + length), length, "application/octet-stream");
    }

    private InputStream streamAt(long start) {
        try {
            if (stream == null || position != start) {
                close();
                InputStream opened = content.open();
                stream = opened;
                position = -1;
                opened.skipNBytes(start);
                position = start;
            }
            return stream;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            if (stream != null) {
                stream.close();
                stream = null;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final class Part extends InputStream {
        private final InputStream source;
        private final long end;

        Part(InputStream source, long end) {
            this.source = source;
            this.end = end;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int at, int maxBytes) throws IOException {
            long before = position;
            if (before == end) {
                return -1;
            }
            // Unknown if the read fails, so that a retry opens a new stream.
            position = -1;
            int read = source.read(target, at, (int) Math.min(maxBytes, end - before));
            if (read < 0) {
                throw new EOFException("The content is shorter than its length");
            }
            position = before + read;
            return read;
        }
    }
}
