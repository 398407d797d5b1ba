package io.flotilla.itests.harness;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** The client programs in {@code itests/programs}, each with its own class path. Maven builds them on first use. */
public final class Program {
    private static final Set<String> BUILT = new HashSet<>();

    private Program() {}

    /** Returns the command that runs a main class with the classes and libraries of one module. */
    public static Command of(String module, String main, String... javaOptions) throws IOException {
        build(module);
        Path target = Path.of("target", "programs", module).toAbsolutePath();
        return Command.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + TestDirectory.empty(module + "-temporary"),
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn")
                .and(javaOptions)
                .and(
                        "-cp",
                        target.resolve("classes") + File.pathSeparator + Files.readString(target.resolve("libraries")),
                        main);
    }

    private static synchronized void build(String module) {
        if (!BUILT.contains(module)) {
            Command.of("mvn", "-B", "-q", "-pl", module, "-am", "compile", "dependency:build-classpath")
                    .in(Path.of("programs").toAbsolutePath())
                    .within(Duration.ofMinutes(10))
                    .run()
                    .orFail();
            BUILT.add(module);
        }
    }
}
