package io.flotilla.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class HumanWriterTest {
    private final StringWriter text = new StringWriter();
    private final PrintWriter out = new HumanWriter(new PrintWriter(text));

    @Test
    void onlyTheCommandEndsALine() {
        String name = "a\nb\r\u2028";
        out.println(name);
        out.println(List.of(name));
        out.printf("%s%n%s%n", name, List.of(name));
        out.printf(Locale.ROOT, "%3d %.1f %b %s%n", 7, 0.5, false, null);

        String escaped = "a\\nb\\x0d\\u2028";
        assertThat(text.toString().lines())
                .containsExactly(escaped, "[" + escaped + "]", escaped, "[" + escaped + "]", "  7 0.5 false null");
    }

    @Test
    void aDocumentKeepsItsLines() {
        HumanWriter.forDocument(out).print("a:\n\tb\n");
        assertThat(text).hasToString("a:\n\tb\n");
    }
}
