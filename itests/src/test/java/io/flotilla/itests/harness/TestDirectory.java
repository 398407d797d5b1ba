package io.flotilla.itests.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Directories under {@code target}, emptied before a test and left after it, so that what failed can be looked at. */
public final class TestDirectory {
    private TestDirectory() {}

    /** An absolute path to an empty directory. */
    public static Path empty(String name) {
        Path directory = Path.of("target", "real-" + Fork.NUMBER, name).toAbsolutePath();
        try {
            if (Files.exists(directory)) {
                delete(directory);
            }
            return Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void delete(Path directory) throws IOException {
        try (Stream<Path> walk = Files.walk(directory)) {
            List<Path> deepestFirst = walk.sorted(Comparator.reverseOrder()).toList();
            for (Path path : deepestFirst) {
                Files.delete(path);
            }
        }
    }
}
