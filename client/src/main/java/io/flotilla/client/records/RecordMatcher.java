package io.flotilla.client.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.wire.record.RecordCursor;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Applies a query's search and limits to the record that a cursor stands on. For one thread. */
@NullMarked
final class RecordMatcher {
    /** A header can take two bytes in a batch and a hundred as an object, so a record with more is treated as having none. */
    private static final int MAX_HEADERS = 1_000;

    /** What a header counts toward the limit besides its name and value. */
    private static final int HEADER_OVERHEAD_BYTES = 16;

    private final int partition;
    private final RecordQuery query;
    private final ByteBuf needle;

    RecordMatcher(int partition, RecordQuery query) {
        this.partition = partition;
        this.query = query;
        this.needle = Unpooled.wrappedBuffer(query.search().getBytes(UTF_8));
    }

    boolean matches(RecordCursor record) {
        return query.search().isEmpty()
                || contains(record.key())
                || contains(record.value())
                || headers(record).stream()
                        .anyMatch(header -> header.key().contains(query.search()) || contains(header.value()));
    }

    Found.Preview preview(RecordCursor record) {
        List<Found.Header> headers = new ArrayList<>();
        int left = query.excerptBytes() / 4;
        for (RecordHeader header : headers(record)) {
            left -= header.key().length() + HEADER_OVERHEAD_BYTES;
            if (left < 0) {
                break;
            }
            Excerpt value = Excerpt.of(header.value(), left);
            left -= value == null ? 0 : value.head().length;
            headers.add(new Found.Header(header.key(), value));
        }
        return new Found.Preview(
                partition,
                record.offset(),
                record.timestamp(),
                Excerpt.of(record.key(), query.excerptBytes() / 4),
                Excerpt.of(record.value(), query.excerptBytes()),
                headers,
                record.headerCount());
    }

    private boolean contains(@Nullable ByteBuf bytes) {
        return bytes != null && ByteBufUtil.indexOf(needle, bytes) >= 0;
    }

    private static List<RecordHeader> headers(RecordCursor record) {
        return record.headerCount() > MAX_HEADERS ? List.of() : record.headers();
    }
}
