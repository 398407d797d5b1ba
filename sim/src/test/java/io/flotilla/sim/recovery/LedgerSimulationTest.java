package io.flotilla.sim.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.LedgerSimulation;
import io.flotilla.sim.LedgerSimulation.Incident;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.SimOptions;
import io.flotilla.sim.SimResult;
import io.flotilla.sim.world.Variant;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Groups skip nothing, whatever happens to their partitions. {@code -Dflotilla.sim.incidents=COUNT} plays more seeds of each kind, {@code
 * -Dflotilla.sim.first=SEED} others, and {@code -Dflotilla.sim.trace=true} prints what happens.
 */
@Tag("ci")
class LedgerSimulationTest {
    private static final long FIRST = Long.getLong("flotilla.sim.first", 1);
    private static final int COUNT = Integer.getInteger("flotilla.sim.incidents", 2);
    private static final boolean TRACE = Boolean.getBoolean("flotilla.sim.trace");

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @ParameterizedTest
    @EnumSource
    void seedsPass(Incident incident) {
        List<String> failures = LongStream.range(FIRST, FIRST + COUNT)
                .parallel()
                .mapToObj(seed -> failure(seed, incident))
                .flatMap(Optional::stream)
                .toList();
        assertThat(failures).isEmpty();
    }

    /** Prints each result at once, so that a long run shows its progress. */
    private static Optional<String> failure(long seed, Incident incident) {
        SimOptions options = Seeds.options(seed);
        SimResult result = LedgerSimulation.run(TRACE ? options.withTrace() : options, Variant.RIGHT, incident);
        result.notes().forEach(System.out::println);
        Optional<String> problem = Optional.ofNullable(result.failure()).map(Throwable::getMessage);
        String name = "seed %d, %s: ".formatted(seed, incident);
        System.out.println(name + problem.orElse("passed"));
        return problem.map(name::concat);
    }
}
