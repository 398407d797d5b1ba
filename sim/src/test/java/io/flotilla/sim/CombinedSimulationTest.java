package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.CombinedSimulation.Outcome;
import io.flotilla.sim.combined.CombinedPlan;
import io.flotilla.sim.combined.Reached;
import io.flotilla.sim.world.Variant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Features meet in one run of the ledger. {@code -Dflotilla.sim.combined=COUNT} plays more seeds, {@code -Dflotilla.sim.first=SEED} others,
 * and {@code -Dflotilla.sim.trace=true} prints what happens.
 */
@NullMarked
@Tag("ci")
class CombinedSimulationTest {
    private static final long FIRST = Long.getLong("flotilla.sim.first", 1);
    private static final int COUNT = Integer.getInteger("flotilla.sim.combined", 2);
    private static final boolean TRACE = Boolean.getBoolean("flotilla.sim.trace");

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @Test
    void seedsPass() {
        List<Outcome> outcomes = LongStream.range(FIRST, FIRST + COUNT)
                .parallel()
                .mapToObj(seed -> play(seed, CombinedPlan.draw(seed)))
                .toList();
        Map<Reached, Integer> counts = new EnumMap<>(Reached.class);
        ExcuseTable excuses = new ExcuseTable();
        for (Outcome outcome : outcomes) {
            outcome.reached().forEach(each -> counts.merge(each, 1, Integer::sum));
            excuses.add(outcome.result().excuses());
        }
        System.out.println("Of " + COUNT + " seeds: " + counts);
        System.out.print(excuses.format());
        assertThat(outcomes.stream()
                        .map(Outcome::result)
                        .filter(result -> !result.passed())
                        .map(CombinedSimulationTest::describe))
                .isEmpty();
    }

    /** Prints each result at once, so that a long run shows its progress. */
    private static Outcome play(long seed, CombinedPlan plan) {
        SimOptions options = Seeds.options(seed);
        Outcome outcome = CombinedSimulation.run(TRACE ? options.withTrace() : options, Variant.RIGHT, plan);
        outcome.result().notes().forEach(System.out::println);
        System.out.println(describe(outcome.result()) + "; " + plan);
        return outcome;
    }

    private static String describe(SimResult result) {
        return "seed %d: %s"
                .formatted(
                        result.options().seed(),
                        result.passed() ? "passed" : result.failure().getMessage());
    }
}
