package io.flotilla.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonLinesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\n  \"a\": [\n    {\"b\": \"}\\\"\"},\n\n    {}\n  ]\n}",
                "{\"a\": \"{\"}",
                "\"[\"",
                "{\"a\": \"cut",
                "{\"cut\": 1\n{\"a\": 2}"
            })
    void takesOneValueAndNoMore(String value) throws IOException {
        LineReader lines = new LineReader(new ByteArrayInputStream((value + "\nnext").getBytes(UTF_8)), false);
        assertThat(JsonLines.complete(lines.next(), 0, lines)).asString(UTF_8).isEqualTo(value);
        assertThat(lines.next()).asString(UTF_8).isEqualTo("next");
    }
}
