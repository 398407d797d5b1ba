package io.flotilla.client.records;

import io.flotilla.wire.record.RecordHeader;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A record for {@link Producer}.
 *
 * @param value null for a tombstone
 * @param partition null to choose it by the key
 * @param timestamp milliseconds since the epoch, or null for the present
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // never compared
public record NewRecord(
        byte @Nullable [] key,
        byte @Nullable [] value,
        List<RecordHeader> headers,
        @Nullable Integer partition,
        @Nullable Long timestamp) {
    /** About what it adds to a batch. */
    int bytes() {
        int bytes = (key == null ? 0 : key.length) + (value == null ? 0 : value.length);
        for (RecordHeader header : headers) {
            bytes += header.key().length()
                    + (header.value() == null ? 0 : header.value().readableBytes());
        }
        return bytes;
    }
}
