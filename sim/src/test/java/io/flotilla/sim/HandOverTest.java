package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.Assignment;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsResponse;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A broker that was told to stop, and that somebody still has to take over from. */
class HandOverTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();

    private Assignment assignment() {
        return cluster.image(3).topic("t").assignments().get(0);
    }

    private boolean isLedByTheFirst() {
        return cluster.broker(1).broker().replicas().all().stream()
                .anyMatch(replica -> replica.name().equals("t-0") && replica.isLeading());
    }

    /** With the replicas that were wanted when it was told to stop, it would undo what others have done since. */
    @Test
    void whoStopsMovesReplicasAsWantedNowWhileItLeads() {
        cluster.start(3);
        CreateTopicsRequest create = CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name("t")
                        .numPartitions(-1)
                        .replicationFactor((short) -1)
                        .assignments(List.of(new CreateTopicsRequest.Assignment(0, List.of(1, 2, 3))))
                        .build()))
                .timeoutMs(5_000)
                .build();
        assertThat(cluster.ask(create, CreateTopicsResponse.class, answer -> answer.topics()
                        .get(0)
                        .errorCode()))
                .isEqualTo(ErrorCode.NONE);
        cluster.runUntil(this::isLedByTheFirst);

        cluster.broker(1).stop();
        cluster.broker(2).process().halt(); // It was to take over.
        AlterPartitionReassignmentsRequest move = AlterPartitionReassignmentsRequest.builder()
                .topics(List.of(new AlterPartitionReassignmentsRequest.Topic(
                        "t", List.of(new AlterPartitionReassignmentsRequest.Partition(0, List.of(1, 3))))))
                .build();
        assertThat(cluster.ask(
                        move,
                        AlterPartitionReassignmentsResponse.class,
                        AlterPartitionReassignmentsResponse::errorCode))
                .isEqualTo(ErrorCode.NONE);
        cluster.runUntil(() -> assignment().replicas().equals(List.of(1, 3)));
        assertThat(isLedByTheFirst()).isTrue();
    }
}
