package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.world.Variant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Restores of all brokers. {@code -Dflotilla.sim.restores=COUNT} plays more seeds of each kind. */
class RestoreSimulationTest {
    private static final int SEEDS = Integer.getInteger("flotilla.sim.restores", 1);

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @ParameterizedTest
    @EnumSource
    void theClusterContinuesByItself(RestoreSimulation.Copies kind) {
        List<SimResult> results = LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> RestoreSimulation.run(Seeds.options(seed), Variant.RIGHT, kind))
                .toList();

        assertThat(results.stream()
                        .filter(result -> !result.passed())
                        .map(result -> "seed " + result.options().seed() + ": "
                                + result.failure().getMessage()))
                .isEmpty();
        assertThat(results).allMatch(result -> result.acknowledged() > 1);
    }
}
