package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.balance.BalanceSettings;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.controller.BalanceChanges.Target;
import io.flotilla.broker.metadata.FeatureSupport;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.RegisterBrokerRequest;
import io.flotilla.wire.message.RegisterBrokerResponse;
import io.flotilla.wire.message.SetBrokerStateRequest;
import io.flotilla.wire.message.SetBrokerStateResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BalanceChangesTest {
    private final Controllers controller = new Controllers(Map.of("controller.quorum.voters", "0@127.0.0.1:9092"));

    @Test
    void onlyANewClusterBalancesWithoutBeingAsked() {
        // Data of an earlier cluster: like a cluster that an earlier release founded, it lacks the mark.
        register(0, "a", "AAAAAAAAAAAAAAAAAAAAAQ");
        assertThat(isAutomatic(controller, Map.of())).isFalse();
        assertThat(isAutomatic(controller, Map.of("auto.replica.rebalance.enable", "true")))
                .isTrue();

        Controllers young = Controllers.withBrokers(1);
        assertThat(young.image().balancesByDefault()).isTrue();
        assertThat(isAutomatic(young, Map.of())).isTrue();
    }

    @Test
    void aLargerClusterMovesMorePartitionsUnlessALimitIsSet() {
        var image = Controllers.withBrokers(9).image();
        var none = new TreeMap<String, String>();
        var set = new TreeMap<>(Map.of("replica.rebalance.concurrent.moves", "20"));

        assertThat(BalanceSettings.of(new ConfigLayers(none, none, none), image).maxMoves())
                .isEqualTo(45);
        assertThat(BalanceSettings.of(new ConfigLayers(none, none, set), image).maxMoves())
                .isEqualTo(20);
        assertThat(BalanceSettings.of(new ConfigLayers(none, set, none), image).maxMoves())
                .isEqualTo(20);
    }

    @Test
    void refusesToDecommissionTheLastBrokerOfARackThatAPartitionNeeds() {
        start("a", "b", "c", "a");

        assertThat(decommission(1).errorMessage()).contains("'t' spans 3 racks, and only 2 would be left");
        assertThat(decommission(3).errorMessage()).isNull();
    }

    @Test
    void dropsAMoveWhosePremisesHaveChanged() {
        start("a", "a", "a", "a", "a");
        long basis = topic().assignments().get(0).offset();
        decommission(4);
        assertThat(move(basis, List.of(0, 1, 4))).isZero();

        assertThat(move(basis, List.of(0, 1, 3))).isOne();
        assertThat(move(basis, List.of(0, 3, 2))).isZero();
    }

    @Test
    void aReassignmentPinsUnlessItOnlyChangesTheReplicationFactor() {
        start("a", "a", "a", "a", "a");
        reassign(List.of(0, 1, 2, 3, 4));
        assertThat(controller.image().balance().isPinned(topic().id(), 0)).isFalse();

        reassign(List.of(4, 3, 2, 1, 0));

        assertThat(move(topic().assignments().get(0).offset(), List.of(0, 1, 2, 3, 4)))
                .isZero();
    }

    @Test
    void refusesMoreReplicasThanADecommissionLeavesBrokers() {
        start("a", "a", "a", "a", "a");
        decommission(0);

        assertThat(reassign(List.of(0, 1, 2, 3, 4))).contains("5 replicas", "only the brokers [1, 2, 3, 4]");
        assertThat(reassign(List.of(0, 1, 2, 3))).isNull();
    }

    @Test
    void refusesToCancelAReassignmentThatADecommissionNeeds() {
        start("a", "a", "a");
        reassign(List.of(0, 1));
        assertThat(decommission(2).errorMessage()).isNull();

        assertThat(reassign(null)).contains("3 replicas", "only the brokers [0, 1]");
    }

    @Test
    void aDecommissionedBrokerReturnsOnlyWithEmptyDisks() {
        start("a", "a", "a", "a");
        decommission(3);
        controller.run(machine -> machine.balance().retireOne(Set.of(), broker -> true));
        assertThat(controller.image().brokers()).as("while it votes").containsKey(3);
        controller.run(machine -> machine.balance().retireOne(Set.of(), broker -> false));

        assertThat(register(3, "a", controller.image().clusterId()).errorMessage())
                .contains("has been decommissioned");
        assertThat(register(3, "a", null).errorMessage()).isNull();
        assertThat(controller.image().balance().stateOf(3)).isEqualTo(BrokerState.ACTIVE);
    }

    /** Registers a broker for each rack, and creates a partition on the first three. */
    private void start(String... racks) {
        for (int id = 0; id < racks.length; id++) {
            register(id, racks[id], null);
            if (id == 2) {
                CreateTopicsRequest.Topic topic = CreateTopicsRequest.Topic.builder()
                        .name("t")
                        .numPartitions(1)
                        .replicationFactor((short) 3)
                        .build();
                controller.run(machine -> machine.createTopics(
                        CreateTopicsRequest.builder().topics(List.of(topic)).build()));
            }
        }
    }

    private RegisterBrokerResponse register(int id, String rack, @Nullable String clusterId) {
        controller.live.connected(id, 100);
        RegisterBrokerRequest request = Controllers.heldAtFloor()
                .brokerId(id)
                .incarnation(100)
                .clusterId(clusterId)
                .host("host-" + id)
                .port(9092)
                .rack(rack)
                .features(FeatureSupport.ofThisRelease(false).toList(RegisterBrokerRequest.Feature::new))
                .build();
        return controller.run(machine -> machine.registerBroker(request));
    }

    private SetBrokerStateResponse decommission(int broker) {
        SetBrokerStateRequest request =
                new SetBrokerStateRequest(broker, BrokerState.DECOMMISSIONING.code(), (byte) -1, false);
        return controller.run(machine -> machine.balance().setBrokerState(request));
    }

    private int move(long basis, List<Integer> replicas) {
        Target target = new Target(new PartitionId(topic().id(), 0), basis, replicas, false);
        return controller.run(machine -> machine.balance().start(List.of(target)));
    }

    /** Returns the error message, if any; null replicas cancel. */
    private @Nullable String reassign(@Nullable List<Integer> replicas) {
        return controller
                .run(machine -> machine.alterReassignments(AlterPartitionReassignmentsRequest.builder()
                        .topics(List.of(new AlterPartitionReassignmentsRequest.Topic(
                                "t", List.of(new AlterPartitionReassignmentsRequest.Partition(0, replicas)))))
                        .build()))
                .responses()
                .get(0)
                .partitions()
                .get(0)
                .errorMessage();
    }

    private TopicInfo topic() {
        return Objects.requireNonNull(controller.image().topic("t"));
    }

    private static boolean isAutomatic(Controllers cluster, Map<String, String> dynamic) {
        ConfigLayers layers = new ConfigLayers(new TreeMap<>(), new TreeMap<>(dynamic), new TreeMap<>());
        return BalanceSettings.of(layers, cluster.image()).automatic();
    }
}
