package io.flotilla.broker.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CoordinatorHealthTest {
    private static final UUID TOPIC = new UUID(1, 1);
    private static final Map<PartitionId, Long> PARTITIONS =
            Map.of(new PartitionId(TOPIC, 0), 1_000L, new PartitionId(TOPIC, 1), 10L, new PartitionId(TOPIC, 2), 10L);

    @Test
    void eachSuccessorExpectsItsShareAndAllOfTheLargestPartition() {
        assertThat(CoordinatorHealth.shares(PARTITIONS, partition -> Set.of(2, 3)))
                .isEqualTo(Map.of(2, 1_010L, 3, 1_010L));
    }

    @Test
    void anOnlySuccessorExpectsEverything() {
        assertThat(CoordinatorHealth.shares(PARTITIONS, partition -> Set.of(2))).isEqualTo(Map.of(2, 1_020L));
    }
}
