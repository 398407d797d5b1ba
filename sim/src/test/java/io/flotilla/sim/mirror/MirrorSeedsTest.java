package io.flotilla.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.Seeds;
import io.flotilla.sim.SeedsTest;
import io.flotilla.sim.SimOptions;
import io.flotilla.sim.Simulation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Seeds with two clusters and a mirror link. {@link SeedsTest} names the properties that choose others. */
class MirrorSeedsTest {
    private static final long FIRST = Long.getLong("flotilla.sim.first", 1);
    private static final long COUNT = Long.getLong("flotilla.sim.seeds", Boolean.getBoolean("flotilla.full") ? 500 : 2);

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @Test
    void seedsPass() {
        Seeds.assertPass(FIRST, COUNT, Seeds::mirrorOptions);
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(longs = {9, 12, 20})
    void theSameSeedGivesTheSameTrace(long seed) {
        SimOptions options = Seeds.mirrorOptions(seed);
        assertThat(Simulation.run(options).hash())
                .isEqualTo(Simulation.run(options).hash());
    }
}
