package io.flotilla.sim.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.FollowerReadSimulation;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.SimResult;
import io.flotilla.sim.WrongVariant;
import io.flotilla.sim.world.Variant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Consumers with a rack. {@code -Dflotilla.sim.first=SEED} and {@code -Dflotilla.sim.followerReads=COUNT} choose the seeds. */
@Tag("ci")
class FollowerReadSimulationTest {
    private static final long FIRST = Long.getLong("flotilla.sim.first", 1);
    private static final long COUNT = Long.getLong("flotilla.sim.followerReads", 4);
    private static final int SEEDS_TO_CATCH = 40;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @Test
    void consumersKeepUpWithTheLeaderAndReturnToTheirRacks() {
        List<SimResult> results = LongStream.range(FIRST, FIRST + COUNT)
                .parallel()
                .mapToObj(seed -> FollowerReadSimulation.run(Seeds.options(seed), Variant.RIGHT))
                .toList();

        assertThat(results.stream()
                        .filter(result -> !result.passed())
                        .map(result -> "seed " + result.options().seed() + ": "
                                + result.failure().getMessage()))
                .isEmpty();
        assertThat(results).allMatch(result -> result.acknowledged() > 0);
    }

    @Test
    void aLaggingFollowerThatKeepsItsConsumersIsCaught() {
        WrongVariant wrong = WrongVariant.LAGGING_FOLLOWER_KEEPS_CONSUMERS;
        boolean caught = LongStream.rangeClosed(1, SEEDS_TO_CATCH)
                .mapToObj(seed -> FollowerReadSimulation.run(Seeds.options(seed), wrong.variant))
                .anyMatch(result -> Seeds.report(result).contains(wrong.finding()));
        assertThat(caught).as("caught in %d seeds", SEEDS_TO_CATCH).isTrue();
    }
}
