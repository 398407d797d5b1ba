package io.flotilla.sim.balance;

import static io.flotilla.wire.message.BrokerState.ACTIVE;
import static io.flotilla.wire.message.BrokerState.DECOMMISSIONING;
import static io.flotilla.wire.message.BrokerState.MAINTENANCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.replica.Replica;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.StopReason;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.AlterConfigsResponse;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsResponse;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.DescribeBalanceRequest;
import io.flotilla.wire.message.DescribeBalanceResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.RebalanceRequest;
import io.flotilla.wire.message.RebalanceResponse;
import io.flotilla.wire.message.SetBrokerStateRequest;
import io.flotilla.wire.message.SetBrokerStateResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The balancer in whole brokers. */
class BalancerTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private CalmCluster cluster = new CalmCluster();
    /** The broker that the test asks. */
    private int contact = 3;

    @Test
    void newBrokersGetTheirShareAndPinnedPartitionsStay() {
        cluster.start(3);
        create("orders", 9);
        createOn("pinned", List.of(1, 2, 3));
        cluster.add(CalmCluster.VOTERS);
        cluster.add(CalmCluster.VOTERS);

        cluster.runUntil(() -> image().balance().copying());
        cluster.runUntil(() -> !image().balance().copying()
                && IntStream.rangeClosed(1, 5).allMatch(id -> replicas(id) == 6 && leaders(id) == 2));

        assertThat(image().topic("pinned").replicas()).containsExactly(List.of(1, 2, 3));
        assertThat(rebalance(true, false).moves()).isEmpty();
    }

    @Test
    void withoutAutomaticBalancingReplicasMoveOnlyOnRequest() {
        cluster = new CalmCluster(Map.of("auto.replica.rebalance.enable", "false"));
        cluster.start(3);
        for (int i = 0; i < 4; i++) {
            createOn("pinned" + i, List.of(1, 2, 3));
        }
        create("orders", 1);
        cluster.add(CalmCluster.VOTERS);
        cluster.run(20_000);
        assertThat(rebalance(true, false).replicaMoves()).isEqualTo(1);
        assertThat(rebalance(true, true).replicaMoves()).isEqualTo(3);
        cluster.run(3_000);
        assertThat(replicas(4)).isZero();

        rebalance(false, true);
        assertThat(describe().rebalancing()).isTrue();
        cluster.runUntil(() -> !image().balance().requested());

        assertThat(replicas(4)).isEqualTo(3);
    }

    @Test
    void leadersReturnToARestartedBroker() {
        cluster.start(3);
        create("orders", 9);
        cluster.broker(1).kill();
        cluster.runUntil(() -> leaders(2) + leaders(3) == 9);

        cluster.broker(1).start();

        cluster.runUntil(() -> leaders(1) == 3);
    }

    @Test
    void deletingTopicsMovesOtherLeadersOnlyOnceTheImbalanceHasLasted() {
        cluster.start(3);
        IntStream.range(0, 9).forEach(i -> create("topic" + i, 1));
        cluster.run(15_000);
        DeleteTopicsRequest delete = DeleteTopicsRequest.builder()
                .topicNames(image().topics().stream()
                        .filter(topic -> topic.replicas().get(0).get(0) == 1)
                        .map(TopicInfo::name)
                        .toList())
                .timeoutMs(5_000)
                .build();
        cluster.await(cluster.call(contact, delete, 5, DeleteTopicsResponse.class, response -> response));

        runMinutes(4);
        assertThat(List.of(leaders(1), leaders(2), leaders(3))).containsExactly(0L, 3L, 3L);

        runMinutes(1);
        cluster.runUntil(() -> leaders(1) == 2);
    }

    @Test
    void leadersEvenOutRightAfterADecommission() {
        cluster.start(4);
        create("orders", 24);
        cluster.run(15_000);

        set(4, DECOMMISSIONING);

        cluster.runUntil(() -> replicas(4) == 0);
        cluster.runUntil(() -> IntStream.rangeClosed(1, 3).allMatch(id -> leaders(id) == 8));
    }

    @Test
    void aCordonedBrokerKeepsItsReplicasAndGetsNoMore() {
        cluster.start(4);
        // The balancer's last survey of the disks predates the cordon.
        cluster.run(20_000);
        createOn("pinned", List.of(1, 2, 3));
        cordon(1, "*");
        create("orders", 8);
        short refused = ErrorCode.INVALID_REPLICA_ASSIGNMENT.code();
        assertThat(tryToCreate(topicOn("assigned", List.of(1, 2, 3)))).isEqualTo(refused);
        assertThat(tryToMove("orders", List.of(1, 2, 3))).isEqualTo(refused);
        assertThat(tryToMove("pinned", List.of(1, 2, 4))).isZero();
        cluster.run(25_000);
        assertThat(replicas(1)).isOne();

        cordon(2, "*");
        assertThat(tryToCreate(topic("refused", 1))).isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR.code());
        create("__consumer_offsets", 1);

        cordon(1, "");
        cordon(2, "");
        cluster.runUntil(() -> replicas(1) >= 7);
    }

    private short tryToMove(String topic, List<Integer> replicas) {
        var partition = new AlterPartitionReassignmentsRequest.Partition(0, replicas);
        var request = AlterPartitionReassignmentsRequest.builder()
                .topics(List.of(new AlterPartitionReassignmentsRequest.Topic(topic, List.of(partition))))
                .build();
        return cluster.ask(
                        request,
                        AlterPartitionReassignmentsResponse.class,
                        response ->
                                response.responses().get(0).partitions().get(0).errorCode())
                .code();
    }

    private void cordon(int broker, String directories) {
        var setting = new AlterConfigsRequest.Config("cordoned.log.dirs", directories);
        var resource =
                new AlterConfigsRequest.Resource(ConfigResource.BROKER, Integer.toString(broker), List.of(setting));
        cluster.ask(
                new AlterConfigsRequest(List.of(resource), false), AlterConfigsResponse.class, response -> (short) 0);
        cluster.runUntil(() -> image().featureSupport(broker).isCordoned() == !directories.isEmpty());
    }

    private void runMinutes(int minutes) {
        IntStream.range(0, 3 * minutes).forEach(i -> cluster.run(20_000));
    }

    @Test
    void aBrokerThatIsGoneLosesItsReplicasAndItsVote() {
        cluster = new CalmCluster(Map.of("replica.rebuild.delay.ms", "15000"));
        cluster.start(4);
        createOn("pinned", List.of(1, 2, 3));
        cluster.broker(1).kill();
        cluster.run(14_000);
        assertThat(image().topic("pinned").replicas()).containsExactly(List.of(1, 2, 3));

        cluster.runUntil(() -> image().topic("pinned").replicas().equals(List.of(List.of(4, 2, 3)))
                && image().metadataVoters().equals(List.of(2, 3, 4)));
    }

    @Test
    void aRackGetsItsVoteBackAfterAnOutage() {
        cluster = new CalmCluster(Map.of("replica.rebuild.delay.ms", "2000", "broker.rack", "zone"));
        contact = 2;
        cluster.start(4);
        cluster.broker(3).kill();
        cluster.runUntil(() -> image().metadataVoters().equals(List.of(1, 2, 4)));

        cluster.broker(3).start();
        cluster.runUntil(() -> image().metadataVoters().equals(List.of(1, 2, 3)));
        cluster.run(2_000);
        cluster.broker(1).kill();
        cluster.broker(4).kill();

        cluster.run(5_000);
        cluster.createTopic("later", 2);
    }

    @Test
    void aBrokerInMaintenanceKeepsItsReplicasAndLeadsNothing() {
        cluster = new CalmCluster(Map.of("replica.rebuild.delay.ms", "1000"));
        cluster.start(4);
        create("orders", 8);
        int broker = cluster.leaderOf("__cluster_metadata-0");
        contact = 4;

        set(broker, MAINTENANCE);
        cluster.runUntil(
                () -> cluster.broker(broker).broker().replicas().all().stream().noneMatch(Replica::isLeading));
        create("later", 8);
        assertThat(image().topic("later").replicas()).noneMatch(replicas -> replicas.get(0) == broker);
        List<List<Integer>> before = image().topic("orders").replicas();
        cluster.broker(broker).kill();
        cluster.run(8_000);
        assertThat(image().topic("orders").replicas()).isEqualTo(before);

        cluster.broker(broker).start();
        set(broker, ACTIVE);
        cluster.runUntil(() -> leaders(broker) == 2);
        runMinutes(5);
        cluster.runUntil(() -> leaders(broker) == 4);
    }

    @Test
    void refusesADecommissionThatLeavesTooFewBrokers() {
        cluster.start(3);
        assertThat(set(1, DECOMMISSIONING).errorMessage()).contains("needs 3 voters", "[2, 3]");
        create("orders", 1);

        assertThat(set(1, DECOMMISSIONING).errorMessage()).contains("'orders' has 3 replicas");
        assertThat(set(9, DECOMMISSIONING).errorMessage()).contains("not registered");
        assertThat(image().balance().states()).isEmpty();
    }

    @Test
    void aBlockedDecommissionSaysWhyAndCanBeCancelled() {
        cluster.start(4);
        createOn("pinned", List.of(1, 2, 3));
        cluster.broker(4).kill();
        set(1, DECOMMISSIONING);
        cluster.run(5_000);
        assertThat(describe().brokers().get(0).blocker()).contains("no active broker", "pinned-0");

        set(1, ACTIVE);
        cluster.broker(4).start();
        cluster.run(15_000);

        assertThat(image().topic("pinned").replicas()).containsExactly(List.of(1, 2, 3));
        assertThat(image().metadataVoters()).containsExactly(1, 2, 3);
    }

    @Test
    void aDecommissionThatDoesNotFitWaitsUntilTheCeilingIsRaised() {
        // With two directories, the balancer must also name one to the new broker.
        cluster = new CalmCluster(Map.of("log.dirs", "/data,/data2", "log.redo.journal.bytes", "0"));
        cluster.start(4);
        createOn("pinned", List.of(1, 2, 3));
        // The reserve of 128 MiB counts as used.
        cluster.broker(4).disk().resize(150 << 20);
        set(1, DECOMMISSIONING);
        cluster.broker(1).expectStop(StopReason.DECOMMISSIONED);
        cluster.run(5_000);
        assertThat(describe().brokers().get(0).blocker()).contains("more must be free", "85%", "/data of broker 4");
        assertThat(replicas(4)).isZero();

        var ceiling =
                new IncrementalAlterConfigsRequest.Config("replica.rebalance.disk.ceiling.percent", (byte) 0, "99");
        var request = new IncrementalAlterConfigsRequest(
                List.of(new IncrementalAlterConfigsRequest.Resource(ConfigResource.BROKER, "", List.of(ceiling))),
                false);
        assertThat(cluster.ask(
                        request,
                        IncrementalAlterConfigsResponse.class,
                        answer -> answer.responses().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);

        cluster.runUntil(() -> image().topic("pinned").replicas().equals(List.of(List.of(4, 2, 3))));
    }

    @Test
    void theClusterOutlivesAllItsFirstVoters() {
        cluster.start(6);
        create("orders", 6);
        contact = 6;
        for (int id = 1; id <= 3; id++) {
            assertThat(set(id, DECOMMISSIONING).errorMessage()).isNull();
            cluster.broker(id).expectStop(StopReason.DECOMMISSIONED);
        }
        cluster.runUntil(() ->
                IntStream.rangeClosed(1, 3).noneMatch(id -> cluster.broker(id).isRunning()));
        assertThat(image().brokers()).containsOnlyKeys(4, 5, 6);
        assertThat(image().metadataVoters()).containsExactly(4, 5, 6);

        // Their properties still name only the first voters.
        IntStream.rangeClosed(4, 6).forEach(id -> cluster.broker(id).losePower());
        IntStream.rangeClosed(4, 6).forEach(id -> cluster.broker(id).start());
        cluster.runUntil(() ->
                IntStream.rangeClosed(4, 6).allMatch(id -> cluster.broker(id).isReady()));

        boolean leads = cluster.broker(4).broker().replicas().metadata().isLeading();
        SimBroker added = cluster.add(leads ? "5@10.0.0.5:9092" : "4@10.0.0.4:9092");
        cluster.runUntil(added::isReady);
    }

    private MetadataImage image() {
        return cluster.image(contact);
    }

    private long replicas(int broker) {
        return image().topics().stream()
                .flatMap(topic -> topic.assignments().stream())
                .map(Assignment::replicas)
                .filter(replicas -> replicas.contains(broker))
                .count();
    }

    private long leaders(int broker) {
        return cluster.broker(broker).broker().replicas().all().stream()
                .filter(replica -> replica.isLeading() && !replica.name().startsWith("__"))
                .count();
    }

    private void create(String topic, int partitions) {
        create(topic(topic, partitions));
    }

    private static CreateTopicsRequest.Topic topic(String name, int partitions) {
        return CreateTopicsRequest.Topic.builder()
                .name(name)
                .numPartitions(partitions)
                .replicationFactor((short) 3)
                .build();
    }

    private void createOn(String topic, List<Integer> replicas) {
        create(topicOn(topic, replicas));
    }

    private static CreateTopicsRequest.Topic topicOn(String topic, List<Integer> replicas) {
        return CreateTopicsRequest.Topic.builder()
                .name(topic)
                .numPartitions(-1)
                .replicationFactor((short) -1)
                .assignments(List.of(new CreateTopicsRequest.Assignment(0, replicas)))
                .build();
    }

    private void create(CreateTopicsRequest.Topic topic) {
        assertThat(tryToCreate(topic)).isZero();
        cluster.runUntil(() -> image().topic(topic.name()) != null);
    }

    private short tryToCreate(CreateTopicsRequest.Topic topic) {
        CreateTopicsRequest request = CreateTopicsRequest.builder()
                .topics(List.of(topic))
                .timeoutMs(5_000)
                .build();
        CreateTopicsResponse response =
                cluster.await(cluster.call(contact, request, 7, CreateTopicsResponse.class, r -> r));
        return response.topics().get(0).errorCode();
    }

    private SetBrokerStateResponse set(int broker, BrokerState state) {
        SetBrokerStateRequest request = new SetBrokerStateRequest(broker, state.code(), (byte) -1, false);
        return cluster.await(cluster.call(contact, request, 0, SetBrokerStateResponse.class, response -> response));
    }

    private DescribeBalanceResponse describe() {
        return cluster.await(cluster.call(
                contact, new DescribeBalanceRequest(10), 0, DescribeBalanceResponse.class, response -> response));
    }

    private RebalanceResponse rebalance(boolean dryRun, boolean unpin) {
        return cluster.await(cluster.call(
                contact, new RebalanceRequest(dryRun, unpin, 10), 0, RebalanceResponse.class, response -> response));
    }
}
