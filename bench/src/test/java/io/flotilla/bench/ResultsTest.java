package io.flotilla.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Workload;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ResultsTest {
    private static final List<Turn> TURNS =
            Turn.alternating(List.of(SystemUnderTest.FLOTILLA, SystemUnderTest.KAFKA), 2);

    private final Results results = new Results(List.of());

    private void measure(Workload workload, List<Turn> turns) {
        turns.forEach(turn -> results.add(workload, turn, Map.of("figure", 1.0)));
    }

    @Test
    void aCompleteWorkloadIsRepeatedOnlyOnRequest() {
        measure(Workload.FAILOVER, TURNS);
        assertThat(results.reopen(Workload.FAILOVER, TURNS)).isEmpty();

        results.forget(Workload.FAILOVER);
        assertThat(results.reopen(Workload.FAILOVER, TURNS)).isEqualTo(TURNS);
    }

    @Test
    void aFailureOnWarmClustersRepeatsAllTurnsOfThatWorkloadAlone() {
        measure(Workload.STEADY_6K, TURNS);
        measure(Workload.FAILOVER, TURNS);
        results.fail(Workload.FAILOVER, TURNS.get(3), "no leaders");

        assertThat(results.reopen(Workload.FAILOVER, TURNS)).isEqualTo(TURNS);
        assertThat(results.runs()).hasSize(4).allSatisfy(run -> {
            assertThat(run.figures()).containsOnlyKeys("steady_6k");
            assertThat(run.failures()).isEmpty();
        });
    }

    @Test
    void onNewClustersOnlyFailedAndMissingTurnsAreRepeated() {
        measure(Workload.PARTITIONS_10K, TURNS.subList(0, 3));
        results.fail(Workload.PARTITIONS_10K, TURNS.get(1), "no restart");

        assertThat(results.reopen(Workload.PARTITIONS_10K, TURNS)).containsExactly(TURNS.get(1), TURNS.get(3));
    }
}
