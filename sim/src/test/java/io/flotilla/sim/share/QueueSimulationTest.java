package io.flotilla.sim.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.QueueSimulation;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.SimResult;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A queue without settings. {@code -Dflotilla.sim.first=SEED} and {@code -Dflotilla.sim.queues=COUNT} choose the seeds. */
@Tag("ci")
class QueueSimulationTest {
    private static final long FIRST = Long.getLong("flotilla.sim.first", 1);
    private static final long COUNT = Long.getLong("flotilla.sim.queues", 4);

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @Test
    void everyJobIsAcceptedRejectedOrKept() {
        List<SimResult> results = LongStream.range(FIRST, FIRST + COUNT)
                .parallel()
                .mapToObj(QueueSimulationTest::play)
                .toList();

        assertThat(results.stream().filter(result -> !result.passed()).map(QueueSimulationTest::report))
                .isEmpty();
        assertThat(results).anyMatch(result -> result.acknowledged() > 0);
    }

    private static SimResult play(long seed) {
        SimResult result = QueueSimulation.run(Seeds.options(seed));
        System.out.println(report(result));
        return result;
    }

    private static String report(SimResult result) {
        return "seed " + result.options().seed() + ": "
                + (result.passed()
                        ? result.acknowledged() + " jobs kept"
                        : result.failure().getMessage());
    }
}
