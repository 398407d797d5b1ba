package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.BucketOwner.Setting;
import io.flotilla.sim.LostClusterSimulation;
import io.flotilla.sim.LostClusterSimulation.Outcome;
import io.flotilla.sim.LostClusterSimulation.Plan;
import io.flotilla.sim.RestorePlan.Store;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.SimOptions;
import io.flotilla.sim.SimResult;
import io.flotilla.sim.world.Variant;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Restores from the object store. {@code -Dflotilla.sim.losses=COUNT} plays more seeds, {@code -Dflotilla.sim.first=SEED} others, and
 * {@code -Dflotilla.sim.trace=true} prints what happens.
 */
class LostClusterSimulationTest {
    private static final long FIRST = Long.getLong("flotilla.sim.first", 1);
    private static final int COUNT = Integer.getInteger("flotilla.sim.losses", 1);
    private static final boolean TRACE = Boolean.getBoolean("flotilla.sim.trace");

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @Test
    void seedsPass() {
        List<String> failures = LongStream.range(FIRST, FIRST + COUNT)
                .parallel()
                .mapToObj(seed -> play(seed, Plan.draw(seed)).result())
                .filter(result -> !result.passed())
                .map(LostClusterSimulationTest::describe)
                .toList();
        assertThat(failures).isEmpty();
    }

    /** Only the warning shows that a seed has ended inside a transaction, so this plays seeds until one does. */
    @Tag("ci")
    @ParameterizedTest
    @EnumSource(names = {"TIERS", "BACKUPS"})
    void anOldBucketThatEndsInsideATransactionRestoresWithAWarning(Store store) {
        assertThat(LongStream.rangeClosed(1, 20).anyMatch(seed -> {
                    Outcome outcome = play(seed, new Plan(1, store, true));
                    assertThat(outcome.result().failure()).isNull();
                    return outcome.warned();
                }))
                .isTrue();
    }

    @Tag("ci")
    @ParameterizedTest
    @EnumSource(names = {"TIERS", "BACKUPS"})
    void bothKindsRestoreWithMergedObjects(Store store) {
        List<SimResult> results = LongStream.rangeClosed(1, 4)
                .mapToObj(seed -> play(seed, new Plan(1, store, false)).result())
                .toList();
        assertThat(results).allMatch(SimResult::passed).anyMatch(result -> result.merges() > 0);
    }

    @Tag("ci")
    @ParameterizedTest
    @EnumSource(names = {"TIERS", "BACKUPS"})
    void bothKindsRestoreWithAllSettingsOfABucket(Store store) {
        assertThat(play(1, new Plan(3, store, false, EnumSet.allOf(Setting.class)))
                        .result()
                        .failure())
                .isNull();
    }

    /** Prints each result at once, so that a long run shows its progress. */
    private static Outcome play(long seed, Plan plan) {
        SimOptions options = Seeds.options(seed);
        Outcome outcome = LostClusterSimulation.run(TRACE ? options.withTrace() : options, Variant.RIGHT, plan);
        outcome.result().notes().forEach(System.out::println);
        System.out.println(plan + ", " + describe(outcome.result()));
        return outcome;
    }

    private static String describe(SimResult result) {
        return "seed " + result.options().seed() + ": "
                + (result.passed()
                        ? "passed with %d records and %d merges".formatted(result.acknowledged(), result.merges())
                        : result.failure().getMessage());
    }
}
