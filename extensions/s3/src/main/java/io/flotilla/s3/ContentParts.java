package io.flotilla.s3;

import io.flotilla.log.remote.ObjectStore.Content;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import software.amazon.awssdk.core.sync.RequestBody;

/** Streams ranges of an object's content as request bodies. The SDK reads each to sign it, and again for every attempt. Not thread-safe. */
final class ContentParts implements AutoCloseable {
    /** The SDK reads a few KB at a time. */
    private static final int BUFFER_BYTES = 128 << 10;

    private final Content content;

    /** The last stream that was opened; the SDK does not always close them. */
    private InputStream stream = InputStream.nullInputStream();

    ContentParts(Content content) {
        this.content = content;
    }

    long length() {
        return content.length();
    }

    RequestBody part(long start, long length) {
        return RequestBody.fromContentProvider(() -> open(start, length), length, "application/octet-stream");
    }

    private InputStream open(long start, long length) {
        try {
            stream.close();
            stream = content.open();
            stream.skipNBytes(start);
            return new Part(stream, length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            stream.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class Part extends InputStream {
        private final InputStream source;
        private long remaining;

        Part(InputStream source, long length) {
            this.source = new BufferedInputStream(source, BUFFER_BYTES);
            this.remaining = length;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int at, int maxBytes) throws IOException {
            if (remaining == 0) {
                return -1;
            }
            int read = source.read(target, at, (int) Math.min(maxBytes, remaining));
            if (read < 0) {
                throw new EOFException("The content is shorter than its length");
            }
            remaining -= read;
            return read;
        }
    }
}
