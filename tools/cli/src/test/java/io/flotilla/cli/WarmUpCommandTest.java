package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** The launcher hides a failed training run, and starts without an archive from then on. */
class WarmUpCommandTest {
    @Test
    void theTrainingRunSucceedsSilently() {
        ByteArrayOutputStream output = new ByteArrayOutputStream();

        int exitCode = Flotilla.run(InputStream.nullInputStream(), output, output, "warm-up");

        assertThat(output.toString(StandardCharsets.UTF_8)).isEmpty();
        assertThat(exitCode).isZero();
    }
}
