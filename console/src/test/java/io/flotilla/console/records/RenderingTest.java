package io.flotilla.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.records.Excerpt;
import java.util.Arrays;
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
                .startsWith("{\n  \"a\": true,\n  \"b\"")
                .endsWith("…");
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
