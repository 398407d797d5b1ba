package io.flotilla.console.search;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.client.ClientException;
import io.flotilla.client.records.Candidate;
import io.flotilla.client.records.Decoder;
import io.flotilla.fuzz.Fuzz;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A condition on a header is refused with {@link ClientException}, or runs on any header. A header's value, as pages show it, finds that
 * header. The input's lines are the condition after {@code header:}, a header's name, and its value.
 */
@NullMarked
public final class HeaderConditionCheck {
    private HeaderConditionCheck() {}

    public static List<String> seeds() {
        return List.of(
                "trace-id ~ “ü” and header:trace-id != 007\ntrace-id\nÜber",
                "'a b'\na c\n\0\1",
                "kafka_dlt-original-offset >= 258\nkafka_dlt-original-offset\n\0\0\0\0\0\0\1\2");
    }

    public static void check(byte[] input) {
        String[] lines = new String(input, ISO_8859_1).split("\n", 3);
        if (lines.length < 3) {
            return;
        }
        String name = utf8(lines[1]);
        RecordHeader header = new RecordHeader(name, Unpooled.copiedBuffer(lines[2], ISO_8859_1));
        Candidate record = new Candidate("t", new Record(0, 0, null, null, List.of(header)), Decoder.NONE);

        String shown = new HeaderField(name).valuesIn(record).getFirst();
        Condition exact = Condition.parseAll(HeaderField.PREFIX + quoted(name) + " = " + quoted(shown))
                .getFirst();
        Fuzz.check(new HeaderFilter(exact).matches(record), "the shown value does not find its header");

        Search search;
        try {
            search = new Search("", "exact", HeaderField.PREFIX + utf8(lines[0]));
        } catch (ClientException refused) {
            return;
        }
        Fuzz.check(!search.matches(record) || search.missingFields().isEmpty(), "a record matches without the header");
    }

    private static String utf8(String latin1) {
        return new String(latin1.getBytes(ISO_8859_1), UTF_8);
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
