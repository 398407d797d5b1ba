package io.flotilla.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TerminalTest {
    private final ByteArrayOutputStream shown = new ByteArrayOutputStream();

    @ParameterizedTest
    @CsvSource({"y,true", "' YES ',true", "n,false", "yellow,false", "'',false"})
    void onlyYesConfirms(String typed, boolean confirmed) {
        assertThat(ask(new ByteArrayInputStream(typed.getBytes(UTF_8)), Duration.ofMinutes(1)))
                .isEqualTo(confirmed);
        assertThat(shown.toString(UTF_8)).isEqualTo("Continue? [y/N] ");
    }

    @Test
    void anUnansweredQuestionEndsAsNo() throws IOException {
        try (PipedOutputStream keyboard = new PipedOutputStream()) {
            assertThat(ask(new PipedInputStream(keyboard), Duration.ofMillis(1)))
                    .isFalse();
        }
        assertThat(shown.toString(UTF_8)).contains("Nobody answered", "--yes");
    }

    private boolean ask(InputStream in, Duration timeout) {
        return Terminal.confirm("Continue?", in, new PrintStream(shown, true, UTF_8), timeout);
    }
}
