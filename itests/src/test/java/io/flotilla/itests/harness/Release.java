package io.flotilla.itests.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** A build of Flotilla that a broker process can run. */
public record Release(String classPath) {
    /** Release 0.8.0, the only one that tests build. Earlier ones have left fixtures. */
    public static final String LAST_COMMIT = "3f1fd77b";

    /** The format version of the last release. */
    public static final int LAST_FORMAT = 8;

    /** The code under test. */
    public static final Release PRESENT = new Release(System.getProperty("java.class.path"));

    private static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();

    public static Release of(Path distribution) {
        return new Release(distribution.resolve("lib") + "/*");
    }

    /** Builds the last release under {@code target/releases}, unless an earlier run has. Needs the git history. */
    public static Release last() throws IOException {
        return of(lastDistribution());
    }

    /** The same, but returns the unpacked distribution. */
    public static Path lastDistribution() throws IOException {
        Path home = Path.of("target", "releases", LAST_COMMIT).toAbsolutePath();
        Path built = home.resolve(".built");
        if (!Files.exists(built)) {
            if (!Command.of("git", "cat-file", "-e", LAST_COMMIT + "^{commit}").works()) {
                throw new AssertionError(
                        "Commit " + LAST_COMMIT + " is not in this clone; run `git fetch --unshallow`");
            }
            Files.createDirectories(home);
            String sources = home.resolve("sources.tar").toString();
            Command.of("git", "archive", "--output", sources, LAST_COMMIT)
                    .in(REPOSITORY)
                    .run()
                    .orFail();
            Command.of("tar", "xf", sources).in(home).run().orFail();
            // The release's own script knows how to build it, and does so on first use.
            Command.of("env", "-u", "FLOTILLA_NO_BUILD", "bin/flotilla", "version")
                    .in(home)
                    .within(Duration.ofMinutes(10))
                    .run()
                    .orFail();
            Files.createFile(built);
        }
        return libraries(home).getParent();
    }

    /** Finds {@code MODULE/target/flotilla-VERSION/flotilla-VERSION/lib}. */
    private static Path libraries(Path home) throws IOException {
        try (Stream<Path> paths = Files.walk(home.toRealPath(), 5)) {
            Optional<Path> lib = paths.filter(path -> path.endsWith("lib")
                            && path.getParent().getFileName().toString().startsWith("flotilla-"))
                    .findFirst();
            return lib.orElseThrow(
                    () -> new AssertionError("No distribution under " + home + "; delete the directory"));
        }
    }
}
