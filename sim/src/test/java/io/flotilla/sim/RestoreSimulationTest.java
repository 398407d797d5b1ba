package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.RestorePlan.Copies;
import io.flotilla.sim.RestorePlan.Store;
import io.flotilla.sim.RestorePlan.Undo;
import io.flotilla.sim.world.Variant;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Restores of all brokers. {@code -Dflotilla.sim.restores=COUNT} plays more seeds, and {@code -Dflotilla.sim.first=SEED} others. */
class RestoreSimulationTest {
    private static final long FIRST = Long.getLong("flotilla.sim.first", 1);
    private static final int COUNT = Integer.getInteger("flotilla.sim.restores", 1);

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    static LongStream seeds() {
        return LongStream.range(FIRST, FIRST + COUNT);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void seedsPass(long seed) {
        assertPasses(seed, RestorePlan.draw(seed));
    }

    @Tag("ci")
    @ParameterizedTest
    @CsvSource({
        "1, ARCHIVES, NOTHING, true, NEVER",
        "3, SIMULTANEOUS_SNAPSHOTS, NOTHING, false, TOGETHER",
        "3, CLOSE_SNAPSHOTS, NOTHING, false, NEVER",
        "4, DISTANT_SNAPSHOTS, NOTHING, true, NEVER",
        "3, DISTANT_SNAPSHOTS, NOTHING, false, TOGETHER"
    })
    void eachKindOfRestorePasses(int brokers, Copies copies, Store store, boolean keepsProducers, Undo undo) {
        assertPasses(1, new RestorePlan(brokers, copies, store, keepsProducers, undo));
    }

    private static void assertPasses(long seed, RestorePlan plan) {
        SimResult result = RestoreSimulation.run(Seeds.options(seed), Variant.RIGHT, plan);
        if (!result.passed()) {
            RestoreSimulation.run(Seeds.options(seed).withTrace(), Variant.RIGHT, plan)
                    .notes()
                    .forEach(System.out::println);
        }
        assertThat(result.failure()).as("seed %d, %s", seed, plan).isNull();
        assertThat(result.acknowledged()).isGreaterThan(20);
    }
}
