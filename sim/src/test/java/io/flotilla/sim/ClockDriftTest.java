package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.flotilla.sim.world.SimProcess;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The checkers bound locks and leases by the drift, so a simulated monotonic clock must not jump. */
class ClockDriftTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @ParameterizedTest
    @ValueSource(doubles = {-0.05, 0.05})
    void aNewDriftChangesOnlyTheRate(double drift) {
        CalmCluster cluster = new CalmCluster();
        cluster.start(3);
        cluster.run(1_000);
        SimProcess process = cluster.broker(1).process();
        long before = process.nanoTime();
        long start = cluster.world.now();

        process.setDrift(drift);
        assertThat(process.nanoTime()).isEqualTo(before);
        cluster.run(1_000);
        long elapsed = cluster.world.now() - start;
        assertThat(process.nanoTime() - before).isCloseTo((long) (elapsed * (1 + drift)), withinPercentage(1));
    }
}
