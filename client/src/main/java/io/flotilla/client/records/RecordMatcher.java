package io.flotilla.client.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.client.TopicPartition;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordCursor;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Applies a query's search and limits to the record that a cursor stands on. For one thread. */
@NullMarked
final class RecordMatcher {
    /** A header can take two bytes in a batch and a hundred as an object, so a record with more is treated as having none. */
    private static final int MAX_HEADERS = 1_000;

    /** What a header counts toward the limit besides its name and value. */
    private static final int HEADER_OVERHEAD_BYTES = 16;

    private final TopicPartition partition;
    private final RecordQuery query;
    private final ByteBuf needle;

    RecordMatcher(TopicPartition partition, RecordQuery query) {
        this.partition = partition;
        this.query = query;
        this.needle = Unpooled.wrappedBuffer(query.search().getBytes(UTF_8));
    }

    boolean matches(RecordCursor record) {
        return query.search().isEmpty()
                || contains(record.key(), true, record)
                || contains(record.value(), false, record)
                || headers(record).stream()
                        .anyMatch(header -> header.key().contains(query.search()) || contains(header.value()));
    }

    /** Copies the record. Decoding waits for the call, because a backward read drops most of what it has matched. */
    Supplier<Found> preview(RecordCursor record) {
        Record copy = new Record(record.offset(), record.timestamp(), record.key(), record.value(), headers(record))
                .detached();
        int headerCount = record.headerCount();
        return () -> preview(copy, headerCount);
    }

    private Found preview(Record record, int headerCount) {
        List<Found.Header> headers = new ArrayList<>();
        int left = query.excerptBytes() / 4;
        for (RecordHeader header : record.headers()) {
            left -= header.key().length() + HEADER_OVERHEAD_BYTES;
            if (left < 0) {
                break;
            }
            Excerpt value = Excerpt.of(header.value(), null, left);
            left -= value == null ? 0 : value.head().length;
            headers.add(new Found.Header(header.key(), value));
        }
        return new Found.Preview(
                partition.partition(),
                record.offset(),
                record.timestamp(),
                Excerpt.of(record.key(), decode(record.key(), true, record.headers()), query.excerptBytes() / 4),
                Excerpt.of(record.value(), decode(record.value(), false, record.headers()), query.excerptBytes()),
                headers,
                headerCount);
    }

    private @Nullable Decoded decode(@Nullable ByteBuf bytes, boolean isKey, List<RecordHeader> headers) {
        return bytes == null ? null : query.decoder().decode(partition.topic(), isKey, bytes, headers);
    }

    private boolean contains(@Nullable ByteBuf bytes, boolean isKey, RecordCursor record) {
        Decoded decoded = decode(bytes, isKey, headers(record));
        return (decoded == null || decoded.json() == null)
                ? contains(bytes)
                : decoded.json().contains(query.search());
    }

    private boolean contains(@Nullable ByteBuf bytes) {
        return bytes != null && ByteBufUtil.indexOf(needle, bytes) >= 0;
    }

    private static List<RecordHeader> headers(RecordCursor record) {
        return record.headerCount() > MAX_HEADERS ? List.of() : record.headers();
    }
}
