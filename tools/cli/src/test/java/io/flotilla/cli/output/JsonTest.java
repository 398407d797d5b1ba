package io.flotilla.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Pins the exact text, which scripts may compare. */
class JsonTest {
    private static final Map<String, Object> VALUE =
            Json.object("a", List.of(1, 2.5, Map.of()), "b", List.of(), "c", null, "d", new Json.Raw("[1,2]"));

    @Test
    void aLineHasASpaceAfterEachCommaAndColon() {
        assertThat(Json.line(VALUE)).isEqualTo("{\"a\": [1, 2.5, {}], \"b\": [], \"c\": null, \"d\": [1,2]}");
    }

    @Test
    void indentedTextHasOneMemberPerLine() {
        assertThat(Json.of(VALUE)).isEqualTo("""
                {
                  "a": [
                    1,
                    2.5,
                    {}
                  ],
                  "b": [],
                  "c": null,
                  "d": [1,2]
                }""");
    }

    @Test
    void onlyQuotesBackslashesAndControlCharactersAreEscaped() {
        assertThat(Json.line("\"\\/é\n\t\r\b\f\33")).isEqualTo("\"\\\"\\\\/é\\n\\t\\r\\b\\f\\u001b\"");
    }
}
