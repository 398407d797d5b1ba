package io.flotilla.sim.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.replica.Rules;
import io.flotilla.broker.replica.WrongServing;
import io.flotilla.log.LogRules;
import io.flotilla.raft.core.SafetyRules;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.HeapAllocator;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.AlterConfigsResponse;
import io.flotilla.wire.message.DescribeTopicPartitionsRequest;
import io.flotilla.wire.message.DescribeTopicPartitionsResponse;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What Metadata and DescribeTopicPartitions say on every broker, and when a broker is ready. Brokers 4 and 5 do not vote on the metadata. */
class ReportedStateTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private CalmCluster cluster = new CalmCluster();

    private record State(int leader, List<Integer> inSync, List<Integer> offline) {}

    private void create(Integer... replicas) {
        cluster.createTopic("t", replicas);
        assertThat(state(3)).isEqualTo(new State(replicas[0], List.of(replicas), List.of()));
    }

    private MetadataResponse metadata(int broker) {
        MetadataRequest request = MetadataRequest.builder()
                .topics(List.of(MetadataRequest.Topic.builder().name("t").build()))
                .build();
        return cluster.await(cluster.call(broker, request, 12, MetadataResponse.class, answer -> answer));
    }

    private State state(int broker) {
        MetadataResponse.Partition partition =
                metadata(broker).topics().get(0).partitions().get(0);
        return new State(partition.leaderId(), partition.isrNodes(), partition.offlineReplicas());
    }

    private void assertReported(int leader, List<Integer> inSync, List<Integer> offline, int... brokers) {
        cluster.run(100);
        DescribeTopicPartitionsRequest request = DescribeTopicPartitionsRequest.builder()
                .topics(List.of(new DescribeTopicPartitionsRequest.Topic("t")))
                .build();
        for (int broker : brokers) {
            var described = cluster.await(cluster.call(
                    broker,
                    request,
                    0,
                    DescribeTopicPartitionsResponse.class,
                    answer -> answer.topics().get(0).partitions().get(0)));
            assertThat(state(broker))
                    .as("on broker %d", broker)
                    .isEqualTo(new State(leader, inSync, offline))
                    .isEqualTo(new State(described.leaderId(), described.isrNodes(), described.offlineReplicas()));
        }
    }

    private ErrorCode produce(int broker, int bytes) {
        try (RecordBatchBuilder batch = new RecordBatchBuilder(HeapAllocator.INSTANCE)) {
            batch.append(0, null, Unpooled.wrappedBuffer(new byte[bytes]), List.of());
            ProduceRequest request = ProduceRequest.builder()
                    .transactionalId(null)
                    .acks((short) -1)
                    .timeoutMs(5_000)
                    .topicData(List.of(ProduceRequest.Topic.builder()
                            .name("t")
                            .partitionData(List.of(new ProduceRequest.Partition(0, batch.build())))
                            .build()))
                    .build();
            return cluster.await(cluster.call(
                    broker,
                    request,
                    9,
                    ProduceResponse.class,
                    answer -> ErrorCode.of(answer.responses()
                            .get(0)
                            .partitionResponses()
                            .get(0)
                            .errorCode())));
        }
    }

    private void throttleCopying(int bytesPerSecond) {
        AlterConfigsRequest request = AlterConfigsRequest.builder()
                .resources(List.of(new AlterConfigsRequest.Resource(
                        ConfigResource.BROKER,
                        "",
                        List.of(new AlterConfigsRequest.Config(
                                "leader.replication.throttled.rate", String.valueOf(bytesPerSecond))))))
                .build();
        assertThat(cluster.ask(
                        request,
                        AlterConfigsResponse.class,
                        answer -> answer.responses().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
    }

    /** Leaves broker 3 with an empty disk, eight seconds into a copy that takes twenty. */
    private void wipeBrokerThree() {
        create(1, 2, 3);
        // Far more than the leader may send unthrottled before it has made the wiped voter a learner.
        for (int i = 0; i < 200; i++) {
            assertThat(produce(1, 100_000)).isEqualTo(ErrorCode.NONE);
        }
        throttleCopying(1_000_000);
        cluster.broker(3).kill();
        cluster.broker(3).disk().replace();
        cluster.broker(3).start();
        cluster.run(8_000);
        assertThat(cluster.broker(3).isReady()).isFalse();
        assertThat(cluster.broker(3).broker().health().problems()).containsExactly("replicas are not in sync yet: t-0");
    }

    private void assertThatBrokerOneMayStopOnceThreeIsReady() {
        cluster.runUntil(cluster.broker(3)::isReady);
        cluster.broker(1).kill();
        cluster.run(2_000);
        assertThat(produce(state(2).leader(), 1)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aWipedBrokerIsNeitherInSyncNorReadyUntilItCanStandInForAnother() {
        cluster.start(4);
        wipeBrokerThree();
        assertReported(1, List.of(1, 2), List.of(), 1, 2, 3, 4);
        assertThatBrokerOneMayStopOnceThreeIsReady();
        assertReported(state(2).leader(), List.of(2, 3), List.of(1), 2, 3, 4);
    }

    @Test
    void aReplicaThatAReassignmentAddsDoesNotDelayReadiness() {
        cluster.start(4);
        create(1, 2, 3);
        for (int i = 0; i < 100; i++) {
            produce(1, 10_000);
        }
        throttleCopying(10_000);
        cluster.reassign("t", 1, 2, 4);
        cluster.broker(4).kill();
        cluster.broker(4).start();
        cluster.runUntil(cluster.broker(4)::isReady);
        assertReported(1, List.of(1, 2, 3), List.of(), 1, 4);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aWipedBrokerGetsReadyWhileAReassignmentWaitsForADeadOne(int staying) {
        cluster.start(4);
        create(1, 2, 3);
        cluster.broker(4).kill();
        cluster.reassign("t", 1, staying, 4);
        cluster.broker(3).kill();
        cluster.broker(3).disk().replace();
        cluster.broker(3).start();
        cluster.runUntil(cluster.broker(3)::isReady);
        assertReported(1, List.of(1, 2), List.of(4), 1, 3);
    }

    @Test
    void aFollowerWhoseDiskHangsLeavesTheInSyncReplicasAndComesBack() {
        cluster = new CalmCluster(Map.of("replica.lag.time.max.ms", "2000"));
        cluster.start(5);
        create(1, 2, 4);
        cluster.broker(4).process().hangDisk();
        assertThat(produce(1, 1)).isEqualTo(ErrorCode.NONE);
        cluster.run(1_000);
        assertReported(1, List.of(1, 2, 4), List.of(), 1, 5);
        cluster.run(1_000);
        assertReported(1, List.of(1, 2), List.of(), 1, 2, 3, 5);
        cluster.broker(4).process().resumeDisk();
        assertReported(1, List.of(1, 2, 4), List.of(), 1, 2, 3, 4, 5);
    }

    private void loseMajority() {
        create(1, 4, 5);
        cluster.watch();
        cluster.broker(4).kill();
        cluster.broker(5).kill();
        cluster.run(5_000);
    }

    @Test
    void theSimulatorCatchesALeaderThatDoesNotAnnounceItsResignation() {
        cluster.runWith(new Rules(SafetyRules.RAFT, LogRules.LOG, WrongServing.RESIGNATION_NOT_ANNOUNCED));
        cluster.start(5);
        assertThatThrownBy(this::loseMajority).hasMessageContaining("ceased to lead a majority");
    }

    @Test
    void aLeaderThatLostItsMajorityIsNoLeaderAndItsBrokerStillGetsReady() {
        cluster.start(5);
        loseMajority();
        assertReported(-1, List.of(), List.of(4, 5), 1, 2, 3);
        assertThat(ErrorCode.of(metadata(2).topics().get(0).partitions().get(0).errorCode()))
                .isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);

        cluster.broker(1).kill();
        cluster.broker(1).start();
        cluster.runUntil(cluster.broker(1)::isReady);
        assertReported(-1, List.of(), List.of(4, 5), 1, 2, 3);

        cluster.broker(4).start();
        cluster.runUntil(cluster.broker(4)::isReady);
        assertReported(state(1).leader(), List.of(1, 4), List.of(5), 1, 2, 3, 4);
    }

    @Test
    void acksAllIsRefusedWhileFewerThanTheBrokersMinimumAreInSync() {
        cluster = new CalmCluster(Map.of("min.insync.replicas", "3"));
        cluster.start(3);
        create(1, 2, 3);
        assertThat(produce(1, 1)).isEqualTo(ErrorCode.NONE);
        cluster.broker(2).kill();
        cluster.runUntil(() -> !cluster.broker(1).broker().view().isAlive(2));
        assertThat(produce(1, 1)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        cluster.broker(2).start();
        cluster.runUntil(cluster.broker(2)::isReady);
        assertThat(produce(1, 1)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aClusterThatStartsAsAWholeGetsReady() {
        cluster.start(3);
        create(1, 2, 3);
        produce(1, 1);
        List<SimBroker> all = List.of(cluster.broker(1), cluster.broker(2), cluster.broker(3));
        all.forEach(SimBroker::kill);
        all.forEach(SimBroker::start);
        cluster.runUntil(() -> all.stream().allMatch(SimBroker::isReady));
        assertReported(cluster.leaderOf("t-0"), List.of(1, 2, 3), List.of(), 1, 2, 3);
    }

    /** Returns those of the brokers that are not ready now. */
    private List<Integer> unready(Integer... brokers) {
        return Stream.of(brokers).filter(id -> !problems(id).isEmpty()).toList();
    }

    private List<String> problems(int broker) {
        return cluster.broker(broker).broker().health().problems();
    }

    private void cut(List<Integer> some, List<Integer> others) {
        for (int one : some) {
            for (int other : others) {
                cluster.network.block(SimBroker.host(one), SimBroker.host(other));
                cluster.network.block(SimBroker.host(other), SimBroker.host(one));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 4})
    void aBrokerThatIsCutOffIsNotReadyUntilItIsBackInSync(int broker) {
        cluster.start(4);
        create(1, 2, 3);
        cut(List.of(broker), Stream.of(1, 2, 3, 4).filter(id -> id != broker).toList());
        cluster.run(5_000);
        assertThat(unready(1, 2, 3, 4)).isEmpty();
        cluster.run(10_000);
        assertThat(unready(1, 2, 3, 4)).containsExactly(broker);
        assertThat(problems(broker)).singleElement().asString().startsWith("most brokers are out of reach");

        cluster.network.unblockAll();
        cluster.runUntil(() -> unready(broker).isEmpty());
        assertReported(cluster.leaderOf("t-0"), List.of(1, 2, 3), List.of(), 2);
    }

    @Test
    void aBrokerThatCannotReachOneLeaderIsNotReady() {
        cluster.start(5);
        create(4, 5, 3);
        cut(List.of(4), List.of(5));
        cluster.run(15_000);
        assertThat(state(3).inSync()).containsExactly(4, 3);
        assertThat(unready(1, 2, 3, 4, 5)).containsExactly(5);
    }

    @Test
    void ofTwoHalvesOnlyTheOneWithTheMetadataLeaderIsReady() {
        cluster.start(4);
        create(3, 4, 1);
        cut(List.of(1, 2), List.of(3, 4));
        cluster.run(15_000);
        assertThat(unready(1, 2, 3, 4)).containsExactly(3, 4);
    }

    @Test
    void aBrokerWhoseReplicaLagsIsNotReady() {
        cluster = new CalmCluster(Map.of("replica.lag.time.max.ms", "2000"));
        cluster.start(4);
        create(1, 2, 4);
        cluster.broker(4).process().hangDisk();
        assertThat(produce(1, 1)).isEqualTo(ErrorCode.NONE);
        cluster.run(15_000);
        assertThat(unready(1, 2, 3, 4)).containsExactly(4);
        cluster.broker(4).process().resumeDisk();
        cluster.runUntil(() -> unready(4).isEmpty());
    }

    /** Leaves the brokers 100 MiB, which is less than the reserve. */
    private void fillDisks(int... brokers) {
        for (int broker : brokers) {
            cluster.broker(broker).disk().fill(100 << 20);
        }
        cluster.run(4_000);
    }

    @Test
    void aFullFollowerIsNotReadyUnlessAllBrokersAreFull() {
        cluster.start(3);
        create(1, 2, 3);
        fillDisks(3);
        assertThat(unready(1, 2, 3)).containsExactly(3);
        assertThat(problems(3)).singleElement().asString().endsWith("short of space: /data");
        fillDisks(2);
        assertThat(unready(1, 2, 3)).containsExactly(2, 3);

        fillDisks(1);
        assertThat(unready(1, 2, 3)).isEmpty();
        List<SimBroker> all = List.of(cluster.broker(1), cluster.broker(2), cluster.broker(3));
        all.forEach(SimBroker::kill);
        all.forEach(SimBroker::start);
        cluster.runUntil(() -> unready(1, 2, 3).isEmpty());
    }

    @Test
    void aFullFollowerIsReadyOnceItHasSpaceAndHasCaughtUp() {
        cluster = new CalmCluster(Map.of("replica.lag.time.max.ms", "2000"));
        cluster.start(3);
        create(1, 2, 3);
        fillDisks(3);
        for (int i = 0; i < 100; i++) {
            assertThat(produce(1, 100_000)).isEqualTo(ErrorCode.NONE);
        }
        cluster.run(3_000);
        cluster.broker(3).disk().setSpeed(2_000_000, 0);
        cluster.broker(3).disk().makeRoom();
        cluster.runUntil(() -> unready(3).isEmpty());
        assertThat(state(1).inSync()).contains(3);
    }

    @Test
    void aFullBrokerStartsButIsNotReady() {
        cluster.start(3);
        create(1, 2, 3);
        fillDisks(3);
        cluster.broker(3).kill();
        cluster.broker(3).start();
        cluster.runUntil(() -> {
            assertThat(problems(3)).isNotEmpty();
            return cluster.broker(3).isReady();
        });
    }

    @Test
    void aFullBrokerThatStandsInForNoOtherIsReady() {
        cluster.start(3);
        create(3);
        fillDisks(3);
        assertThat(unready(1, 2, 3)).isEmpty();
    }

    @Test
    void mostBrokersStayReadyWhenAPartitionAndTheMetadataLoseTheirMajority() {
        cluster.start(5);
        create(1, 2, 3);
        cluster.broker(1).kill();
        cluster.broker(2).kill();
        cluster.run(20_000);
        assertThat(unready(3, 4, 5)).isEmpty();
    }

    @Test
    void theControllerIsALiveBrokerEvenWithoutAMetadataLeader() {
        cluster.start(4);
        create(1, 2, 3);
        int leader = cluster.leaderOf("__cluster_metadata-0");
        assertThat(metadata(4).controllerId()).isEqualTo(leader);
        cluster.broker(leader).kill();
        cluster.broker(leader % 3 + 1).kill();
        cluster.run(2_000);
        MetadataResponse answer = metadata(4);
        assertThat(answer.brokers()).map(MetadataResponse.Broker::nodeId).containsExactly(1, 2, 3, 4);
        assertThat(cluster.broker(answer.controllerId()).isRunning()).isTrue();
    }
}
