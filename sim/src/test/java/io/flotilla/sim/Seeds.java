package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.flotilla.sim.faults.Fault;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.Arguments;
import org.slf4j.LoggerFactory;

/** Which runs tests play, and quiet while they do: simulated brokers have much to log. */
public final class Seeds implements BeforeAllCallback {
    private static final int SECONDS = 6;
    private static final int MIRROR_SECONDS = 5;
    private static final Logger LOG = (Logger) LoggerFactory.getLogger("io.flotilla");

    @Override
    public void beforeAll(ExtensionContext context) {
        LOG.setLevel(Level.OFF);
    }

    /** Most clusters have three brokers; of every four seeds one has four or five. */
    public static SimOptions options(long seed) {
        int brokers = seed % 4 == 0 ? 4 + (int) (seed / 4 % 2) : 3;
        return new SimOptions(seed, brokers, EnumSet.allOf(Fault.class), SECONDS, false);
    }

    public static SimOptions mirrorOptions(long seed) {
        return new SimOptions(seed, 3, EnumSet.allOf(Fault.class), MIRROR_SECONDS, false).withMirror();
    }

    public static String report(SimResult result) {
        return result.options().command() + "\n"
                + (result.passed() ? "passed" : result.failure().getMessage());
    }

    public static void assertPass(long first, long count, LongFunction<SimOptions> options) {
        System.out.printf("Playing %d seeds from -Dflotilla.sim.first=%d%n", count, first);
        long start = System.nanoTime();
        AtomicLong played = new AtomicLong();
        List<SimResult> results = LongStream.range(first, first + count)
                .parallel()
                .mapToObj(seed -> play(options.apply(seed), played, count))
                .toList();
        double minutes = (System.nanoTime() - start) / 6e10;
        double hours = results.stream().mapToLong(SimResult::virtualNanos).sum() / 3.6e12;
        System.out.printf(
                "%d seeds: %.2f simulated hours in %.1f s, %.2f simulated hours per minute, %d merges of objects%n",
                results.size(),
                hours,
                minutes * 60,
                hours / minutes,
                results.stream().mapToLong(SimResult::merges).sum());
        ExcuseTable excuses = new ExcuseTable();
        results.forEach(result -> excuses.add(result.excuses()));
        System.out.print(excuses.format());
        assertThat(results.stream().filter(result -> !result.passed()).map(Seeds::report))
                .isEmpty();
        assertThat(excuses.aboveCeiling()).as("excuses above their ceiling").isEmpty();
    }

    /** A long run shows its progress, and each failure at once. */
    private static SimResult play(SimOptions options, AtomicLong played, long count) {
        SimResult result = Simulation.run(options);
        if (!result.passed()) {
            System.out.println(report(result));
        }
        long done = played.incrementAndGet();
        if (done % 100 == 0) {
            System.out.printf("%d of %d seeds%n", done, count);
        }
        return result;
    }

    /** Returns the options of each line of a list of seeds, and what it found. */
    static Stream<Arguments> regressions(String resource) throws IOException {
        try (InputStream in = Seeds.class.getResourceAsStream(resource)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines().filter(line -> !line.startsWith("#")).toList().stream()
                            .map(Seeds::regression);
        }
    }

    private static Arguments regression(String line) {
        String[] parts = line.substring(0, line.indexOf(':')).split(" ");
        SimOptions options = new SimOptions(
                Long.parseLong(parts[0]),
                Integer.parseInt(parts[1]),
                faults(parts[3]),
                Integer.parseInt(parts[2]),
                false);
        return Arguments.of(options, line.substring(line.indexOf(':') + 1).trim());
    }

    private static Set<Fault> faults(String names) {
        return names.equals("all")
                ? EnumSet.allOf(Fault.class)
                : Arrays.stream(names.split(","))
                        .map(name -> Arrays.stream(Fault.values())
                                .filter(fault -> fault.option().equals(name))
                                .findFirst()
                                .orElseThrow())
                        .collect(Collectors.toCollection(() -> EnumSet.noneOf(Fault.class)));
    }
}
