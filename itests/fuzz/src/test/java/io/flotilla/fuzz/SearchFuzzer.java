package io.flotilla.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.client.ClientException;
import io.flotilla.client.records.Candidate;
import io.flotilla.client.records.Decoder;
import io.flotilla.console.search.Search;
import io.flotilla.wire.record.Record;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;

/**
 * A search is refused with {@link ClientException}, or runs on any record; a record that matches lacks none of its fields. The input's
 * lines are the conditions, the text and the record.
 */
public final class SearchFuzzer {
    private SearchFuzzer() {}

    public static List<byte[]> seeds() {
        return List.of("""
                $.a[0]['b c'] >= 1.5 and key:d ~ “ü” and d != 'x\\'y'
                \\u00fc
                {"a": [{"b c": "2"}], "d": "\\u00fc\\"\\/"}
                """.getBytes(UTF_8));
    }

    public static void fuzzerTestOneInput(byte[] input) {
        String[] lines = (new String(input, UTF_8) + "\n\n").split("\n", 3);
        ByteBuf data = Unpooled.copiedBuffer(lines[2], UTF_8);
        Candidate record = new Candidate("t", new Record(0, 0, data, data, List.of()), Decoder.NONE);
        for (String match : List.of("exact", "nocase", "regex")) {
            try {
                Search search = new Search(lines[1], match, lines[0]);
                boolean matches = search.matches(record);
                Fuzz.check(search.missingFields().isEmpty() || !matches, "a record matches without the field");
            } catch (ClientException expected) {
                return;
            }
        }
    }
}
