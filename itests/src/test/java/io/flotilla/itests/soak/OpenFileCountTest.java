package io.flotilla.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OpenFileCountTest {
    @TempDir
    Path directory;

    @Test
    void cachedDescriptorsDoNotCount() throws IOException {
        assertThat(uncached("t-0/0.log", "t-0/0.index", "t-0/9.log", "t-0/9.log", "t-1/0.log"))
                .isZero();
    }

    @Test
    void deletedFilesExtraDescriptorsAndSocketsCount() throws IOException {
        assertThat(uncached("t-0/0.log (deleted)", "t-0/0.index (deleted)")).isEqualTo(2);
        assertThat(uncached("0.log", "0.log", "0.log", "0.index", "0.index")).isEqualTo(2);
        assertThat(uncached("socket:[1]", "socket:[2]", "redo-0.journal")).isEqualTo(3);
    }

    private int uncached(String... targets) throws IOException {
        Path process = Files.createTempDirectory(directory, "process");
        Path links = Files.createDirectory(process.resolve("fd"));
        for (int i = 0; i < targets.length; i++) {
            Files.createSymbolicLink(links.resolve(Integer.toString(i)), Path.of(targets[i]));
        }
        return OpenFiles.uncached(process);
    }
}
