package io.flotilla.client.records;

import io.flotilla.client.Isolation;
import org.jspecify.annotations.NullMarked;

/**
 * Which records a {@link RecordBrowser} returns, and how much it may read for them.
 *
 * @param maxRecords how many to return
 * @param excerptBytes how much to keep of each value; a key gets a quarter of it, and so do all headers together
 * @param maxBytes stop after about so many bytes, fetched or decompressed
 * @param maxMillis stop after about this time
 * @param decoder what it decodes is searched and kept instead of the bytes
 */
@NullMarked
public record RecordQuery(
        Direction direction,
        RecordFilter filter,
        Isolation isolation,
        int maxRecords,
        int excerptBytes,
        long maxBytes,
        long maxMillis,
        Decoder decoder,
        Projection projection) {
    /** For a query whose records need no cells. */
    public RecordQuery(
            Direction direction,
            RecordFilter filter,
            Isolation isolation,
            int maxRecords,
            int excerptBytes,
            long maxBytes,
            long maxMillis,
            Decoder decoder) {
        this(direction, filter, isolation, maxRecords, excerptBytes, maxBytes, maxMillis, decoder, Projection.NONE);
    }

    /** Which way to read from a position. */
    public enum Direction {
        /** The record at the position, then newer ones. */
        FORWARD,
        /** The record before the position, then older ones. */
        BACKWARD
    }

    boolean isForward() {
        return direction == Direction.FORWARD;
    }
}
