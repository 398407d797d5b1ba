package io.flotilla.client.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.wire.message.MetadataResponse;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicationPlanTest {
    /** Brokers 1 and 2 share a rack, and so do 3 and 4. */
    private static final List<MetadataResponse.Broker> BROKERS = IntStream.rangeClosed(1, 4)
            .mapToObj(id -> MetadataResponse.Broker.builder()
                    .nodeId(id)
                    .rack(id <= 2 ? "a" : "b")
                    .build())
            .toList();

    private final Set<Integer> cordoned = new HashSet<>();

    @Test
    void aCordonedBrokerKeepsItsReplicasAndGetsNoMore() {
        cordoned.addAll(List.of(1, 3));
        assertThat(plan(2, List.of(1), List.of(1), 2)).containsExactly(List.of(1, 4), List.of(1, 4));
        assertThatThrownBy(() -> plan(4, List.of(1), List.of(1), 1)).hasMessageContaining("cordoned");
    }

    @Test
    void newReplicasGoToOtherRacksInTurn() {
        assertThat(plan(2, List.of(1), List.of(1), 4))
                .containsExactly(List.of(1, 3), List.of(1, 4), List.of(1, 3), List.of(1, 4));
    }

    @Test
    void shrinkingKeepsThePreferredLeaderAndTheOtherRack() {
        assertThat(plan(2, List.of(2, 3, 1), List.of(1, 2, 3), 1)).containsExactly(List.of(2, 3));
    }

    @Test
    void replicasThatAreNotInSyncGoFirst() {
        assertThat(plan(1, List.of(1, 2, 3), List.of(2), 1)).containsExactly(List.of(2));
    }

    @Test
    void partitionsOfTheRightSizeStay() {
        assertThat(plan(2, List.of(1, 2), List.of(1, 2), 3)).isEmpty();
    }

    private Collection<List<Integer>> plan(int factor, List<Integer> replicas, List<Integer> inSync, int partitions) {
        MetadataResponse.Topic topic = MetadataResponse.Topic.builder()
                .name("t")
                .partitions(IntStream.range(0, partitions)
                        .mapToObj(index -> MetadataResponse.Partition.builder()
                                .partitionIndex(index)
                                .replicaNodes(replicas)
                                .isrNodes(inSync)
                                .build())
                        .toList())
                .build();
        return ReplicationPlan.of(BROKERS, cordoned, topic, factor).values();
    }
}
