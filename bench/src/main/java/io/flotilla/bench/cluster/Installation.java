package io.flotilla.bench.cluster;

import io.flotilla.cli.options.CommandException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Where the programs are that a benchmark starts.
 *
 * @param home the source checkout
 * @param java the {@code java} that brokers and tools run with, the same for all systems
 * @param other where {@code flotilla-other} is, a built checkout or a distribution
 * @param otherOptions for its JVMs, as in {@code FLOTILLA_OPTS}; may be empty
 */
public record Installation(Path home, Path java, Path other, String otherOptions) {
    /** The installation this program was started from by {@code bin/flotilla}, which is the other one as well. */
    public static Installation ofThisProgram() {
        return ofThisProgram(null, "");
    }

    /** @param other null where it is this one */
    public static Installation ofThisProgram(Path other, String otherOptions) {
        String home = System.getProperty("flotilla.home");
        if (home == null) {
            throw new CommandException("start this with bin/flotilla, which says where the checkout is");
        }
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        Installation installation =
                new Installation(Path.of(home), java, other == null ? Path.of(home) : other, otherOptions);
        if (!Files.isDirectory(installation.kafkaLibraries())) {
            throw new CommandException("no Apache Kafka in " + installation.kafkaLibraries() + "; start this with"
                    + " bin/flotilla bench, which fetches it");
        }
        return installation;
    }

    /** Where a system comes from: another Flotilla from its own place, all else from here. */
    public Path home(SystemUnderTest system) {
        return system == SystemUnderTest.FLOTILLA_OTHER ? other : home;
    }

    /** What starts the Flotilla in a directory. */
    public static Path script(Path flotilla) {
        return flotilla.resolve("bin").resolve("flotilla");
    }

    /** Apache Kafka's server and tools with all they need, and nothing else. */
    public Path kafkaLibraries() {
        return home.resolve("bench").resolve("target").resolve("kafka");
    }

    /** The version of the Kafka that is measured, from the name of its server's jar. */
    public String kafkaVersion() {
        return Arrays.stream(kafkaLibraries().toFile().list())
                .filter(name -> name.startsWith("kafka_") && name.endsWith(".jar"))
                .map(name -> name.substring(name.indexOf('-') + 1, name.length() - ".jar".length()))
                .findFirst()
                .orElse("");
    }

    /** The JDK's tool for talking to running JVMs. */
    public Path jcmd() {
        return java.resolveSibling("jcmd");
    }
}
