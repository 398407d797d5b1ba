package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.faults.Fault;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Many seeds, and all those that ever found something. {@code -Dflotilla.sim.seeds=COUNT} plays more, {@code
 * -Dflotilla.sim.first=SEED} others.
 */
class SeedsTest {
    private static final long FIRST = Long.getLong("flotilla.sim.first", 1);
    private static final long COUNT =
            Long.getLong("flotilla.sim.seeds", Boolean.getBoolean("flotilla.full") ? 2000 : 10);

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @Test
    void seedsPass() {
        long start = System.nanoTime();
        AtomicLong played = new AtomicLong();
        List<SimResult> results = LongStream.range(FIRST, FIRST + COUNT)
                .parallel()
                .mapToObj(seed -> play(seed, played))
                .toList();
        double minutes = (System.nanoTime() - start) / 6e10;
        double hours = results.stream().mapToLong(SimResult::virtualNanos).sum() / 3.6e12;
        System.out.printf(
                "%d seeds: %.2f simulated hours in %.1f s, %.2f simulated hours per minute%n",
                results.size(), hours, minutes * 60, hours / minutes);
        assertThat(results.stream().filter(result -> !result.passed()).map(Seeds::report))
                .isEmpty();
    }

    /** A long run shows its progress, and each failure at once. */
    private static SimResult play(long seed, AtomicLong played) {
        SimResult result = Simulation.run(Seeds.options(seed));
        if (!result.passed()) {
            System.out.println(Seeds.report(result));
        }
        long count = played.incrementAndGet();
        if (count % 100 == 0) {
            System.out.printf("%d of %d seeds%n", count, COUNT);
        }
        return result;
    }

    @ParameterizedTest
    @MethodSource("regressions")
    @Execution(ExecutionMode.CONCURRENT)
    void seedsThatFoundSomethingPass(SimOptions options, String found) {
        SimResult result = Simulation.run(options);
        assertThat(result.passed())
                .as(() -> found + "\n" + Seeds.report(result))
                .isTrue();
    }

    static Stream<Arguments> regressions() throws IOException {
        try (InputStream in = SeedsTest.class.getResourceAsStream("regression-seeds.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines().filter(line -> !line.startsWith("#")).toList().stream()
                            .map(SeedsTest::regression);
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
