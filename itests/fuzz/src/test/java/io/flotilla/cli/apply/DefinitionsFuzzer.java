package io.flotilla.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.cli.options.CommandException;
import io.flotilla.fuzz.Fuzz;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;

/** The input of {@code flotilla apply} is read, or refused with a message that names its source. */
public final class DefinitionsFuzzer {
    private DefinitionsFuzzer() {}

    public static List<byte[]> seeds() {
        return List.of("""
                x-usual: &usual {partitions: 3, settings: &week {retention.ms: 1w}}
                scope: [a]
                topics:
                  a: *usual
                  b: {<<: [*usual], settings: {<<: *week}}
                ---
                acls: [{principal: "User:a", topic: a, allow: read}]
                quotas: [{user: a, producer_byte_rate: 1MiB}]
                groups: {g: {settings: {share.auto.offset.reset: "by_duration:1h"}}}
                """.getBytes(UTF_8));
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        try {
            var unused = DefinitionsReader.read(List.of(Source.STANDARD_INPUT), new ByteArrayInputStream(input));
        } catch (CommandException refused) {
            Fuzz.check(
                    String.valueOf(refused.getMessage()).startsWith("standard input"), "the refusal names no source");
        }
    }
}
