package io.flotilla.client.records;

import io.flotilla.client.TopicPartition;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordCursor;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Applies a query's filter and limits to the record that a cursor stands on. For one thread. */
@NullMarked
final class RecordMatcher {
    /** A header can take two bytes in a batch and a hundred as an object, so a record with more is treated as having none. */
    static final int MAX_HEADERS = 1_000;

    /** What a header counts toward the limit besides its name and value. */
    private static final int HEADER_OVERHEAD_BYTES = 16;

    private final TopicPartition partition;
    private final RecordQuery query;

    RecordMatcher(TopicPartition partition, RecordQuery query) {
        this.partition = partition;
        this.query = query;
    }

    /** A record with too many headers always matches, so that a search does not silently miss it. */
    boolean matches(RecordCursor record) {
        if (query.filter().equals(RecordFilter.ALL) || record.headerCount() > MAX_HEADERS) {
            return true;
        }
        Record whole = new Record(record.offset(), record.timestamp(), record.key(), record.value(), record.headers());
        return query.filter().matches(new Candidate(partition.topic(), whole, query.decoder()));
    }

    /** Copies the record. Decoding waits for the call, because a backward read drops most of what it has matched. */
    Supplier<Found> preview(RecordCursor record, Supplier<Outcome> outcome) {
        Record copy = new Record(record.offset(), record.timestamp(), record.key(), record.value(), headers(record))
                .detached();
        int headerCount = record.headerCount();
        return () -> preview(copy, headerCount, outcome.get());
    }

    private Found preview(Record record, int headerCount, Outcome outcome) {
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
                Excerpt.of(record.key(), decodeKey(record.key(), record.headers()), query.excerptBytes() / 4),
                Excerpt.of(
                        record.value(),
                        decodeValue(record.key(), record.value(), record.headers()),
                        query.excerptBytes()),
                headers,
                headerCount,
                outcome,
                query.projection().cells(new Candidate(partition.topic(), record, query.decoder())));
    }

    private @Nullable Decoded decodeKey(@Nullable ByteBuf key, List<RecordHeader> headers) {
        return key == null ? null : query.decoder().decode(partition.topic(), true, key, headers);
    }

    private @Nullable Decoded decodeValue(@Nullable ByteBuf key, @Nullable ByteBuf value, List<RecordHeader> headers) {
        return value == null ? null : query.decoder().decodeValue(partition.topic(), key, value, headers);
    }

    private static List<RecordHeader> headers(RecordCursor record) {
        return record.headerCount() > MAX_HEADERS ? List.of() : record.headers();
    }
}
