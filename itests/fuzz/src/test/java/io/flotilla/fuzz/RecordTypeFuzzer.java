package io.flotilla.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.client.records.RecordType;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Each {@link RecordType} refuses a text or decodes its bytes again. Bytes that it decodes survive a round trip, unless they are a NaN. */
public final class RecordTypeFuzzer {
    private RecordTypeFuzzer() {}

    public static List<byte[]> seeds() {
        return Stream.of("-42", "1.5e3", "true", "0x00ff", "123e4567-e89b-12d3-a456-426614174000")
                .map(text -> text.getBytes(UTF_8))
                .toList();
    }

    public static void fuzzerTestOneInput(byte[] input) {
        for (RecordType type : RecordType.values()) {
            type.decode(input)
                    .filter(text -> !text.equals("NaN"))
                    .ifPresent(text -> Fuzz.check(Arrays.equals(type.encode(text), input), type + " changes bytes"));
            checkText(type, new String(input, UTF_8));
        }
    }

    private static void checkText(RecordType type, String text) {
        byte[] bytes;
        try {
            bytes = type.encode(text);
        } catch (IllegalArgumentException refused) {
            return;
        }
        Fuzz.check(type.decode(bytes).isPresent(), type + " cannot read what it wrote");
    }
}
