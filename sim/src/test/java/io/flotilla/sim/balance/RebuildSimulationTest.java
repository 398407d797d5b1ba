package io.flotilla.sim.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.RebuildSimulation;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.SimOptions;
import io.flotilla.sim.SimResult;
import io.flotilla.sim.faults.Fault;
import io.flotilla.sim.world.Variant;
import java.util.EnumSet;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The loss of a broker among finite disks. A run fails unless every partition takes records afterwards. */
@Tag("ci")
class RebuildSimulationTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @ParameterizedTest
    @ValueSource(longs = {3, 11, 19})
    void partitionsStayAsWritableWithTheBalancerAsWithoutIt(long seed) {
        assertThat(play(seed, Map.of("auto.replica.rebalance.enable", "false")).failure())
                .isNull();
        assertThat(play(seed, Map.of()).failure()).isNull();
    }

    @Test
    void withoutTheCeilingTheRebuildFillsADisk() {
        assertThat(play(3, Map.of("replica.rebalance.disk.ceiling.percent", "100"))
                        .failure())
                .hasMessageContaining("moves have filled the disk");
    }

    private static SimResult play(long seed, Map<String, String> properties) {
        return RebuildSimulation.run(
                new SimOptions(seed, 3, EnumSet.allOf(Fault.class), 1, false), Variant.RIGHT, properties);
    }
}
