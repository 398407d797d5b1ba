package io.flotilla.client.mirror.verify;

import io.flotilla.client.ClientException;
import io.flotilla.wire.fetched.RecordDigests.Page;
import org.jspecify.annotations.Nullable;

/** One partition of the source or of the mirror. Failures are {@link ClientException}s. For one thread. */
interface Side {
    /**
     * Where a log starts and ends now.
     *
     * @param readableEnd where {@link #read} ends; at most the stable offset
     */
    record Bounds(long start, long readableEnd, long stableOffset, long highWatermark) {}

    /** Another broker or process now makes the digests, so they cannot be compared with earlier ones. */
    final class SecretChangedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        SecretChangedException() {
            super(null, null, false, false);
        }
    }

    Bounds bounds();

    /** Where {@link #read} starts now; at least the log's start. */
    default long readableStart() {
        return bounds().start();
    }

    /**
     * Reads from an offset below the readable end.
     *
     * @return a page that ends after the offset, or null if the log no longer has the offset
     */
    @Nullable
    Page read(long offset);
}
