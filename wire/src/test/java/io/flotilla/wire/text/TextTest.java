package io.flotilla.wire.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import org.junit.jupiter.api.Test;

class TextTest {
    @Test
    void hidesControlCharactersBeyondAsciiButNoLetters() {
        assertThat(ControlCharacters.hide("a\n\u009b\u2028\u202ezürich 東京")).isEqualTo("a????zürich 東京");
    }

    @Test
    void quotesOnlyWhatAShellOrTheCommandWouldMisread() {
        assertThat(ShellWords.word("/data/a-1")).isEqualTo("/data/a-1");
        assertThat(ShellWords.word("it's $HOME")).isEqualTo("'it'\\''s $HOME'");
        assertThat(ShellWords.word("")).isEqualTo("''");
        assertThat(ShellWords.option("--user", "ann@example.com")).isEqualTo("--user ann@example.com");
        assertThat(ShellWords.option("--user", "@file")).isEqualTo("--user='@file'");
    }

    @Test
    void writesAnIdAsKafkaDoes() {
        UUID id = new UUID(-5, 1L << 62);

        assertThat(Uuids.text(id)).isEqualTo(new org.apache.kafka.common.Uuid(-5, 1L << 62).toString());
    }
}
