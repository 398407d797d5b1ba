package io.flotilla.sim.fitness;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Partition;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 1 loses its peers, starts or stops, and a client is connected only to it. A null response is a closed connection. */
class SteeringTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final Partition ORDERS = new Partition("orders", 0);

    private final CalmCluster cluster = new CalmCluster();
    private SimClient client = newClient("application");
    private boolean foundLeader;

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void aClientFindsTheNewLeader(boolean outgoing, boolean incoming) {
        start();
        cut(outgoing, incoming);
        awaitNewLeader("orders");
    }

    @Test
    void aClientOfASoleReplicaFindsOtherLeadersAndKeepsItsConnection() {
        start();
        cut(true, true);
        awaitNewLeader("orders", "local");
        assertThat(client.isConnected(1)).isTrue();
    }

    @Test
    void aBrokerThatStartsCutOffKeepsNoClient() {
        start();
        cluster.broker(1).kill();
        cut(true, true);
        cluster.broker(1).start();
        awaitNewLeader("orders");
    }

    @Test
    void aClientFindsATopicThatABrokerWithAHangingDiskCannotLearnOf() {
        cluster.start(3);
        cluster.broker(1).process().hangDisk();
        cluster.createTopic("first", 2, 3);
        cluster.run(15_000);
        cluster.createTopic("orders", 2, 3);
        assertThat(cluster.image(1).topic("orders")).isNull();
        awaitNewLeader("orders");
    }

    @Test
    void aStoppingBrokerNeverNamesOnlyItself() {
        start();
        cluster.broker(1).process().setDiskDelay(50 * SimWorld.MILLIS);
        MetadataResponse response = metadata(12);
        cluster.broker(1).stop();
        while (response != null) {
            assertThat(brokers(response)).hasSizeGreaterThan(1);
            response = metadata(12);
        }
    }

    @Test
    void aMonitorOfASurvivorSeesTheTruth() {
        start();
        cluster.broker(2).kill();
        cluster.broker(3).kill();
        for (int scrape = 0; scrape < 3; scrape++) {
            cluster.run(5_000);
            assertThat(leaders(metadata(12, "orders", "local"))).containsExactly(-1, 1);
        }
    }

    @Test
    void theCommandLineSeesWhatTheBrokerSees() {
        client = newClient("flotilla-cli");
        start();
        cut(true, true);
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThat(brokers(metadata(12, "orders"))).containsExactly(1);
            cluster.run(1_000);
        }
    }

    @Test
    void aMajorityOmitsADeadBrokerAndClosesNoConnection() {
        start();
        cluster.createTopic("lost", 2);
        cluster.broker(2).kill();
        for (int attempt = 0; attempt < 3; attempt++) {
            cluster.run(1_000);
            MetadataResponse response = metadata(12, "lost");
            assertThat(brokers(response)).containsExactly(1, 3);
            assertThat(leaders(response)).containsExactly(-1);
        }
    }

    @Test
    void kafkajsGetsTheOtherBrokersInAResponseWithoutErrors() {
        start();
        cut(true, true);
        MetadataResponse response = metadata(6, "orders", "created-later");
        assertThat(brokers(response)).containsExactly(2, 3);
        assertThat(leaders(response)).singleElement().isIn(2, 3);
        assertThat(response.topics().get(0).partitions().get(0).errorCode()).isZero();
        assertThat(brokers(metadata(6, "orders", "local"))).containsExactly(1, 2, 3);
    }

    @Test
    void aRepeatedSearchForACoordinatorEndsTheConnection() {
        start();
        cut(true, true);
        var find = FindCoordinatorRequest.builder().key("group").build();
        assertThat(ask(find, 2, FindCoordinatorResponse.class).errorCode())
                .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE.code());
        cluster.run(500);
        assertThat(ask(find, 2, FindCoordinatorResponse.class)).isNull();
    }

    @Test
    void anAdminClientMustLookForTheControllerElsewhere() {
        start();
        cut(true, true);
        var create = CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder().name("new").build()))
                .build();
        assertThat(ask(create, 7, CreateTopicsResponse.class).topics().get(0).errorCode())
                .isEqualTo(ErrorCode.NOT_CONTROLLER.code());
        assertThat(metadata(12)).isNull();
    }

    @Test
    void aParkedFetchEndsSoonAfterTheCut() {
        start();
        var wanted = FetchRequest.Partition.builder().partitionMaxBytes(1_000).build();
        var fetch = FetchRequest.builder()
                .maxWaitMs(60_000)
                .minBytes(1)
                .topics(List.of(FetchRequest.Topic.builder()
                        .topic("orders")
                        .partitions(List.of(wanted))
                        .build()))
                .build();
        CompletableFuture<FetchResponse> parked = send(fetch, 11, FetchResponse.class);
        cluster.run(3_000);
        assertThat(parked).isNotDone();
        cut(true, true);
        cluster.run(1_100);
        assertThat(parked).isDone();
        assertThat(parked.join().responses().get(0).partitions().get(0).errorCode())
                .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
    }

    private void start() {
        cluster.start(3);
        cluster.createTopic("orders", 1, 2, 3);
        cluster.createTopic("local", 1);
        cluster.run(1_000);
    }

    private void cut(boolean outgoing, boolean incoming) {
        for (int other = 2; other <= 3; other++) {
            if (outgoing) {
                cluster.network.block(SimBroker.host(1), SimBroker.host(other));
            }
            if (incoming) {
                cluster.network.block(SimBroker.host(other), SimBroker.host(1));
            }
        }
        cluster.runUntil(() -> cluster.leaderOf("orders-0") > 1);
    }

    private void awaitNewLeader(String... topics) {
        metadata(12, topics);
        Directory directory = new Directory(client, 3);
        keepRefreshing(directory, List.of(topics));
        cluster.world.runUntil(() -> foundLeader, 7, () -> "the client finds no leader");
    }

    private void keepRefreshing(Directory directory, List<String> topics) {
        client.after(100, () -> {
            // A guessed leader lasts only until the next response, so check each one.
            foundLeader |= directory.leader(ORDERS) == cluster.leaderOf("orders-0");
            directory.refresh(topics);
            keepRefreshing(directory, topics);
        });
    }

    private SimClient newClient(String name) {
        return new SimClient(name, "10.0.1.9", cluster.world, cluster.network);
    }

    private MetadataResponse metadata(int version, String... topics) {
        var request = MetadataRequest.builder()
                .topics(Stream.of(topics)
                        .map(name -> MetadataRequest.Topic.builder().name(name).build())
                        .toList())
                .allowAutoTopicCreation(false)
                .build();
        return ask(request, version, MetadataResponse.class);
    }

    private <R extends ApiMessage> R ask(ApiMessage request, int version, Class<R> type) {
        return cluster.await(send(request, version, type));
    }

    private <R extends ApiMessage> CompletableFuture<R> send(ApiMessage request, int version, Class<R> type) {
        CompletableFuture<R> response = new CompletableFuture<>();
        client.after(1, () -> client.call(1, request, (short) version, type, 60_000, response::complete));
        return response;
    }

    private static List<Integer> brokers(MetadataResponse response) {
        return response.brokers().stream().map(MetadataResponse.Broker::nodeId).toList();
    }

    private static List<Integer> leaders(MetadataResponse response) {
        return response.topics().stream()
                .map(topic -> topic.partitions().get(0).leaderId())
                .toList();
    }
}
