package io.flotilla.sim.balance;

import static io.flotilla.wire.message.BrokerState.ACTIVE;
import static io.flotilla.wire.message.BrokerState.MAINTENANCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.txn.TransactionCluster;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreatePartitionsResponse;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DescribeBalanceRequest;
import io.flotilla.wire.message.DescribeBalanceResponse;
import io.flotilla.wire.message.ElectLeadersRequest;
import io.flotilla.wire.message.ElectLeadersResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.RebalanceRequest;
import io.flotilla.wire.message.RebalanceResponse;
import io.flotilla.wire.message.SetBrokerStateRequest;
import io.flotilla.wire.message.SetBrokerStateResponse;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code leaders.preference} in whole brokers. Brokers 1 and 4 are in rack1, 2 and 5 in rack2, 3 and 6 in rack3. */
@Tag("full")
class LeaderRacksTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final int CONTACT = 3;

    private CalmCluster cluster = new CalmCluster(Map.of("broker.rack", "rack"));

    @Test
    void newPartitionsGetTheirFirstLeadersInTheRackAndKeepThem() {
        cluster.start(6);
        create(4, "racks:rack2");
        CreatePartitionsRequest more = CreatePartitionsRequest.builder()
                .topics(List.of(CreatePartitionsRequest.Topic.builder()
                        .name("orders")
                        .count(8)
                        .assignments(null)
                        .build()))
                .timeoutMs(5_000)
                .build();
        assertThat(cluster.ask(
                        more,
                        CreatePartitionsResponse.class,
                        r -> r.results().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
        cluster.runUntil(
                () -> image().topic("orders").partitions() == 8 && !leaders().contains(0));

        assertThat(leaders()).containsExactlyInAnyOrder(2, 2, 2, 2, 5, 5, 5, 5);
        assertThat(terms()).containsOnly(1);
        assertAtRest();
    }

    @Test
    void leadersFallBackInOrderAndReturn() {
        cluster.start(3);
        create(6, null);
        assertThat(prefer("ordered_racks:rack1,rack2").errorCode()).isZero();
        awaitLeader(1);
        assertAtRest();

        cluster.broker(1).kill();
        awaitLeader(2);
        assertThat(causes()).singleElement().asString().contains("rack rack1 are down");
        assertAtRest();
        cluster.broker(1).start();
        awaitLeader(1);
        assertThat(causes()).isEmpty();

        set(1, MAINTENANCE);
        awaitLeader(2);
        assertAtRest();
        set(1, ACTIVE);
        awaitLeader(1);

        ElectLeadersRequest all =
                ElectLeadersRequest.builder().topicPartitions(null).build();
        assertThat(cluster.await(cluster.call(CONTACT, all, 2, ElectLeadersResponse.class, r -> r))
                        .replicaElectionResults())
                .isEmpty();
    }

    @Test
    void aStoppingBrokerHandsOverToTheNextRackAtOnce() {
        cluster.start(3);
        create(6, "ordered_racks:rack1,rack3");
        awaitLeader(1);
        cluster.run(1_000);

        cluster.broker(1).stop();
        awaitLeader(3);
        assertThat(terms()).containsOnly(2);
    }

    @Test
    void theClustersDefaultSpreadsLeadersOverItsRacksWithoutReplicaBalancing() {
        cluster = new CalmCluster(Map.of("broker.rack", "rack", "auto.replica.rebalance.enable", "false"));
        cluster.start(3);
        create(6, null);
        alter(ConfigRequests.allBrokers(Map.of("default.leaders.preference", "racks:rack1")));
        awaitLeader(1);

        alter(ConfigRequests.allBrokers(Map.of("default.leaders.preference", "racks: rack1, rack3")));
        cluster.runUntil(() -> leaders().stream().sorted().toList().equals(List.of(1, 1, 1, 3, 3, 3)));
        assertAtRest();
    }

    @Test
    void withoutAutomaticLeaderBalancingAnElectionFollowsThePreference() {
        cluster = new CalmCluster(Map.of("broker.rack", "rack", "auto.leader.rebalance.enable", "false"));
        cluster.start(3);
        create(3, null);
        prefer("racks:rack2");
        cluster.run(12_000);
        assertThat(leaders()).containsExactlyInAnyOrder(1, 2, 3);
        assertThat(causes()).singleElement().asString().contains("leader balancing is off");

        cluster.ask(
                ElectLeadersRequest.builder().topicPartitions(null).build(),
                ElectLeadersResponse.class,
                ElectLeadersResponse::errorCode);
        awaitLeader(2);
    }

    @Test
    void saysWhatIsWrongWithAPreference() {
        cluster.start(3);
        create(CreateTopicsRequest.Topic.builder()
                .name("orders")
                .numPartitions(-1)
                .replicationFactor((short) -1)
                .assignments(List.of(new CreateTopicsRequest.Assignment(0, List.of(1, 2)))));
        assertThat(prefer("rack1").errorMessage()).contains("leaders.preference", "racks:A,B");
        assertThat(prefer("racks:rack1,,rack2").errorMessage()).contains("empty or repeated");

        prefer("racks:rack1,east");
        assertThat(causes()).containsExactly("no broker is in rack east");
        prefer("racks:rack3");
        assertThat(causes()).containsExactly("no replica is in rack rack3");
        prefer("racks:rack2");
        assertAtRest();
        assertThat(causes()).containsExactly("a pin puts the preferred leader outside rack rack2");

        cluster.ask(new RebalanceRequest(false, true, 0), RebalanceResponse.class, RebalanceResponse::errorCode);
        awaitLeader(2);
    }

    /** No leader and no assignment changes during several checks of the balancer. */
    private void assertAtRest() {
        List<Integer> terms = terms();
        List<Assignment> assignments = image().topic("orders").assignments();
        cluster.run(25_000);
        assertThat(terms()).isEqualTo(terms);
        assertThat(image().topic("orders").assignments()).isEqualTo(assignments);
    }

    private MetadataImage image() {
        return cluster.image(CONTACT);
    }

    private List<Integer> leaders() {
        return IntStream.range(0, image().topic("orders").partitions())
                .mapToObj(partition -> cluster.leaderOf("orders-" + partition))
                .toList();
    }

    private List<Integer> terms() {
        List<Integer> leaders = leaders();
        return IntStream.range(0, leaders.size())
                .mapToObj(partition -> TransactionCluster.replica(
                                cluster.broker(leaders.get(partition)), "orders-" + partition)
                        .log()
                        .lastTerm())
                .toList();
    }

    private void awaitLeader(int broker) {
        cluster.runUntil(() -> leaders().equals(Collections.nCopies(leaders().size(), broker)));
        cluster.run(500);
    }

    private List<String> causes() {
        return cluster
                .await(cluster.call(CONTACT, new DescribeBalanceRequest(0), 0, DescribeBalanceResponse.class, r -> r))
                .unmetPreferences()
                .stream()
                .map(DescribeBalanceResponse.Unmet::cause)
                .toList();
    }

    private IncrementalAlterConfigsResponse.Resource prefer(String preference) {
        return alter(ConfigRequests.topic("orders", Map.of("leaders.preference", preference)));
    }

    private IncrementalAlterConfigsResponse.Resource alter(IncrementalAlterConfigsRequest request) {
        return cluster.await(cluster.call(
                CONTACT,
                request,
                1,
                IncrementalAlterConfigsResponse.class,
                r -> r.responses().get(0)));
    }

    private void create(int partitions, String preference) {
        create(CreateTopicsRequest.Topic.builder()
                .name("orders")
                .numPartitions(partitions)
                .replicationFactor((short) 3)
                .configs(
                        preference == null
                                ? List.of()
                                : List.of(new CreateTopicsRequest.Config("leaders.preference", preference))));
    }

    private void create(CreateTopicsRequest.Topic.Builder topic) {
        cluster.runUntil(() -> image().features().areHighest());
        CreateTopicsRequest request = CreateTopicsRequest.builder()
                .topics(List.of(topic.build()))
                .timeoutMs(5_000)
                .build();
        assertThat(cluster.ask(
                        request,
                        CreateTopicsResponse.class,
                        r -> r.topics().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
        cluster.runUntil(() -> image().topic("orders") != null && !leaders().contains(0));
    }

    private void set(int broker, BrokerState state) {
        SetBrokerStateRequest request = new SetBrokerStateRequest(broker, state.code(), (byte) -1, false);
        assertThat(cluster.ask(request, SetBrokerStateResponse.class, SetBrokerStateResponse::errorCode))
                .isEqualTo(ErrorCode.NONE);
    }
}
