package io.flotilla.console.web;

import static org.assertj.core.api.Assertions.assertThat;

import gg.jte.output.StringOutput;
import org.junit.jupiter.api.Test;

class VisibleTextTest {
    @Test
    void showsWhatHidesOrReordersTextAndLeavesTheRest() {
        assertThat(VisibleText.of("a\u202eb\u2066\u001b\rc\u200d"))
                .isEqualTo("a<U+202E>b<U+2066><U+001B><U+000D>c<U+200D>");
        String plain = "שלום\t👩\u200d💻\r\n\n";
        assertThat(VisibleText.of(plain)).isEqualTo(plain);
    }

    @Test
    void pagesShowThemButFieldsKeepThem() {
        assertThat(written("td", null)).isEqualTo("&lt;<span class=\"control\">&lt;U+202E&gt;</span>");
        assertThat(written("title", null)).isEqualTo("&lt;&lt;U+202E&gt;");
        assertThat(written("a", "title")).contains("U+202E").doesNotContain("span");
        assertThat(written("input", "value")).isEqualTo("&lt;\u202e");
        assertThat(written("textarea", null)).isEqualTo("&lt;\u202e");
    }

    private static String written(String tag, String attribute) {
        StringOutput html = new StringOutput();
        VisibleText.Output output = new VisibleText.Output(html);
        output.setContext(tag, attribute);
        output.writeUserContent("<\u202e");
        return html.toString();
    }
}
