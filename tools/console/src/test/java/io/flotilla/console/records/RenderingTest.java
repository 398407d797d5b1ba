package io.flotilla.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.records.Excerpt;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class RenderingTest {
    @Test
    void jsonIsIndentedAndKeepsItsDigits() {
        assertThat(Rendering.JSON.block(whole("{\"a\":[1.10,12345678901234567890e3],\"b\":{}}")))
                .isEqualTo("{\n  \"a\": [\n    1.10,\n    12345678901234567890e3\n  ],\n  \"b\": {}\n}");
    }

    @Test
    void clippedJsonIsIndentedAsFarAsItGoes() {
        assertThat(Rendering.JSON.block(head("{\"a\":true,\"b\":\"a long text\"}", 18)))
                .isEqualTo("{\n  \"a\": true,\n  \"b\": \"a l…");
    }

    @Test
    void jsonHasKindsAndFolds() {
        List<JsonLine> lines = Rendering.JSON.jsonLines(whole("{\"a\\\":\":[-1e3,null],\"b\":\"}: {\"}"));
        assertThat(outline(lines))
                .isEqualTo(
                        "{(  name\"a\\\":\": [(    number-1e3,|    literalnull|  ],)|  name\"b\": string\"}: {\"|})");
    }

    @Test
    void onlyJsonOfModerateLengthIsColored() {
        assertThat(Rendering.JSON.jsonLines(whole("[" + "1,".repeat(4_000) + "1]")))
                .isNotEmpty();
        assertThat(Rendering.JSON.jsonLines(whole("[" + "1,".repeat(6_000) + "1]")))
                .isEmpty();
        assertThat(Rendering.JSON.jsonLines(whole("[\"" + "\\n".repeat(100_000) + "\"]")))
                .isNotEmpty();
        assertThat(Rendering.JSON.jsonLines(whole("{\"a\":1"))).isEmpty();
        assertThat(Rendering.TEXT.jsonLines(whole("{}"))).isEmpty();
    }

    @Test
    void foldsAreNestedOnlySoDeep() {
        String deep = "[".repeat(40) + "\"" + "x".repeat(1_000) + "\"" + "]".repeat(40);
        String outline = outline(Rendering.JSON.jsonLines(whole(deep)));
        assertThat(outline.chars().filter(c -> c == '(')).hasSize(30);
        assertThat(outline.replaceAll("[ |()]|string", "")).isEqualTo(deep);
        assertThat(outline).endsWith("|  ])|])");
    }

    /** Writes each piece after its kind, and what folds in parentheses. */
    private static String outline(List<JsonLine> lines) {
        return lines.stream()
                .map(line -> line.pieces().stream()
                                .map(piece -> piece.kind() + piece.text())
                                .collect(joining())
                        + (line.inside().isEmpty() ? "" : "(" + outline(line.inside()) + ")"))
                .collect(joining("|"));
    }

    @Test
    void brokenOrDeeplyNestedJsonStaysText() {
        String deep = "[".repeat(900) + "]".repeat(900);
        assertThat(Rendering.JSON.block(whole(deep))).isEqualTo(deep);
        assertThat(Rendering.JSON.block(whole("{\"a\":1"))).isEqualTo("{\"a\":1");
    }

    @Test
    void textThatIsClippedWithinACharacterStaysText() {
        assertThat(Rendering.TEXT.block(head("añb", 2))).isEqualTo("a…");
    }

    @Test
    void bytesThatAreNoTextBecomeHex() {
        Excerpt binary = new Excerpt(new byte[] {0, 'A', -1}, 3, null);
        assertThat(Rendering.TEXT.inline(binary)).isEqualTo("0x0041ff");
        assertThat(Rendering.JSON.block(binary)).isEqualTo("000000  00 41 ff" + " ".repeat(41) + ".A.");
    }

    private static Excerpt whole(String text) {
        return head(text, text.getBytes(UTF_8).length);
    }

    private static Excerpt head(String text, int bytes) {
        byte[] all = text.getBytes(UTF_8);
        return new Excerpt(Arrays.copyOf(all, bytes), all.length, null);
    }
}
