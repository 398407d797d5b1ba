package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the redo journal grows beyond its 64 MiB, in virtual time. */
@Tag("ci")
class RedoSizeTest {
    private static final long MB = 1_000_000;
    private static final long MIB = 1 << 20;
    private static final Volume VOLUME = new Volume(125 * MB, 3_000, 1, 0);

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        // logs, kB/s, setting, spare MiB, MiB of the first two laps
        "many busy logs,         2048, 30000,       -1, 9999, 96",
        "few logs,               1000, 30000,       -1, 9999, 64",
        "a slow load,            2048,  1000,       -1, 9999, 64",
        "an explicit size,       2048, 30000, 67108864, 9999, 64",
        "a disk that is filling, 2048, 30000,       -1,  320, 72",
        "a nearly full disk,     2048, 30000,       -1,  200, 64"
    })
    void onlyAFastLoadOnManyLogsGrowsIt(
            String name, int logs, int kbPerSecond, long setting, long spareMib, long expectedMib) throws IOException {
        try (VolumeLoad load = new VolumeLoad(logs, setting)) {
            load.leaveSpare(spareMib * MIB);
            load.offer(VOLUME, 4_000, kbPerSecond * 1_000L, 100 * MIB);
            // A lap ends early if the next frame, of up to 4 MiB, does not fit.
            assertThat(load.journalBytes() / MIB).isBetween(expectedMib - 4, expectedMib);
        }
    }

    @Test
    void itFreesItsGrowthWhenTheDiskFills() throws IOException {
        try (VolumeLoad load = new VolumeLoad(2048)) {
            load.offer(VOLUME, 4_000, 30 * MB, 90 * MIB);
            assertThat(load.journalBytes()).isGreaterThan(85 * MIB);
            load.leaveSpare(200 * MIB);
            load.offer(VOLUME, 4_000, 30 * MB, 50 * MIB);
            assertThat(load.journalBytes()).isLessThan(65 * MIB);
        }
    }
}
