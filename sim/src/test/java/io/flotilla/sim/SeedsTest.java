package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Many seeds, and those whose bug has no direct test. {@code -Dflotilla.sim.seeds=COUNT} plays more, {@code
 * -Dflotilla.sim.first=SEED} others.
 */
public class SeedsTest {
    private static final long FIRST = Long.getLong("flotilla.sim.first", 1);
    private static final long COUNT =
            Long.getLong("flotilla.sim.seeds", Boolean.getBoolean("flotilla.full") ? 2000 : 4);

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @Test
    void seedsPass() {
        Seeds.assertPass(FIRST, COUNT, Seeds::options);
    }

    @Test
    @Tag("ci")
    @DisabledIfSystemProperty(named = "flotilla.sim.seeds", matches = ".+")
    void sixMoreSeedsPass() {
        Seeds.assertPass(FIRST + COUNT, 6, Seeds::options);
    }

    @ParameterizedTest
    @MethodSource("regressions")
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("full")
    void seedsThatFoundSomethingPass(SimOptions options, String found) {
        SimResult result = Simulation.run(options);
        assertThat(result.passed())
                .as(() -> found + "\n" + Seeds.report(result))
                .isTrue();
    }

    static Stream<Arguments> regressions() throws IOException {
        return Seeds.regressions("regression-seeds.txt");
    }
}
