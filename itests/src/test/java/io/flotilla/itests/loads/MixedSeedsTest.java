package io.flotilla.itests.loads;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Distribution;
import io.flotilla.itests.harness.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays ten seeds of {@code flotilla bench mixed}. {@code -Dflotilla.seed=FIRST} and {@code -Dflotilla.seeds=COUNT} choose others. */
@Tag("full")
final class MixedSeedsTest {
    private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();
    private static final Duration LIMIT = Duration.ofMinutes(15);
    private static final int PORTS = 40;

    /** Fetches the control as {@code bin/build} does, which would also rebuild the jars that other tests use. */
    @BeforeAll
    static void findBothSystems() throws IOException {
        Distribution.archive();
        Path libraries = CHECKOUT.resolve("bench/target/kafka");
        if (!Files.exists(libraries.resolve(".complete"))) {
            Command.of("mvn", "-B", "-q", "-f", "bench/kafka/pom.xml")
                    .and("dependency:copy-dependencies", "-DoutputDirectory=" + libraries)
                    .in(CHECKOUT)
                    .within(LIMIT)
                    .run()
                    .orFail();
        }
    }

    static LongStream seeds() {
        long first = Long.getLong("flotilla.seed", 1);
        return LongStream.range(first, first + Long.getLong("flotilla.seeds", 10));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anUnevenLoadBreaksNoHealthyBroker(long seed) {
        int firstPort = FreePorts.findRun(PORTS, 0);

        Command.Result result = Command.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString())
                .and("-Xmx256m", "-XX:TieredStopAtLevel=1", "-Dflotilla.home=" + CHECKOUT)
                .and("-Dlogback.configurationFile=logback.xml", "-Dflotilla.log.level=ERROR")
                .and(
                        "-Dflotilla.bench.first.port=" + firstPort,
                        "-Dflotilla.bench.last.port=" + (firstPort + PORTS - 1))
                .and("-cp", System.getProperty("java.class.path"), "io.flotilla.broker.cli.Flotilla")
                .and("bench", "mixed", "--seed", Long.toString(seed))
                .within(LIMIT)
                .run();

        System.out.println(result.output());
        assertThat(result.exit()).as(result.output() + result.errors()).isZero();
    }
}
