package io.flotilla.itests.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Finds the distribution that {@code mvn package} builds. Without one, the calling test is skipped. */
public final class Distribution {
    private static final Path TARGET =
            Path.of("..", "broker", "target").toAbsolutePath().normalize();
    private static final Pattern VERSION = Pattern.compile("<version>(.+)</version>");

    private Distribution() {}

    public static Path archive() throws IOException {
        Path archive = TARGET.resolve(name() + ".tar.gz");
        assumeTrue(Files.exists(archive), "there is no distribution in broker/target; `mvn package` makes it");
        return archive;
    }

    /** The name of the archive's only top-level directory. Builds of other versions may lie beside it. */
    public static String name() throws IOException {
        String pom = Files.readString(Path.of("..", "pom.xml"));
        return "flotilla-"
                + VERSION.matcher(pom).results().findFirst().orElseThrow().group(1);
    }

    /** The copy that the build leaves unpacked. Tests must not change it. */
    public static Path directory() throws IOException {
        return archive().resolveSibling(name()).resolve(name());
    }
}
