package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Rules;
import io.flotilla.broker.replica.WrongServing;
import io.flotilla.log.LogRules;
import io.flotilla.raft.core.SafetyRules;
import io.flotilla.sim.world.Variant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code -Dflotilla.sim.first=SEED} and {@code -Dflotilla.sim.foundings=COUNT} choose the seeds. */
@NullMarked
@Tag("ci")
class FoundingSimulationTest {
    private static final long FIRST = Long.getLong("flotilla.sim.first", 1);
    private static final long COUNT = Long.getLong("flotilla.sim.foundings", 24);

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @Test
    void theVotersEndAsOneClusterWithTheOldRecords() {
        List<SimResult> results = LongStream.range(FIRST, FIRST + COUNT)
                .parallel()
                .mapToObj(seed -> FoundingSimulation.run(Seeds.options(seed), Variant.RIGHT))
                .toList();

        assertThat(results.stream()
                        .filter(result -> !result.passed())
                        .map(result -> "seed " + result.options().seed() + ": "
                                + result.failure().getMessage()))
                .isEmpty();
        assertThat(results).allMatch(result -> result.acknowledged() > 0);
    }

    @Test
    void aFoundingByAMajorityIsCaught() {
        Rules rules = new Rules(SafetyRules.RAFT, LogRules.LOG, WrongServing.MAJORITY_FOUNDS);
        Variant wrong = new Variant(rules, UnaryOperator.identity(), Variant.SAFE_DRIFT);

        assertThat(LongStream.rangeClosed(1, 100)
                        .anyMatch(seed -> !FoundingSimulation.run(Seeds.options(seed), wrong)
                                .passed()))
                .isTrue();
    }
}
