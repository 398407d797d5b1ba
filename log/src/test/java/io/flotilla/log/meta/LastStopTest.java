package io.flotilla.log.meta;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.WrappedFileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class LastStopTest {
    private static final Path DIRECTORY = Path.of("/data");

    private final MemoryFileSystem files = new MemoryFileSystem();

    @BeforeEach
    void createDirectory() throws IOException {
        files.createDirectories(DIRECTORY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "  ", "CLEA"})
    void aCorruptFileCountsAsAPowerLoss(String text) throws IOException {
        SmallFiles.replace(files, StateFile.LAST_STOP.visible(DIRECTORY), text);

        assertThat(LastStop.read(files, DIRECTORY)).isEqualTo(LastStop.POWER_LOST);
    }

    /** Else the next start would trust files that it has yet to recover. */
    @ParameterizedTest
    @EnumSource
    void aKillDuringRecoveryDoesNotHideLostSectors(LastStop before) throws IOException {
        LastStop.running(files, DIRECTORY, before);
        files.killProcess();

        boolean lostSectors = before == LastStop.POWER_LOST || before == LastStop.DISK_FAILED;
        assertThat(LastStop.read(files, DIRECTORY)).isEqualTo(lostSectors ? before : LastStop.KILLED);
    }

    @Test
    void withoutABootIdEveryCrashCountsAsAPowerLoss() throws IOException {
        FileSystem unknownBoot = new WrappedFileSystem(files) {
            @Override
            public String bootId() {
                return "";
            }
        };
        LastStop.running(unknownBoot, DIRECTORY, LastStop.KILLED);

        assertThat(LastStop.read(unknownBoot, DIRECTORY)).isEqualTo(LastStop.POWER_LOST);
    }
}
