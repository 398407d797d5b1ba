package io.flotilla.client.queues;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.client.TopicPartition;
import io.flotilla.fuzz.Fuzz;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Any record of a dead-letter topic is skipped, or is this group's letter and names a place that a record can have. */
public final class DeadLetterFuzzer {
    private static final String GROUP = "workers";

    private DeadLetterFuzzer() {}

    /** An input has a line {@code NAME=VALUE} for the key, the value and each header. */
    public static List<byte[]> seeds() {
        String headers = "group=workers\ntopic=jobs\npartition=1\noffset=2\ndelivery.count=3\nmessage=rejected\n";
        return List.of(
                (headers + "key=k\nvalue=v\nheader.count=1\n__dlq.header.h=1").getBytes(UTF_8),
                (headers + "key=workers:jobs:1:2\nvalue=").getBytes(UTF_8));
    }

    public static void fuzzerTestOneInput(byte[] input) {
        Map<String, String> fields = new HashMap<>();
        new String(input, UTF_8)
                .lines()
                .map(line -> line.split("=", 2))
                .forEach(parts -> fields.put(parts[0], parts.length == 2 ? parts[1] : null));
        List<RecordHeader> headers = fields.entrySet().stream()
                .map(field -> new RecordHeader(headerName(field.getKey()), bytes(field.getValue())))
                .toList();
        Record record = new Record(0, 0, bytes(fields.get("key")), bytes(fields.get("value")), headers);
        DeadLetter.of(GROUP, new TopicPartition("letters", 0), record).ifPresent(letter -> check(letter, fields));
    }

    private static String headerName(String field) {
        return field.startsWith("__dlq.header.") ? field : "__dlq.errors." + field;
    }

    private static void check(DeadLetter letter, Map<String, String> fields) {
        Fuzz.check(GROUP.equals(fields.get("group")), "the letter is another group's");
        TopicPartition source = letter.origin().partition();
        Fuzz.check(
                !source.topic().isEmpty()
                        && source.partition() >= 0
                        && letter.origin().offset() >= 0,
                "no record can be at the origin");
        String value = fields.get("value");
        if (value != null && !value.isEmpty()) {
            Fuzz.check(
                    letter.copy() != null && bytes(value).equals(letter.copy().value()), "the copy has lost the value");
        }
    }

    private static @Nullable ByteBuf bytes(@Nullable String text) {
        return text == null ? null : Unpooled.wrappedBuffer(text.getBytes(UTF_8));
    }
}
