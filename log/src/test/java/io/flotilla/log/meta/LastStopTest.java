package io.flotilla.log.meta;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LastStopTest {
    private static final Path DIRECTORY = Path.of("/data");

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "  ", "CLEA"})
    void aCorruptFileCountsAsAPowerLoss(String text) throws IOException {
        MemoryFileSystem files = new MemoryFileSystem();
        files.createDirectories(DIRECTORY);
        SmallFiles.replace(files, StateFile.LAST_STOP.visible(DIRECTORY), text);

        assertThat(LastStop.read(files, DIRECTORY)).isEqualTo(LastStop.POWER_LOST);
    }
}
