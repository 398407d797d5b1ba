package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Rules;
import io.flotilla.broker.txn.WrongCoordinator;
import io.flotilla.sim.CutPlan;
import io.flotilla.sim.CutSimulation;
import io.flotilla.sim.CutSimulation.Outcome;
import io.flotilla.sim.CutSimulation.Reached;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.SimOptions;
import io.flotilla.sim.world.Variant;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Restores an exactly-once pipeline from the object store. {@code -Dflotilla.sim.cuts=COUNT} plays more seeds, {@code
 * -Dflotilla.sim.first=SEED} others, and {@code -Dflotilla.sim.trace=true} prints what happens.
 */
class CutSimulationTest {
    private static final Variant WITHOUT_HOLD = new Variant(
            Rules.ALL.withTransactions(WrongCoordinator.CUTS_HOLD_NO_COMMITS),
            UnaryOperator.identity(),
            Variant.SAFE_DRIFT);

    private static final long FIRST = Long.getLong("flotilla.sim.first", 1);
    private static final int COUNT = Integer.getInteger("flotilla.sim.cuts", 3);
    private static final boolean TRACE = Boolean.getBoolean("flotilla.sim.trace");
    private static final int MOST_SEEDS = 200;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @Test
    void seedsPass() {
        List<Outcome> outcomes = LongStream.range(FIRST, FIRST + COUNT)
                .parallel()
                .mapToObj(seed -> play(seed, Variant.RIGHT))
                .toList();
        Map<Reached, Integer> counts = new EnumMap<>(Reached.class);
        outcomes.forEach(outcome -> outcome.reached().forEach(each -> counts.merge(each, 1, Integer::sum)));
        System.out.println("Of " + COUNT + " seeds: " + counts);
        assertThat(outcomes.stream()
                        .filter(outcome -> !outcome.result().passed())
                        .map(CutSimulationTest::describe))
                .isEmpty();
    }

    @Tag("ci")
    @Test
    void seedsReachEveryWayToRestore() {
        Set<Reached> missing =
                EnumSet.of(Reached.ENDED_AT_CUT, Reached.JOINED_PURGED_RECORDS, Reached.TOOK_EARLIER_GENERATION);
        for (long seed = 1; seed <= MOST_SEEDS && !missing.isEmpty(); seed++) {
            Outcome outcome = play(seed, Variant.RIGHT);
            assertThat(outcome.result().failure()).as("seed %d", seed).isNull();
            missing.removeAll(outcome.reached());
        }
        assertThat(missing).isEmpty();
    }

    @Tag("ci")
    @Test
    void aCutThatHoldsNoCommitsIsCaught() {
        assertThat(LongStream.rangeClosed(1, MOST_SEEDS).anyMatch(seed -> {
                    var wrong = play(seed, WITHOUT_HOLD).result();
                    return !wrong.passed()
                            && wrong.failure().getMessage().contains("violations")
                            && play(seed, Variant.RIGHT).result().passed();
                }))
                .isTrue();
    }

    /** Prints each result at once, so that a long run shows its progress. */
    private static Outcome play(long seed, Variant variant) {
        SimOptions options = Seeds.options(seed);
        Outcome outcome = CutSimulation.run(TRACE ? options.withTrace() : options, variant, CutPlan.draw(seed));
        outcome.result().notes().forEach(System.out::println);
        System.out.println(describe(outcome));
        return outcome;
    }

    private static String describe(Outcome outcome) {
        long seed = outcome.result().options().seed();
        return "seed %d, %s, %s: %s"
                .formatted(
                        seed,
                        CutPlan.draw(seed),
                        outcome.reached(),
                        outcome.result().passed()
                                ? "passed"
                                : outcome.result().failure().getMessage());
    }
}
