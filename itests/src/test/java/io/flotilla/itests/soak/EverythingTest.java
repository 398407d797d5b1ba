package io.flotilla.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.chaos.Sandbox;
import io.flotilla.itests.chaos.SlowMachines;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.SeaweedFs;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.itests.soak.load.Journal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link SoakRun}: with one round of faults, or {@code -Dflotilla.soak.minutes=N} of them. {@code -Dflotilla.soak.seed=N} draws other faults. */
@Tag("full")
final class EverythingTest {
    private static final long MINUTES = Long.getLong("flotilla.soak.minutes", 0);
    private static final long SEED = Long.getLong("flotilla.soak.seed", 1);
    private static final Duration MARGIN = Duration.ofMinutes(40);

    @Test
    void everyFeatureSurvivesEveryFault() throws IOException {
        Sandbox.assumeWorks();
        SlowMachines.assumeWorks();
        ProcessClock.assumeWorks();
        SeaweedFs.assumeInstalled();
        assumeTrue(Command.of("kcat", "-V").works(), "kcat is not installed");
        Release previous = Release.last();
        Path directory = TestDirectory.empty("everything");
        System.out.println("Follow the run in " + directory.resolve(Journal.FILE));

        // Watching every buffer would take the processors; in a long run, a sample finds each steady leak.
        List<String> options = List.of(
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dflotilla.leaks=simple",
                "-Dflotilla.pretouched.mb=192");
        List<String> arguments =
                List.of(directory.toString(), Long.toString(SEED), Long.toString(MINUTES), previous.classPath());
        Command.Result result = Sandbox.java(SoakRun.class, options, arguments)
                .within(MARGIN.plusMinutes(MINUTES))
                .run();

        System.out.println(result.output());
        assertThat(result.exit()).as(result.output() + result.errors()).isZero();
    }
}
