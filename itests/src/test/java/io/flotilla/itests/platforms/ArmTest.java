package io.flotilla.itests.platforms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Distribution;
import io.flotilla.itests.harness.TestDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The distribution on a Java for Arm, under qemu-user. Emulation cannot show Arm's weaker memory ordering. */
@Tag("full")
final class ArmTest {
    private static final Path JAVA_HOME = Path.of("target/clients/arm").toAbsolutePath();

    @Test
    void aBrokerServesEveryCodec() throws Exception {
        assumeTrue(Files.exists(JAVA_HOME), JAVA_HOME + " is missing; .ci/run --part platforms installs it");
        Command flotilla = Command.of(
                        "env",
                        "JAVA_HOME=" + JAVA_HOME,
                        "FLOTILLA_HEAP=512m",
                        "FLOTILLA_OPTS=-XX:TieredStopAtLevel=1",
                        Distribution.directory() + "/bin/flotilla")
                .in(TestDirectory.empty("arm"));

        try (EmulatedBroker broker = new EmulatedBroker(flotilla)) {
            EmulatedBroker.assertEveryCodecWorks(broker.awaitReady(), "codecs");
            assertThat(broker.log()).contains("Linux aarch64").doesNotContain(" ERROR ");
        }
    }
}
