package io.flotilla.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.console.records.JsonLineCheck;
import io.flotilla.fuzz.Fuzz;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * {@code flotilla produce} cuts any input into records without losing a byte, and an indented object or array is one record. Each input
 * also goes to {@link JsonLineCheck}.
 */
public final class JsonLinesFuzzer {
    private static final ObjectMapper JSON = new ObjectMapper();

    private JsonLinesFuzzer() {}

    public static List<byte[]> seeds() {
        return List.of("""
                {
                  "a": [{"b": "}\\"]"}, -1.5e3, null],
                  "c": {}
                }
                {"cut": [1
                [true]
                """.getBytes(UTF_8));
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        String bytes = new String(input, ISO_8859_1);
        String joined = String.join("\n", records(input));
        Fuzz.check(bytes.equals(joined) || bytes.equals(joined + "\n"), "the records differ from the input");
        String text = new String(input, UTF_8);
        checkIndented(text);
        JsonLineCheck.check(text);
    }

    private static void checkIndented(String text) throws IOException {
        JsonNode value;
        try {
            value = JSON.readTree(text);
        } catch (JsonProcessingException notJson) {
            return;
        }
        if (value.isContainerNode()) {
            String indented = value.toPrettyString();
            List<String> records = records((indented + "\n{}").getBytes(UTF_8));
            Fuzz.check(
                    records.size() == 2 && Arrays.equals(records.get(0).getBytes(ISO_8859_1), indented.getBytes(UTF_8)),
                    "indented JSON is not one record");
        }
    }

    /** Returns each record with one character for each byte. */
    private static List<String> records(byte[] input) throws IOException {
        LineReader lines = new LineReader(new ByteArrayInputStream(input), true);
        List<String> records = new ArrayList<>();
        for (byte[] line = lines.next(); line != null; line = lines.next()) {
            records.add(new String(JsonLines.complete(line, 0, lines), ISO_8859_1));
        }
        return records;
    }
}
