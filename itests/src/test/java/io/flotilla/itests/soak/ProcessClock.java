package io.flotilla.itests.soak;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Locale;

/** The time of day of one broker's processes, which libfaketime shifts. Their monotonic clock and the machine's stay as they are. */
final class ProcessClock {
    private static final Command FIND_LIBRARY = Command.of("faketime", "-m", "-f", "+0", "printenv", "LD_PRELOAD");

    private final Path file;

    ProcessClock(Path file) throws IOException {
        this.file = file;
        setOffset(Duration.ZERO);
    }

    static void assumeWorks() {
        assumeTrue(FIND_LIBRARY.works(), "faketime is not installed");
    }

    /** Returns the site with this clock. It must preload no other library. */
    Site installAt(Site site) {
        return site.withVariables(
                "LD_PRELOAD=" + FIND_LIBRARY.run().orFail().output().strip(),
                "FAKETIME_TIMESTAMP_FILE=" + file,
                "FAKETIME_CACHE_DURATION=1",
                "FAKETIME_DONT_FAKE_MONOTONIC=1",
                // With this workaround on, the JVM's timed waits spin.
                "FAKETIME_FORCE_MONOTONIC_FIX=0",
                "NO_FAKE_STAT=1");
    }

    /** Takes effect within two seconds. */
    void setOffset(Duration offset) throws IOException {
        Path next = Files.writeString(Path.of(file + ".next"), String.format(Locale.ROOT, "%+d%n", offset.toSeconds()));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
