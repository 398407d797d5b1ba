package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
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
    @MethodSource("regressions")
    void seedsThatFoundSomethingPass(SimOptions options, String found) {
        SimResult result = Simulation.run(options.withMirror());
        assertThat(result.passed())
                .as(() -> found + "\n" + Seeds.report(result))
                .isTrue();
    }

    static Stream<Arguments> regressions() throws IOException {
        return Seeds.regressions("mirror-regression-seeds.txt");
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
