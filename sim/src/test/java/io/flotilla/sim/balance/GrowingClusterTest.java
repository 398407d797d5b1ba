package io.flotilla.sim.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster that began with one broker gets more brokers, and its first users. */
class GrowingClusterTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final String ONE_VOTER = "1@10.0.0.1:9092";

    private final Map<String, String> properties = new HashMap<>(Map.of(
            "controller.quorum.voters", ONE_VOTER,
            "auto.replica.rebalance.enable", "false",
            "offsets.topic.num.partitions", "3"));
    private final CalmCluster cluster = new CalmCluster(properties);

    @Test
    void internalTopicsGoFromOneReplicaToThree() {
        cluster.start(1);
        createOffsetsTopic();
        cluster.runUntil(cluster.add(ONE_VOTER)::isReady);
        assertThat(offsets()).allMatch(partition -> partition.replicas().equals(List.of(1)));

        cluster.runUntil(cluster.add(ONE_VOTER)::isReady);
        assertThat(offsets()).allMatch(partition -> partition.target().size() == 3);
        assertThat(offsets()).extracting(partition -> partition.target().get(0)).containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void twoBrokersMayJoinAtOnce() {
        cluster.start(1);
        createOffsetsTopic();
        List<SimBroker> added = List.of(cluster.add(ONE_VOTER), cluster.add(ONE_VOTER));
        cluster.runUntil(() -> added.stream().allMatch(SimBroker::isReady));

        assertThat(offsets()).allMatch(partition -> partition.target().size() == 3);
    }

    @Test
    void twoBrokersCreateInternalTopicsWithOneReplica() {
        cluster.start(2);
        createOffsetsTopic();

        assertThat(offsets()).allMatch(partition -> partition.replicas().size() == 1);
    }

    @Test
    void internalTopicsGetTwoReplicasWhereOtherTopicsDo() {
        properties.put("default.replication.factor", "2");
        cluster.start(2);
        createOffsetsTopic();

        assertThat(offsets()).allMatch(partition -> partition.replicas().size() == 2);
    }

    @Test
    void aDeadBrokerDoesNotCountAsTheThird() {
        cluster.start(2);
        createOffsetsTopic();
        cluster.broker(2).kill();
        cluster.run(5_000);
        cluster.runUntil(cluster.add(ONE_VOTER)::isReady);

        assertThat(offsets())
                .filteredOn(partition -> partition.target().equals(List.of(1)))
                .isNotEmpty();
    }

    @Test
    void aRollingRestartAddsTheFirstUsers() {
        cluster.start(2);
        properties.put("sasl.scram.initial.users", "admin=a-long-password");
        restart(2);
        assertThat(cluster.image(2).scramUsers().isInitialized()).isFalse();

        restart(1);
        assertThat(cluster.image(1).scramUsers().isInitialized()).isTrue();
    }

    @Test
    void aNewClusterHasItsFirstUsersWhenABrokerIsReady() {
        properties.put("sasl.scram.initial.users", "admin=a-long-password");
        cluster.start(2);

        assertThat(List.of(1, 2)).allMatch(id -> cluster.image(id).scramUsers().isInitialized());
    }

    private void restart(int id) {
        cluster.broker(id).kill();
        cluster.restart(id, ONE_VOTER);
        cluster.runUntil(cluster.broker(id)::isReady);
    }

    private void createOffsetsTopic() {
        var find = FindCoordinatorRequest.builder().key("group").build();
        cluster.await(cluster.call(1, find, 0, FindCoordinatorResponse.class, FindCoordinatorResponse::errorCode));
        cluster.runUntil(() -> cluster.image(1).topic(TopicNames.CONSUMER_OFFSETS) != null);
    }

    private List<Assignment> offsets() {
        return cluster.image(1).topic(TopicNames.CONSUMER_OFFSETS).assignments();
    }
}
