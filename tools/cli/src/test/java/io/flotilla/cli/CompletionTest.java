package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class CompletionTest extends CommandFixture {
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "picocli's script uses features of bash 4")
    void bashCompletesCommandsAndOptions() throws IOException, InterruptedException {
        assertThat(flotilla("completion")).isZero();
        String script = out() + """
                COMP_WORDS=(flotilla topic alter --repl); COMP_CWORD=3; COMP_LINE="${COMP_WORDS[*]}"
                _complete_flotilla 2>/dev/null; echo "${COMPREPLY[@]}"
                """;
        Process bash = new ProcessBuilder("bash").redirectErrorStream(true).start();
        try (var input = bash.outputWriter()) {
            input.write(script);
        }
        assertThat(bash.inputReader().lines()).containsExactly("--replication-factor");
        assertThat(bash.waitFor()).isZero();
    }
}
