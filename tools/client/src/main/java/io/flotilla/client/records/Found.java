package io.flotilla.client.records;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a {@link RecordBrowser} found at some offsets of a partition. It owns its bytes. */
@NullMarked
public sealed interface Found {
    int partition();

    /** The first offset that it covers. */
    long offset();

    /** The offset after the last one that it covers. */
    long nextOffset();

    /** Milliseconds since the epoch; negative if the producer set none. */
    long timestamp();

    /**
     * The beginning of a record.
     *
     * @param value null for a tombstone
     * @param headers the first of its {@code headerCount} headers
     * @param cells what the query's {@link Projection} took from the whole record
     */
    record Preview(
            int partition,
            long offset,
            long timestamp,
            @Nullable Excerpt key,
            @Nullable Excerpt value,
            List<Header> headers,
            int headerCount,
            Outcome outcome,
            List<String> cells)
            implements Found {
        @Override
        public long nextOffset() {
            return offset + 1;
        }

        /** False if it has too many headers. Every search then lists it. */
        public boolean isSearchable() {
            return headerCount <= RecordMatcher.MAX_HEADERS;
        }
    }

    /** The beginning of a header. */
    record Header(String name, @Nullable Excerpt value) {}

    /**
     * A batch that was neither read nor searched, because it exceeds {@link RecordBrowser#MAX_BATCH_BYTES}.
     *
     * @param storedBytes its size in the log, which is less than the limit if it exceeds that only when decompressed
     */
    record Oversized(int partition, long offset, long nextOffset, long timestamp, int storedBytes) implements Found {}
}
