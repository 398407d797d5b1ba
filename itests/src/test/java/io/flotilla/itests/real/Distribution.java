package io.flotilla.itests.real;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the distribution that {@code mvn package} builds. Without one, the calling test is skipped. */
final class Distribution {
    private static final Path TARGET =
            Path.of("..", "broker", "target").toAbsolutePath().normalize();
    private static final String SUFFIX = ".tar.gz";

    private Distribution() {}

    static Path archive() throws IOException {
        if (Files.exists(TARGET)) {
            try (DirectoryStream<Path> archives = Files.newDirectoryStream(TARGET, "flotilla-*" + SUFFIX)) {
                for (Path archive : archives) {
                    return archive;
                }
            }
        }
        return abort("there is no distribution in broker/target; `mvn package` makes it");
    }

    /** The name of the archive's only top-level directory. */
    static String name() throws IOException {
        return archive().getFileName().toString().replace(SUFFIX, "");
    }

    /** The copy that the build leaves unpacked. Tests must not change it. */
    static Path directory() throws IOException {
        return TARGET.resolve(name()).resolve(name());
    }
}
