package io.flotilla.sim.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.leaders.ClusterView.PartitionView;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.model.Damage;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.ElectLeadersRequest;
import io.flotilla.wire.message.ElectLeadersResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Who gets a leadership, and what brokers report meanwhile. Brokers 4 and 5 do not vote on the metadata. */
class LeaderTransferTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private CalmCluster cluster = new CalmCluster(Map.of("auto.leader.rebalance.enable", "false"));

    @Test
    void noBrokerReportsFewerInSyncReplicasBecauseOfATransfer() {
        cluster.start(5);
        create("t", 1, 1, 2, 4);
        cluster.run(2_000);
        handOver(1, 2);
        cluster.runUntil(() -> {
            for (int broker = 1; broker <= 5; broker++) {
                if (view(broker).hasLeader()) {
                    assertThat(view(broker).inSync()).containsExactly(1, 2, 4);
                }
            }
            return view(5).leader() == 2
                    && replica(2).group().core().inSyncReplicas().size() == 3;
        });
        cluster.run(2_000);
        assertThat(view(5).inSync()).containsExactly(1, 2, 4);
    }

    @Test
    void aFollowerThatDoesNotAnswerTheNewLeaderIsReportedForASecondAtMost() {
        cluster.start(5);
        create("t", 1, 1, 2, 4);
        cluster.run(2_000);
        cluster.broker(4).process().hangDisk();
        handOver(1, 2);
        cluster.run(1_100);
        assertThat(view(5).leader()).isEqualTo(2);
        assertThat(view(5).inSync()).containsExactly(1, 2);
    }

    @Test
    void transfersInQuickSuccessionDoNotPassOnAFollowerThatNeverAnswers() {
        cluster.start(5);
        create("t", 1, 1, 2, 4);
        cluster.run(2_000);
        cluster.broker(4).process().hangDisk();
        for (int leader : List.of(1, 2, 1)) {
            handOver(leader, 3 - leader);
            cluster.run(700);
        }
        assertThat(view(5).leader()).isEqualTo(2);
        assertThat(view(5).inSync()).containsExactly(1, 2);
    }

    @Test
    void aStoppingBrokerGetsNoLeadershipBack() {
        cluster = new CalmCluster(Map.of("leader.imbalance.check.interval.seconds", "1"));
        cluster.start(5);
        create("t", 4, 4, 1);
        create("stuck", 1, 4, 5, 2);
        cluster.broker(4).stop();
        cluster.broker(5).process().halt();
        cluster.broker(2).process().hangDisk();
        cluster.runUntil(() -> view(3).leader() == 1);
        int term = view(3).leaderEpoch();

        cluster.run(10_000);
        assertThat(electPreferred()).isEqualTo(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE);
        assertThat(cluster.broker(4).isRunning()).isTrue();
        assertThat(view(3).leaderEpoch()).isEqualTo(term);
    }

    @Test
    void aReplicaGetsLeadershipOnlyOnceItsRepairHasEnded() {
        cluster.start(5);
        create("t", 1, 4, 1, 2);
        handOver(4, 1);
        cluster.run(500);
        cluster.broker(4).process().hangDisk();
        replica(4).damaged(new Damage(Path.of("/data/t-0/00000000000000000000.log"), 0, "a read failed"));
        assertThat(electPreferred()).isEqualTo(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE);

        cluster.broker(4).process().resumeDisk();
        cluster.runUntil(() -> !replica(4).isRepairing());
        assertThat(electPreferred()).isEqualTo(ErrorCode.NONE);
    }

    private ErrorCode electPreferred() {
        ElectLeadersRequest request = ElectLeadersRequest.builder()
                .topicPartitions(List.of(new ElectLeadersRequest.Topic("t", List.of(0))))
                .build();
        return cluster.ask(
                request,
                ElectLeadersResponse.class,
                answer -> answer.replicaElectionResults()
                        .get(0)
                        .partitionResult()
                        .get(0)
                        .errorCode());
    }

    private void create(String topic, int partitions, Integer... replicas) {
        CreateTopicsRequest create = CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name(topic)
                        .numPartitions(-1)
                        .replicationFactor((short) -1)
                        .assignments(IntStream.range(0, partitions)
                                .mapToObj(partition -> new CreateTopicsRequest.Assignment(partition, List.of(replicas)))
                                .toList())
                        .build()))
                .timeoutMs(5_000)
                .build();
        assertThat(cluster.ask(
                        create,
                        CreateTopicsResponse.class,
                        answer -> answer.topics().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
        cluster.run(500);
    }

    private void handOver(int from, int to) {
        Replica leader = replica(from);
        leader.loop().execute(() -> leader.group().transferLeadership(to));
    }

    private Replica replica(int broker) {
        return cluster.broker(broker).broker().replicas().all().stream()
                .filter(replica -> replica.name().equals("t-0"))
                .findFirst()
                .orElseThrow();
    }

    private PartitionView view(int broker) {
        return cluster.broker(broker)
                .broker()
                .view()
                .partition(cluster.image(broker).topic("t"), 0);
    }
}
