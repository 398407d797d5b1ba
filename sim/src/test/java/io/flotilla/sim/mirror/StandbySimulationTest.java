package io.flotilla.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Rules;
import io.flotilla.broker.replica.WrongMirror;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.SimOptions;
import io.flotilla.sim.StandbyPlan;
import io.flotilla.sim.StandbySimulation;
import io.flotilla.sim.StandbySimulation.Outcome;
import io.flotilla.sim.StandbySimulation.Reached;
import io.flotilla.sim.world.Variant;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Fails an exactly-once pipeline over to a standby. {@code -Dflotilla.sim.standbys=COUNT} plays more seeds, {@code
 * -Dflotilla.sim.first=SEED} others, and {@code -Dflotilla.sim.trace=true} prints what happens.
 */
class StandbySimulationTest {
    private static final long FIRST = Long.getLong("flotilla.sim.first", 1);
    private static final int COUNT = Integer.getInteger("flotilla.sim.standbys", 2);
    private static final boolean TRACE = Boolean.getBoolean("flotilla.sim.trace");
    private static final int MAX_SEEDS = 200;

    /** About 8 % are refused. Most do not wait for the first cut, or purge faster than a distant link copies. */
    private static final int MAX_REFUSED_PERCENT = 12;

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
                        .map(StandbySimulationTest::describe))
                .isEmpty();
        assertThat(counts.getOrDefault(Reached.REFUSED, 0))
                .as("refused failovers")
                .isLessThanOrEqualTo(Math.max(COUNT, MAX_SEEDS) * MAX_REFUSED_PERCENT / 100);
    }

    @Tag("ci")
    @Test
    void seedsReachEveryStep() {
        Set<Reached> missing = EnumSet.complementOf(EnumSet.of(Reached.REFUSED));

        for (long seed = 1; seed <= MAX_SEEDS && !missing.isEmpty(); seed++) {
            Outcome outcome = play(seed, Variant.RIGHT);
            assertThat(outcome.result().failure()).as("seed %d", seed).isNull();
            missing.removeAll(outcome.reached());
        }

        assertThat(missing).isEmpty();
    }

    @Tag("ci")
    @Test
    void aFollowerWhoseSegmentsAreTieredBeforeItsRemovalStopsHolding() {
        assertThat(play(646, Variant.RIGHT).result().failure()).isNull();
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(longs = {660, 667})
    void aRenewedHoldTakesNoReleasedRecordBack(long seed) {
        assertThat(play(seed, Variant.RIGHT).result().failure()).isNull();
    }

    /** Tries the stored seed first. If new timing has changed its run, the search goes on from 1, and prints the seed to store. */
    @Tag("ci")
    @ParameterizedTest
    @CsvSource({
        "NO_HOLD, 2",
        "RELEASES_BEFORE_ALL_HAVE_THE_CUT, 1",
        "FOLLOWS_TRIMS, 3",
        "SERVES_BEFORE_THE_REWRITE, 2",
        "ADOPTS_AFTER_A_REMOVAL, 2"
    })
    void aWrongStandbyIsCaught(WrongMirror wrong, long storedSeed) {
        Variant variant =
                new Variant(Rules.ALL.withMirrors(wrong.rules()), UnaryOperator.identity(), Variant.SAFE_DRIFT);

        OptionalLong caught = LongStream.concat(LongStream.of(storedSeed), LongStream.rangeClosed(1, MAX_SEEDS))
                .filter(seed -> wrong != WrongMirror.ADOPTS_AFTER_A_REMOVAL
                        || StandbyPlan.draw(seed).ending() == StandbyPlan.Ending.SWITCH_BACK)
                .filter(seed -> hasWrongRecords(play(seed, variant))
                        && play(seed, Variant.RIGHT).result().passed())
                .findFirst();

        System.out.println(wrong + " is caught by " + caught);
        assertThat(caught).isPresent();
    }

    @Tag("ci")
    @Test
    void aStandbyThatIgnoresGapsIsCaught() {
        StandbyPlan plan = StandbyPlan.withOnlyCompaction();
        Variant variant = new Variant(
                Rules.ALL.withMirrors(WrongMirror.IGNORES_GAPS.rules()), UnaryOperator.identity(), Variant.SAFE_DRIFT);

        assertThat(LongStream.rangeClosed(30, MAX_SEEDS)
                        .anyMatch(seed -> hasWrongRecords(play(seed, variant, plan))
                                && play(seed, Variant.RIGHT, plan).result().passed()))
                .isTrue();
    }

    private static boolean hasWrongRecords(Outcome outcome) {
        return !outcome.result().passed()
                && Stream.of("violations", "is gone", "other records")
                        .anyMatch(outcome.result().failure().getMessage()::contains);
    }

    private static Outcome play(long seed, Variant variant) {
        return play(seed, variant, StandbyPlan.draw(seed));
    }

    /** Prints each result at once, so that a long run shows its progress. */
    private static Outcome play(long seed, Variant variant, StandbyPlan plan) {
        SimOptions options = Seeds.options(seed);
        Outcome outcome = StandbySimulation.run(TRACE ? options.withTrace() : options, variant, plan);
        outcome.result().notes().forEach(System.out::println);
        System.out.println(describe(outcome) + ", with " + plan);
        if (!outcome.result().passed() && outcome.result().failure().getCause() != null) {
            outcome.result().failure().getCause().printStackTrace(System.out);
        }
        return outcome;
    }

    private static String describe(Outcome outcome) {
        return "seed %d, %s: %s"
                .formatted(
                        outcome.result().options().seed(),
                        outcome.reached(),
                        outcome.result().passed()
                                ? "passed"
                                : outcome.result().failure().getMessage());
    }
}
