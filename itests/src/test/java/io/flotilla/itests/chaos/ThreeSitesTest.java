package io.flotilla.itests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.TestDirectory;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Follows the manual's recipe for three sites with real brokers and delays, and loses each site. Prints the clients' longest waits. */
@NullMarked
@Tag("full")
final class ThreeSitesTest {
    private static final long LIMIT_SECONDS = 900;

    @Test
    @Timeout(2 * LIMIT_SECONDS)
    void losingASiteLosesNoAcknowledgedRecord() {
        Sandbox.assumeWorks();
        SlowMachines.assumeWorks();

        Command.Result result = Sandbox.java(
                        ThreeSitesRun.class,
                        List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
                        List.of(TestDirectory.empty("three-sites").toString()))
                .within(Duration.ofSeconds(LIMIT_SECONDS))
                .run();

        System.out.println(result.output());
        assertThat(result.exit()).as(result.output() + result.errors()).isZero();
    }
}
