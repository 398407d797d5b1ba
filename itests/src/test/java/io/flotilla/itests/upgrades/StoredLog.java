package io.flotilla.itests.upgrades;

import io.flotilla.broker.metadata.RecordType;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads a stopped broker's segments, for what no request shows. */
final class StoredLog {
    private StoredLog() {}

    static List<Record> records(Path data, String topic) throws IOException {
        List<Record> records = new ArrayList<>();
        PathMatcher segments = data.getFileSystem().getPathMatcher("glob:**/" + topic + "-*/*.log");
        try (Stream<Path> files = Files.walk(data)) {
            for (Path segment : files.filter(segments::matches).toList()) {
                BatchCursor cursor = new BatchCursor().wrap(Unpooled.wrappedBuffer(Files.readAllBytes(segment)));
                while (cursor.next() == BatchCursor.Step.BATCH) {
                    if (!cursor.batch().isControl()) {
                        records.addAll(Records.list(cursor.batch(), 1 << 20));
                    }
                }
            }
        }
        return records;
    }

    /** Returns the metadata records that have the type of the sample. */
    static <T extends Message> List<T> metadata(Path data, T sample, BiFunction<ByteBuf, Short, T> reader)
            throws IOException {
        ByteBuf key = Unpooled.wrappedBuffer(RecordType.encode(sample).key());
        return values(data, "__cluster_metadata", key::equals, reader);
    }

    /** Decodes the values with matching keys. Each starts with its version. */
    static <T> List<T> values(Path data, String topic, Predicate<ByteBuf> key, BiFunction<ByteBuf, Short, T> reader)
            throws IOException {
        return records(data, topic).stream()
                .filter(record -> key.test(record.key()))
                .map(Record::value)
                .filter(Objects::nonNull)
                .map(value -> reader.apply(value, value.readShort()))
                .toList();
    }
}
