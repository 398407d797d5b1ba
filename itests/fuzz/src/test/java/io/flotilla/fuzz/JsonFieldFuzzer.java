package io.flotilla.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.client.records.Candidate;
import io.flotilla.client.records.Decoder;
import io.flotilla.console.search.JsonField;
import io.flotilla.wire.record.Record;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;

/**
 * Any name of a console's column works on any record, and each name that a JSON record offers has a value in it. The input's first line is a
 * name, and the rest the record.
 */
public final class JsonFieldFuzzer {
    private static final int MAX_NAMES = 20;
    private static final ObjectMapper JSON = new ObjectMapper();

    private JsonFieldFuzzer() {}

    public static List<byte[]> seeds() {
        return List.of("""
                key:a[0].'b c'
                {"a": [{"b c": "2"}, {"$.x": null}], "d": {"e.f": 1.5, "": true}}
                """.getBytes(UTF_8));
    }

    public static void fuzzerTestOneInput(byte[] input) {
        String[] lines = (new String(input, UTF_8) + "\n").split("\n", 2);
        ByteBuf data = Unpooled.copiedBuffer(lines[1], UTF_8);
        Candidate record = new Candidate("t", new Record(0, 0, data, data, List.of()), Decoder.NONE);
        new JsonField(lines[0]).valuesIn(record);
        for (String name : JsonField.namesIn(record, MAX_NAMES)) {
            boolean found = !new JsonField(name).valuesIn(record).isEmpty();
            Fuzz.check(found || !isJson(lines[1]), "no value for the name " + name);
        }
    }

    private static boolean isJson(String text) {
        try {
            return JSON.readTree(text).isContainerNode();
        } catch (JsonProcessingException notJson) {
            return false;
        }
    }
}
