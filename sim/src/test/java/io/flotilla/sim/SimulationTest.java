package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.faults.Fault;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulator itself: a healthy cluster passes, and a seed is a run. */
@Tag("ci")
class SimulationTest {
    private static final SimOptions HEALTHY = new SimOptions(1, 3, Set.of(), 10, true);

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @Test
    void aHealthyClusterPassesAndTheSameSeedGivesTheSameTrace() {
        SimResult first = Simulation.run(HEALTHY);
        assertThat(first.failure()).as(String.join("\n", first.notes())).isNull();
        assertThat(first.acknowledged()).isGreaterThan(100);
        assertThat(first.committed()).isGreaterThan(2);

        SimResult second = Simulation.run(HEALTHY);
        SimResult other = Simulation.run(HEALTHY.withSeed(2));
        assertThat(second.hash()).isEqualTo(first.hash());
        assertThat(second.events()).isEqualTo(first.events());
        assertThat(other.hash()).isNotEqualTo(first.hash());
    }

    @Test
    void clientsFinishDespiteAnUnhealedCut() {
        SimResult result = Simulation.run(new SimOptions(1, 3, Set.of(Fault.ONE_WAY), 1, true).withUnhealedFault());
        assertThat(result.failure()).isNull();
        assertThat(result.notes()).anyMatch(note -> note.contains("unhealed fault of"));
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Boolean.getBoolean("flotilla.full") ? 8 : 2);
    }

    /** What objects hash to by default differs from run to run; nothing may depend on it. */
    @ParameterizedTest
    @MethodSource("seeds")
    void theSameSeedGivesTheSameTraceWhateverObjectsHashTo(long seed) {
        Set<Fault> faults = seed % 2 == 0 ? EnumSet.allOf(Fault.class) : EnumSet.of(Fault.FULL_DISK, Fault.KILL);
        SimOptions options = new SimOptions(seed, 3, faults, 6, false);
        SimResult first = Simulation.run(options);
        for (int i = 0; i < seed; i++) {
            System.identityHashCode(new Object());
        }
        assertThat(Simulation.run(options).hash()).isEqualTo(first.hash());
    }
}
