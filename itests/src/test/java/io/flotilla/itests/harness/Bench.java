package io.flotilla.itests.harness;

import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Runs {@code flotilla bench} without {@code bin/build}, which would rebuild the jars that other tests use. */
public final class Bench {
    private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();
    private static final Path LIBRARIES = CHECKOUT.resolve("bench/target/kafka");
    private static final Duration LIMIT = Duration.ofMinutes(15);
    private static final int PORTS = 40;

    private Bench() {}

    /** Fetches Apache Kafka. Skips the test if there is no distribution of Flotilla. */
    public static void prepare() throws IOException {
        fetch("-DoutputDirectory=" + LIBRARIES);
    }

    /** The same with the libraries of a profile in {@code bench/kafka/pom.xml}. */
    public static void prepare(String profile) throws IOException {
        fetch("-DoutputDirectory=" + LIBRARIES.resolve(profile), "-P" + profile);
    }

    private static void fetch(String... options) throws IOException {
        Distribution.archive();
        if (!Files.exists(LIBRARIES.resolve(".complete"))) {
            Command.of("mvn", "-B", "-q", "-f", "bench/kafka/pom.xml", "dependency:copy-dependencies")
                    .and(options)
                    .in(CHECKOUT)
                    .within(LIMIT)
                    .run()
                    .orFail();
        }
    }

    /** Runs a benchmark to its end, and prints its output. Its programs ask no cloud's metadata service for credentials. */
    public static Command.Result run(String... arguments) {
        int firstPort = FreePorts.findRun(PORTS);
        Command.Result result = Command.of("env", "AWS_EC2_METADATA_DISABLED=true")
                .and(Path.of(System.getProperty("java.home"), "bin", "java").toString())
                .and("-Xmx256m", "-XX:TieredStopAtLevel=1", "-Dflotilla.home=" + CHECKOUT)
                .and("-Dlogback.configurationFile=logback.xml", "-Dflotilla.log.level=ERROR")
                .and("-Dflotilla.bench.first.port=" + firstPort)
                .and("-Dflotilla.bench.last.port=" + (firstPort + PORTS - 1))
                .and("-cp", System.getProperty("java.class.path"), "io.flotilla.broker.cli.Flotilla", "bench")
                .and(arguments)
                .within(LIMIT)
                .run();
        System.out.println(result.output());
        return result;
    }
}
