package io.flotilla.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.FailoverPlan;
import io.flotilla.sim.FailoverPlan.Crash;
import io.flotilla.sim.FailoverSimulation;
import io.flotilla.sim.FailoverSimulation.Switch;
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
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Failovers and promotions of the ledger. {@code -Dflotilla.sim.failovers=COUNT} and {@code -Dflotilla.sim.promotions=COUNT} play more seeds, {@code -Dflotilla.sim.first=SEED} others, and
 * {@code -Dflotilla.sim.trace=true} prints what happens.
 */
class FailoverSimulationTest {
    private static final long FIRST = Long.getLong("flotilla.sim.first", 1);
    private static final boolean TRACE = Boolean.getBoolean("flotilla.sim.trace");

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @Test
    void failoversPass() {
        assertSeedsPass(Switch.FAILOVER, Integer.getInteger("flotilla.sim.failovers", 1));
    }

    @Test
    void promotionsPass() {
        assertSeedsPass(Switch.PROMOTION, Integer.getInteger("flotilla.sim.promotions", 1));
    }

    private static void assertSeedsPass(Switch kind, int count) {
        List<String> failures = LongStream.range(FIRST, FIRST + count)
                .parallel()
                .mapToObj(seed -> failure(seed, FailoverPlan.draw(seed), kind))
                .flatMap(Optional::stream)
                .toList();
        assertThat(failures).isEmpty();
    }

    @Tag("ci")
    @ParameterizedTest
    @EnumSource(Crash.class)
    void theRewindSurvivesANewMetadataLeaderAndALivingSource(Crash crash) {
        assertThat(failure(1, new FailoverPlan(1, 3, 2_048, 20, false, crash), Switch.FAILOVER))
                .isEmpty();
    }

    @Tag("ci")
    @Test
    void withTheNewestOffsetsAnInputLacksItsResult() {
        FailoverPlan slow = new FailoverPlan(1, 1, 4_096, 20, true, Crash.NEVER);
        assertThat(LongStream.rangeClosed(1, 10)
                        .mapToObj(seed -> failure(seed, slow, Switch.FAILOVER_WITH_NEWEST_OFFSETS))
                        .flatMap(Optional::stream)
                        .findFirst())
                .hasValueSatisfying(problem -> assertThat(problem).contains("lacks its result"));
    }

    /** Prints each result at once, so that a long run shows its progress. */
    private static Optional<String> failure(long seed, FailoverPlan plan, Switch kind) {
        SimOptions options = Seeds.options(seed);
        SimResult result = FailoverSimulation.run(TRACE ? options.withTrace() : options, Variant.RIGHT, plan, kind);
        result.notes().forEach(System.out::println);
        Optional<String> problem = result.passed()
                ? Optional.of("too few records were acknowledged").filter(text -> result.acknowledged() <= 20)
                : Optional.of(result.failure().getMessage());
        String name = "%s of seed %d, %s: ".formatted(kind, seed, plan);
        System.out.println(name + problem.orElse("passed"));
        return problem.map(name::concat);
    }
}
