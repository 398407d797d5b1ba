package io.flotilla.client.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.ClientException;
import io.flotilla.client.FakeKafka;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.Traffic;
import io.flotilla.client.groups.ExpiredUnread;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.queues.QueueReport;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.DescribeClusterRequest;
import io.flotilla.wire.message.DescribeClusterResponse;
import io.flotilla.wire.message.DescribeExpiredRequest;
import io.flotilla.wire.message.DescribeExpiredResponse;
import io.flotilla.wire.message.DescribeTrafficRequest;
import io.flotilla.wire.message.DescribeTrafficResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.ListBlockedQueuesRequest;
import io.flotilla.wire.message.ListBlockedQueuesResponse;
import io.flotilla.wire.message.ListGroupsRequest;
import io.flotilla.wire.message.ListGroupsResponse;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BrokersTest {
    /** Nothing can listen on port 0. */
    private static final HostPort NOWHERE = new HostPort("127.0.0.1", 0);

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final ListGroupsResponse NO_GROUPS =
            ListGroupsResponse.builder().build();

    private final FakeKafka one = new FakeKafka();
    private final FakeKafka two = new FakeKafka();

    /** What broker 1 says in its metadata. */
    private final Map<Integer, HostPort> up = new ConcurrentSkipListMap<>();

    private final AtomicInteger leader = new AtomicInteger(1);
    private final List<String> warnings = new ArrayList<>();

    BrokersTest() throws IOException {
        up.put(1, HostPort.parse(one.bootstrap()));
        up.put(2, HostPort.parse(two.bootstrap()));
        one.on(ApiKey.METADATA, MetadataRequest.class, request -> metadata());
    }

    @AfterEach
    void stop() throws IOException {
        one.close();
        two.close();
    }

    @Test
    void asksAllBrokersAtOnceAndWarnsOfNone() {
        Phaser bothAsked = new Phaser(2);
        for (FakeKafka broker : List.of(one, two)) {
            broker.on(ApiKey.LIST_GROUPS, ListGroupsRequest.class, request -> {
                bothAsked.arriveAndAwaitAdvance();
                return NO_GROUPS;
            });
        }
        try (KafkaClient client = connect()) {
            assertThat(new Groups(client).listAvailable().isComplete()).isTrue();
            assertThat(warnings).isEmpty();
        }
    }

    @Test
    void givesUpOnABrokerThatAcceptsAConnectionAndSaysNothing() throws IOException {
        try (ServerSocket paused = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                KafkaClient client = connect()) {
            up.put(2, new HostPort("127.0.0.1", paused.getLocalPort()));
            MetadataResponse cluster = client.metadata(List.of(), false);
            client.setTimeoutMs(200);

            var survey =
                    client.brokers().askAll(cluster, probe -> probe.connection().offers(ApiKey.METADATA));

            assertThat(survey.failures().get(2)).matches(ClientException::isTimeout);
        }
    }

    @Test
    void aGroupsDescriptionNamesTheBrokerThatItLacks() {
        up.put(2, NOWHERE);
        var expired = DescribeExpiredResponse.Topic.builder()
                .name("orders")
                .records(7)
                .build();
        one.on(
                ApiKey.DESCRIBE_EXPIRED,
                DescribeExpiredRequest.class,
                request -> DescribeExpiredResponse.builder()
                        .topics(List.of(expired))
                        .build());
        one.on(
                ApiKey.LIST_BLOCKED_QUEUES,
                ListBlockedQueuesRequest.class,
                request -> ListBlockedQueuesResponse.builder().build());
        try (KafkaClient client = connect()) {
            assertThat(ExpiredUnread.of(client, "billing"))
                    .extracting(ExpiredUnread::records)
                    .containsExactly(7L);
            assertThat(QueueReport.read(client).blocked("billing")).isEmpty();
        }
        assertThat(warnings)
                .containsExactly(
                        "broker 2 did not answer, so the count of expired records may be incomplete",
                        "broker 2 did not answer, so the count of dead letters may be incomplete");
    }

    @Test
    void tellsAnOlderReleaseFromACurrentOneThatClosesTheConnection() {
        one.supports("flotilla.version", 3).on(ApiKey.DESCRIBE_TRAFFIC, DescribeTrafficRequest.class, request -> null);
        two.supports("flotilla.version", Short.MAX_VALUE)
                .on(ApiKey.DESCRIBE_TRAFFIC, DescribeTrafficRequest.class, request -> null);
        try (KafkaClient client = connect()) {
            assertThat(Traffic.read(client).brokers()).isEmpty();
        }
        assertThat(warnings)
                .containsExactly(
                        "broker 1 runs a release that cannot answer, so the traffic may be incomplete",
                        "broker 2 did not answer, so the traffic may be incomplete");
    }

    @Test
    void namesABrokerThatMetadataLeavesOutAndDoesNotAskIt() {
        up.remove(2);
        var registered = List.of(registered(1, one, false), registered(2, two, true));
        one.on(
                ApiKey.DESCRIBE_CLUSTER,
                DescribeClusterRequest.class,
                request -> DescribeClusterResponse.builder()
                        .clusterId("test")
                        .brokers(registered)
                        .build());
        one.on(ApiKey.LIST_GROUPS, ListGroupsRequest.class, request -> NO_GROUPS);
        try (KafkaClient client = connect()) {
            assertThat(new Groups(client).list()).isEmpty();
        }
        assertThat(warnings).containsExactly("broker 2 is down, so the list of groups may be incomplete");
        assertThat(two.versions()).isEmpty();
    }

    @Test
    void aDenialFailsAPartialAnswer() {
        up.put(2, NOWHERE);
        one.on(
                ApiKey.DESCRIBE_TRAFFIC,
                DescribeTrafficRequest.class,
                request -> DescribeTrafficResponse.builder()
                        .errorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code())
                        .build());
        try (KafkaClient client = connect()) {
            assertThatThrownBy(() -> Traffic.read(client)).hasMessageContaining("not authorized");
        }
    }

    @Test
    void neverRepeatsARequestToALeader() {
        AtomicInteger writes = new AtomicInteger();
        ProduceResponse written = ProduceResponse.builder().build();
        one.on(ApiKey.PRODUCE, ProduceRequest.class, request -> writes.incrementAndGet() == 2 ? null : written);
        two.on(ApiKey.PRODUCE, ProduceRequest.class, request -> written);
        try (KafkaClient client = connect()) {
            client.metadata(List.of(), false);
            assertThat(produceToBoth(client).answers()).containsOnlyKeys(1, 2);

            BrokerSurvey<ProduceResponse> survey = produceToBoth(client);

            assertThat(writes).hasValue(2);
            assertThat(survey.answers()).containsOnlyKeys(2);
            assertThatThrownBy(survey::requireAll).hasMessageStartingWith("broker 1: ");
        }
    }

    @Test
    void looksUpALeaderAgainOnlyAfterAFailure() {
        try (KafkaClient client = connect()) {
            assertThat(askedLeader(client)).isEqualTo(1);
            leader.set(2);
            assertThat(askedLeader(client)).isEqualTo(1);

            assertThatThrownBy(() -> client.brokers().askLeader(ORDERS, Right.Operation.READ, (id, topicId) -> {
                        throw ClientException.network("lost");
                    }))
                    .hasMessage("lost");

            assertThat(askedLeader(client)).isEqualTo(2);
        }
    }

    @Test
    void followsACoordinatorToItsSuccessor() {
        up.put(3, NOWHERE);
        AtomicInteger next = new AtomicInteger(3);
        one.on(ApiKey.FIND_COORDINATOR, FindCoordinatorRequest.class, request -> {
            int id = next.getAndSet(2);
            var found = new FindCoordinatorResponse.Coordinator(
                    "billing", id, "127.0.0.1", up.get(id).port(), (short) 0, null);
            return FindCoordinatorResponse.builder()
                    .coordinators(List.of(found))
                    .build();
        });
        try (KafkaClient client = connect()) {
            Integer asked = client.brokers().askCoordinator("billing", coordinator -> coordinator);
            assertThat(asked).isEqualTo(2);
        }
    }

    private KafkaClient connect() {
        KafkaClient client = KafkaClient.connect(one.bootstrap(), 30_000);
        client.brokers().onMissingPart(warnings::add);
        return client;
    }

    private static Integer askedLeader(KafkaClient client) {
        return client.brokers().askLeader(ORDERS, Right.Operation.READ, (id, topicId) -> id);
    }

    private static BrokerSurvey<ProduceResponse> produceToBoth(KafkaClient client) {
        return client.brokers()
                .askLeaders(
                        Map.of(1, List.of(ORDERS), 2, List.of(new TopicPartition("orders", 1))),
                        Short.MAX_VALUE,
                        led -> ProduceRequest.builder().acks((short) -1).build(),
                        ProduceResponse.class);
    }

    private static DescribeClusterResponse.Broker registered(int id, FakeKafka broker, boolean fenced) {
        HostPort address = HostPort.parse(broker.bootstrap());
        return new DescribeClusterResponse.Broker(id, address.host(), address.port(), null, fenced);
    }

    private MetadataResponse metadata() {
        var partition =
                MetadataResponse.Partition.builder().leaderId(leader.get()).build();
        return MetadataResponse.builder()
                .brokers(up.entrySet().stream()
                        .map(broker -> new MetadataResponse.Broker(
                                broker.getKey(),
                                broker.getValue().host(),
                                broker.getValue().port(),
                                null))
                        .toList())
                .topics(List.of(MetadataResponse.Topic.builder()
                        .name("orders")
                        .partitions(List.of(partition))
                        .build()))
                .build();
    }
}
