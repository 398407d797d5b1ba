package io.flotilla.itests.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** A build of Flotilla that a broker process can run. */
public record Release(String classPath) {
    /** The first release; it has format version 1. */
    public static final String FIRST_COMMIT = "6ee6c6c9";

    /** Release 0.2.0, with format version 3. */
    public static final String SECOND_COMMIT = "5d4df9e1";

    /** Release 0.3.0, with format version 4. */
    public static final String THIRD_COMMIT = "be7f13f1";

    /** Release 0.4.0, with format version 5. */
    public static final String FOURTH_COMMIT = "d3c453e9";

    /** Release 0.5.0, with format version 6. */
    public static final String FIFTH_COMMIT = "bbcf7182";

    /** Release 0.6.0, with format version 7. */
    public static final String SIXTH_COMMIT = "b3b77097";

    /** Release 0.7.0, with format version 8. */
    public static final String SEVENTH_COMMIT = "121bc9e1";

    /** The release from which the soak and the upgrade tests start. */
    public static final String LAST_COMMIT = SEVENTH_COMMIT;

    /** The code under test. */
    public static final Release PRESENT = new Release(System.getProperty("java.class.path"));

    private static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();

    public static Release of(Path distribution) {
        return new Release(distribution.resolve("lib") + "/*");
    }

    /** Builds a commit of this repository under {@code target/releases}, unless an earlier run has. Needs the git history. */
    public static Release build(String commit) throws IOException {
        return of(distribution(commit));
    }

    /** The same, but returns the unpacked distribution. */
    public static Path distribution(String commit) throws IOException {
        Path home = Path.of("target", "releases", commit).toAbsolutePath();
        Path built = home.resolve(".built");
        if (!Files.exists(built)) {
            if (!Command.of("git", "cat-file", "-e", commit + "^{commit}").works()) {
                throw new AssertionError("Commit " + commit + " is not in this clone; run `git fetch --unshallow`");
            }
            Files.createDirectories(home);
            String sources = home.resolve("sources.tar").toString();
            Command.of("git", "archive", "--output", sources, commit)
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
