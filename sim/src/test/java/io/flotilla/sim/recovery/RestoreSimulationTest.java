package io.flotilla.sim.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.RestorePlan;
import io.flotilla.sim.RestorePlan.Copies;
import io.flotilla.sim.RestorePlan.Store;
import io.flotilla.sim.RestorePlan.Undo;
import io.flotilla.sim.RestoreSimulation;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.SimOptions;
import io.flotilla.sim.SimResult;
import io.flotilla.sim.world.Variant;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Restores of all brokers. {@code -Dflotilla.sim.restores=COUNT} plays more seeds, {@code -Dflotilla.sim.first=SEED} others, and
 * {@code -Dflotilla.sim.trace=true} prints what happens.
 */
class RestoreSimulationTest {
    private static final long FIRST = Long.getLong("flotilla.sim.first", 1);
    private static final int COUNT = Integer.getInteger("flotilla.sim.restores", 1);
    private static final boolean TRACE = Boolean.getBoolean("flotilla.sim.trace");

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @Test
    void seedsPass() {
        List<String> failures = LongStream.range(FIRST, FIRST + COUNT)
                .parallel()
                .mapToObj(seed -> failure(seed, RestorePlan.draw(seed)))
                .flatMap(Optional::stream)
                .toList();
        assertThat(failures).isEmpty();
    }

    @Tag("ci")
    @ParameterizedTest
    @CsvSource({
        "1, ARCHIVES, NOTHING, true, NEVER",
        "3, SIMULTANEOUS_SNAPSHOTS, BACKUPS, false, TOGETHER",
        "3, CLOSE_SNAPSHOTS, TIERS, false, NEVER",
        "4, DISTANT_SNAPSHOTS, TIERS, true, NEVER",
        "3, DISTANT_SNAPSHOTS, NOTHING, false, ONE_BY_ONE"
    })
    void eachKindOfRestorePasses(int brokers, Copies copies, Store store, boolean keepsProducers, Undo undo) {
        assertThat(failure(1, new RestorePlan(brokers, copies, store, keepsProducers, undo)))
                .isEmpty();
    }

    @Tag("ci")
    @Test
    void olderSnapshotsFollowARecoveredLeaderThatHasTrimmedItsLog() {
        assertThat(failure(1_440_065, new RestorePlan(4, Copies.DISTANT_SNAPSHOTS, Store.TIERS, true, Undo.ONE_BY_ONE)))
                .isEmpty();
    }

    @Tag("ci")
    @Test
    void restoresMeetMergedObjects() {
        RestorePlan plan = new RestorePlan(3, Copies.SIMULTANEOUS_SNAPSHOTS, Store.TIERS, false, Undo.TOGETHER);
        SimResult result = RestoreSimulation.run(Seeds.options(3), Variant.RIGHT, plan);

        assertThat(result.failure()).isNull();
        assertThat(result.merges()).isPositive();
    }

    /** Prints each result at once, so that a long run shows its progress. */
    private static Optional<String> failure(long seed, RestorePlan plan) {
        SimOptions options = Seeds.options(seed);
        SimResult result = RestoreSimulation.run(TRACE ? options.withTrace() : options, Variant.RIGHT, plan);
        result.notes().forEach(System.out::println);
        Optional<String> problem = result.passed()
                ? Optional.of("too few records were acknowledged").filter(text -> result.acknowledged() <= 20)
                : Optional.of(result.failure().getMessage());
        String name = "seed %d, %s: ".formatted(seed, plan);
        System.out.println(name + problem.orElse("passed with " + result.merges() + " merges"));
        return problem.map(name::concat);
    }
}
