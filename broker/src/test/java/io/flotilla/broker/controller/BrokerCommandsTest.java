package io.flotilla.broker.controller;

import static io.flotilla.broker.controller.Controllers.registration;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.ClusterProducerIdsRecord;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.ProducerIdBlockResponse;
import io.flotilla.wire.message.RegisterBrokerRequest;
import io.flotilla.wire.message.RegisterBrokerResponse;
import io.flotilla.wire.message.UnregisterBrokerRequest;
import io.flotilla.wire.message.UnregisterBrokerResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class BrokerCommandsTest {
    private final Controllers controller = new Controllers(Map.of());

    @Test
    void theFirstBrokerGivesTheClusterItsId() {
        String clusterId = register(registration(1, 7)).clusterId();
        assertThat(Uuid.fromString(clusterId).toString()).isEqualTo(clusterId).hasSize(22);
        assertThat(controller.image().clusterId()).isEqualTo(clusterId);
        assertThat(register(registration(2, 8)).clusterId()).isEqualTo(clusterId);
        assertThat(controller.image().brokers())
                .containsExactly(
                        Map.entry(1, new BrokerInfo(1, "host-1", 9092, null)),
                        Map.entry(2, new BrokerInfo(2, "host-2", 9092, null)));
    }

    @Test
    void aConfiguredClusterIdNamesANewClusterAndKeepsABrokerOutOfAnother() {
        assertThat(register(configured(1, "4L6g3nShT-eMCtK--X86sw")).clusterId())
                .isEqualTo("4L6g3nShT-eMCtK--X86sw");
        assertThat(error(configured(2, "4L6g3nShT-eMCtK--X86sw"))).isEqualTo(ErrorCode.NONE);
        assertThat(error(registration(3, 7))).isEqualTo(ErrorCode.NONE);
        assertThat(error(configured(4, "another"))).isEqualTo(ErrorCode.INCONSISTENT_CLUSTER_ID);
        assertThat(controller.image().brokers()).containsOnlyKeys(1, 2, 3);
    }

    private static RegisterBrokerRequest configured(int id, String clusterId) {
        return Controllers.heldAtFloor()
                .brokerId(id)
                .host("host")
                .port(9092)
                .configuredClusterId(clusterId)
                .build();
    }

    @Test
    void registeringAgainChangesNothing() {
        register(registration(1, 7));
        int before = controller.log.size();
        assertThat(error(registration(1, 7))).isEqualTo(ErrorCode.NONE);
        assertThat(controller.log).hasSize(before);
    }

    @Test
    void aBrokerMayComeBackElsewhere() {
        register(registration(1, 7));
        RegisterBrokerRequest moved = Controllers.heldAtFloor()
                .brokerId(1)
                .incarnation(8)
                .clusterId(controller.image().clusterId())
                .host("new-host")
                .port(1234)
                .rack("r1")
                .build();
        assertThat(error(moved)).isEqualTo(ErrorCode.NONE);
        assertThat(controller.image().brokers().get(1)).isEqualTo(new BrokerInfo(1, "new-host", 1234, "r1"));
    }

    @Test
    void aNodeIdThatIsAliveIsNotGivenAway() {
        register(registration(1, 7));
        controller.live.connected(1, 7);
        assertThat(error(registration(1, 8))).isEqualTo(ErrorCode.DUPLICATE_BROKER_REGISTRATION);
        controller.live.disconnected(1);
        assertThat(error(registration(1, 8))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aRestartedBrokerIsNotItsOwnDuplicate() {
        register(registration(1, 7));
        controller.live.connected(1, 8);
        assertThat(error(registration(1, 8))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void dataOfAnotherClusterStaysOut() {
        RegisterBrokerRequest foreign = withCluster("J8qXRwI-Qyi2G0guFTiuYw");
        assertThat(error(foreign)).isEqualTo(ErrorCode.INCONSISTENT_CLUSTER_ID);
        String ours = register(registration(1, 7)).clusterId();
        assertThat(error(foreign)).isEqualTo(ErrorCode.INCONSISTENT_CLUSTER_ID);
        assertThat(error(withCluster(ours))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void nonsenseIsRefused() {
        assertThat(error(registration(-1, 7))).isEqualTo(ErrorCode.INVALID_REGISTRATION);
        assertThat(controller.image().brokers()).isEmpty();
        assertThat(controller.image().clusterId()).isNull();
    }

    @Test
    void aBrokerThatIsGoneForGoodIsForgotten() {
        controller.run(machine -> machine.registerBroker(registration(0, 100)));
        register(registration(5, 7));
        controller.live.connected(5, 7);
        assertThat(unregister(5)).isEqualTo("Broker 5 is alive, and would come back; stop it first");
        controller.live.disconnected(5);
        assertThat(unregister(5)).isEmpty();
        assertThat(controller.image().brokers()).containsOnlyKeys(0);
        assertThat(controller.image().diskLostAt(5)).isEqualTo(-1);
        assertThat(unregister(5)).isEqualTo("Broker 5 is not registered; these are: [0]");
        assertThat(error(registration(5, 8))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aBrokerWithReplicasOrAVoteIsNotForgotten() {
        register(registration(1, 7));
        assertThat(unregister(1)).contains("votes on the cluster metadata");
        register(registration(5, 7));
        controller.run(machine -> machine.createTopics(CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name("t")
                        .numPartitions(-1)
                        .replicationFactor((short) -1)
                        .assignments(List.of(new CreateTopicsRequest.Assignment(0, List.of(1, 5))))
                        .build()))
                .build()));
        assertThat(unregister(5))
                .isEqualTo("Broker 5 has a replica of t-0, and maybe others; move them to other brokers first");
        assertThat(controller.image().brokers()).containsKey(5);
    }

    /** Its group may still count on it, though the reassignment that brought it there was cancelled. */
    @Test
    void aBrokerThatHasYetToLeaveAPartitionIsNotForgotten() {
        register(registration(1, 7));
        controller.run(machine -> machine.createTopics(CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name("t")
                        .numPartitions(1)
                        .replicationFactor((short) 1)
                        .build()))
                .build()));
        register(registration(5, 7));
        reassign(List.of(5));
        reassign(null);
        assertThat(controller.image().topic("t").replicas()).containsExactly(List.of(1));
        assertThat(unregister(5)).contains("Broker 5 has a replica of t-0");
    }

    private void reassign(List<Integer> target) {
        controller.run(machine -> machine.alterReassignments(AlterPartitionReassignmentsRequest.builder()
                .topics(List.of(new AlterPartitionReassignmentsRequest.Topic(
                        "t", List.of(new AlterPartitionReassignmentsRequest.Partition(0, target)))))
                .build()));
    }

    /** By that, replicas are made anew elsewhere, and know that they may have forgotten something. */
    @Test
    void aRunningBrokerTellsThatItHasLostADirectory() {
        UUID one = new UUID(0, 1);
        UUID two = new UUID(0, 2);
        register(withDirectories(one, two));
        long lostBefore = controller.image().diskLostAt(5);
        register(withDirectories(one));
        assertThat(controller.image().directories(5)).containsExactly(one);
        assertThat(controller.image().diskLostAt(5)).isGreaterThan(lostBefore);
    }

    private static RegisterBrokerRequest withDirectories(UUID... directories) {
        return Controllers.heldAtFloor()
                .brokerId(5)
                .incarnation(7)
                .host("h")
                .port(1)
                .directories(List.of(directories))
                .build();
    }

    /** Why it is refused; empty if it is not. */
    private String unregister(int broker) {
        UnregisterBrokerResponse response =
                controller.run(machine -> machine.unregisterBroker(new UnregisterBrokerRequest(broker)));
        assertThat(response.errorMessage().isEmpty()).isEqualTo(response.errorCode() == 0);
        return response.errorMessage();
    }

    @Test
    void producerIdsAreGivenOnce() {
        Set<Long> given = new HashSet<>();
        for (int i = 0; i < 5; i++) {
            takeProducerIds(controller, given);
        }
    }

    private static void takeProducerIds(Controllers from, Set<Long> given) {
        ProducerIdBlockResponse block = from.run(machine -> machine.allocateProducerIds(0));
        assertThat(block.errorCode()).isZero();
        assertThat(block.count()).isEqualTo(1_000);
        for (long id = block.firstId(); id < block.firstId() + block.count(); id++) {
            assertThat(given.add(id)).as("%d is new", id).isTrue();
        }
    }

    /** A producer with the id of another one would be told that its records are stored, as those of the other are. */
    @Test
    void producerIdsAreGivenOnceThoughAnUnsafeRecoveryKnowsNothingOfThem() {
        Set<Long> given = new HashSet<>();
        takeProducerIds(controller, given);
        int known = controller.log.size();
        takeProducerIds(controller, given);
        Controllers recovered = controller.afterLossFrom(known, 890_000_000);
        takeProducerIds(recovered, given);
        takeProducerIds(recovered, given);
    }

    /** Of the last term a Raft group can have, and where ids were given out by another rule before. */
    @Test
    void producerIdsDoNotRunOut() {
        Set<Long> given = new HashSet<>();
        takeProducerIds(new Controllers(Integer.MAX_VALUE, Map.of()), given);
        assertThat(given).allMatch(id -> id > 0 && id < 1L << 53);
        controller.run(
                machine -> new Outcome<>(List.of(RecordType.encode(new ClusterProducerIdsRecord(1L << 48))), null));
        given.clear();
        takeProducerIds(controller, given);
        assertThat(given).allMatch(id -> id >= 1L << 48 && id < (1L << 48) + (1 << 26));
    }

    private RegisterBrokerResponse register(RegisterBrokerRequest request) {
        return controller.run(machine -> machine.registerBroker(request));
    }

    private ErrorCode error(RegisterBrokerRequest request) {
        return ErrorCode.of(register(request).errorCode());
    }

    private static RegisterBrokerRequest withCluster(String clusterId) {
        return Controllers.heldAtFloor()
                .brokerId(3)
                .incarnation(9)
                .clusterId(clusterId)
                .host("h")
                .port(1)
                .build();
    }
}
