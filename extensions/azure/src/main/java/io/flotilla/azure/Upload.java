package io.flotilla.azure;

import com.azure.storage.blob.options.BlockBlobSimpleUploadOptions;
import io.flotilla.log.remote.ObjectStore.Content;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.SynchronousSink;

/**
 * Streams an object's content as one Put Blob request, which takes up to 5,000 MiB. Staged blocks would allow more, but two writers of
 * one key would mix theirs. Each attempt reopens the content, so nothing buffers it.
 */
final class Upload {
    private static final int CHUNK_BYTES = 64 << 10;

    private Upload() {}

    /** Reads the content once for its MD5, with which the store verifies what it receives. */
    static BlockBlobSimpleUploadOptions of(Content content) throws IOException, NoSuchAlgorithmException {
        MessageDigest md5 = MessageDigest.getInstance("MD5");
        try (InputStream stream = content.open()) {
            if (stream.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), md5)) != content.length()) {
                throw new EOFException("The content differs from its length");
            }
        }
        Flux<ByteBuffer> chunks = Flux.generate(content::open, Upload::readChunk, Upload::close);
        return new BlockBlobSimpleUploadOptions(chunks, content.length()).setContentMd5(md5.digest());
    }

    private static InputStream readChunk(InputStream stream, SynchronousSink<ByteBuffer> sink) {
        byte[] chunk = new byte[CHUNK_BYTES];
        try {
            int length = stream.readNBytes(chunk, 0, chunk.length);
            if (length > 0) {
                sink.next(ByteBuffer.wrap(chunk, 0, length));
            }
            if (length < chunk.length) {
                sink.complete();
            }
        } catch (IOException e) {
            sink.error(e);
        }
        return stream;
    }

    private static void close(InputStream stream) {
        try {
            stream.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
