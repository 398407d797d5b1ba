package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsResponse;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A partition that moves away from a broker and back. */
class ReturningReplicaTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();

    @Test
    void opensAgainIfItReturnsWhileTheDiskHangs() {
        cluster.start(3);
        createTopic();
        cluster.runUntil(() -> cluster.image(2).topic("t") != null);
        PartitionId id = new PartitionId(cluster.image(2).topic("t").id(), 0);
        cluster.runUntil(() -> cluster.leaderOf("t-0") == 1 && replicaOnSecond(id) != null);
        Replica removed = replicaOnSecond(id);

        cluster.broker(2).process().hangDisk();
        reassign(1, 3);
        cluster.runUntil(() -> !assignment().isHostedBy(2));
        cluster.run(100);
        reassign(1, 2);
        cluster.runUntil(() -> assignment().isHostedBy(2));
        cluster.run(100);

        cluster.broker(2).process().resumeDisk();
        cluster.runUntil(() -> !assignment().isHostedBy(3));
        assertThat(replicaOnSecond(id)).isNotNull().isNotSameAs(removed);
    }

    private Replica replicaOnSecond(PartitionId id) {
        return cluster.broker(2).broker().replicas().get(id);
    }

    private Assignment assignment() {
        return cluster.image(2).topic("t").assignments().get(0);
    }

    private void createTopic() {
        var topic = CreateTopicsRequest.Topic.builder()
                .name("t")
                .numPartitions(-1)
                .replicationFactor((short) -1)
                .assignments(List.of(new CreateTopicsRequest.Assignment(0, List.of(1, 2, 3))))
                .build();
        var create = CreateTopicsRequest.builder()
                .topics(List.of(topic))
                .timeoutMs(5_000)
                .build();
        assertThat(cluster.ask(create, CreateTopicsResponse.class, answer -> answer.topics()
                        .get(0)
                        .errorCode()))
                .isEqualTo(ErrorCode.NONE);
    }

    private void reassign(Integer... replicas) {
        var target = new AlterPartitionReassignmentsRequest.Partition(0, List.of(replicas));
        var move = AlterPartitionReassignmentsRequest.builder()
                .topics(List.of(new AlterPartitionReassignmentsRequest.Topic("t", List.of(target))))
                .build();
        assertThat(cluster.ask(
                        move,
                        AlterPartitionReassignmentsResponse.class,
                        AlterPartitionReassignmentsResponse::errorCode))
                .isEqualTo(ErrorCode.NONE);
    }
}
