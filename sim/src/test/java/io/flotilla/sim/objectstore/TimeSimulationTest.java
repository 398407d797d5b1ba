package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Rules;
import io.flotilla.broker.replica.WrongRestore;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.SimOptions;
import io.flotilla.sim.SimResult;
import io.flotilla.sim.TimePlan;
import io.flotilla.sim.TimeSimulation;
import io.flotilla.sim.TimeSimulation.Outcome;
import io.flotilla.sim.TimeSimulation.Reached;
import io.flotilla.sim.world.Variant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Restores earlier times. {@code -Dflotilla.sim.times=COUNT} plays more seeds, {@code -Dflotilla.sim.first=SEED} others, and {@code
 * -Dflotilla.sim.trace=true} prints what happens.
 */
@NullMarked
class TimeSimulationTest {
    private static final long FIRST = Long.getLong("flotilla.sim.first", 1);
    private static final int COUNT = Integer.getInteger("flotilla.sim.times", 3);
    private static final boolean TRACE = Boolean.getBoolean("flotilla.sim.trace");
    private static final int MAX_SEEDS = 300;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @Test
    void seedsPass() {
        Map<Reached, Integer> counts = new EnumMap<>(Reached.class);
        List<Long> failed = new ArrayList<>();
        for (long seed = FIRST; seed < FIRST + COUNT; seed++) {
            Outcome outcome = play(seed, Variant.RIGHT, TimePlan.draw(seed));
            outcome.reached().forEach(each -> counts.merge(each, 1, Integer::sum));
            if (!outcome.result().passed()) {
                failed.add(seed);
            }
        }

        System.out.println("Of " + COUNT + " seeds: " + counts);
        assertThat(failed).isEmpty();
    }

    @Tag("full")
    @Test
    void seedsReachEveryResultAndEveryRefusal() {
        Set<Reached> missing = EnumSet.allOf(Reached.class);
        for (long seed = 1; seed <= MAX_SEEDS && !missing.isEmpty(); seed++) {
            Outcome outcome = play(seed, Variant.RIGHT, TimePlan.draw(seed));
            assertThat(outcome.result().failure()).as("seed %d", seed).isNull();
            missing.removeAll(outcome.reached());
        }

        assertThat(missing).isEmpty();
    }

    @Tag("ci")
    @ParameterizedTest
    @EnumSource
    void aWrongRestoreIsCaught(WrongRestore wrong) {
        Variant variant =
                new Variant(Rules.ALL.withRestores(wrong.rules()), UnaryOperator.identity(), Variant.SAFE_DRIFT);

        assertThat(LongStream.rangeClosed(1, MAX_SEEDS).anyMatch(seed -> {
                    SimResult result = play(seed, variant, TimePlan.draw(seed)).result();
                    return !result.passed()
                            && result.failure().getMessage().contains("differs from the cut")
                            && play(seed, Variant.RIGHT, TimePlan.draw(seed))
                                    .result()
                                    .passed();
                }))
                .isTrue();
    }

    @Tag("ci")
    @Test
    void transfersKeepEverySum() {
        Outcome outcome = play(1, Variant.RIGHT, new TimePlan(1, 8, 200, 150, 600_000, true, false, false, false));

        assertThat(outcome.result().failure()).isNull();
        assertThat(outcome.reached()).containsExactly(Reached.OWN_NAME);
    }

    /** Prints each result at once, so that a long run shows its progress. */
    private static Outcome play(long seed, Variant variant, TimePlan plan) {
        SimOptions options = Seeds.options(seed);
        Outcome outcome = TimeSimulation.run(TRACE ? options.withTrace() : options, variant, plan);
        SimResult result = outcome.result();
        result.notes().forEach(System.out::println);
        System.out.printf(
                "seed %d, %s, %s: %s%n",
                seed,
                plan,
                outcome.reached(),
                result.passed() ? "passed" : result.failure().getMessage());
        return outcome;
    }
}
