package io.flotilla.itests.security;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.RawConnection;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.frame.ApiKey;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Named listeners. Brokers 1 and 2 vote and have all listeners; broker 3 has only the internal one. */
@Tag("ci")
class ListenersTest {
    private static final String CLUSTER_ID = "4L6g3nShT-eMCtK--X86sw";
    private static final String TOPIC = "orders";
    private static final int[] PORTS = FreePorts.find(9);
    private static final List<Broker> BROKERS = new ArrayList<>();
    private static Uuid topicId;

    enum Listener {
        INTERNAL("127.0.0.1"),
        EXTERNAL("localhost"),
        CONTROLLER("127.0.0.1");

        private final String host;

        Listener(String host) {
            this.host = host;
        }

        @SuppressWarnings("EnumOrdinal") // any distinct number does
        int port(int broker) {
            return PORTS[3 * (broker - 1) + ordinal()];
        }

        String address(int broker) {
            return host + ":" + port(broker);
        }
    }

    @BeforeAll
    static void start() throws Exception {
        for (int id = 1; id <= 3; id++) {
            BROKERS.add(Broker.start(config(id), new MemoryFileSystem()));
        }
        for (Broker broker : BROKERS) {
            broker.ready().get(60, SECONDS);
        }
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", Listener.INTERNAL.address(3)))) {
            topicId = admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(1), 1, List.of(3)))))
                    .topicId(TOPIC)
                    .get(60, SECONDS);
        }
        Await.untilAsserted(() -> assertThat(partitions(metadata(Listener.INTERNAL, 12)))
                .extracting(MetadataResponsePartition::leaderId)
                .containsExactly(1, 3));
    }

    private static BrokerConfig config(int id) {
        List<Listener> listeners = id == 3 ? List.of(Listener.INTERNAL) : List.of(Listener.values());
        Map<String, String> properties = new TreeMap<>(Map.of(
                "node.id",
                String.valueOf(id),
                "cluster.id",
                CLUSTER_ID,
                "listener.security.protocol.map",
                "INTERNAL:PLAINTEXT,EXTERNAL:PLAINTEXT",
                "controller.listener.names",
                "CONTROLLER",
                "controller.quorum.voters",
                "1@" + Listener.CONTROLLER.address(1) + ",2@" + Listener.CONTROLLER.address(2),
                "metrics.listener",
                "127.0.0.1:0",
                "controlled.shutdown.enable",
                "false",
                "offsets.topic.num.partitions",
                "3",
                "offsets.topic.replication.factor",
                "1"));
        for (Listener listener : listeners) {
            properties.merge("listeners", listener + "://127.0.0.1:" + listener.port(id), (a, b) -> a + "," + b);
            properties.merge("advertised.listeners", listener + "://" + listener.address(id), (a, b) -> a + "," + b);
        }
        return BrokerConfig.of(properties);
    }

    @AfterAll
    static void stop() {
        BROKERS.forEach(Broker::shutdown);
    }

    @Test
    void metadataAndDescribeClusterNameTheBrokersOfTheListener() throws Exception {
        Await.untilAsserted(() -> {
            assertThat(metadata(Listener.INTERNAL, 12).brokers())
                    .extracting(ListenersTest::address)
                    .containsExactlyInAnyOrder(
                            Listener.INTERNAL.address(1), Listener.INTERNAL.address(2), Listener.INTERNAL.address(3));
            assertThat(metadata(Listener.EXTERNAL, 12).brokers())
                    .extracting(ListenersTest::address)
                    .containsExactlyInAnyOrder(Listener.EXTERNAL.address(1), Listener.EXTERNAL.address(2));
        });
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", Listener.EXTERNAL.address(1)))) {
            assertThat(admin.describeCluster().clusterId().get(60, SECONDS)).isEqualTo(CLUSTER_ID);
            Await.untilAsserted(() -> assertThat(admin.describeCluster().nodes().get(60, SECONDS))
                    .extracting(ListenersTest::address)
                    .containsExactlyInAnyOrder(Listener.EXTERNAL.address(1), Listener.EXTERNAL.address(2)));
        }
    }

    @Test
    void aLeaderWithoutTheListenerIsNoLeader() {
        Await.untilAsserted(() -> {
            List<MetadataResponsePartition> partitions = partitions(metadata(Listener.EXTERNAL, 12));
            assertThat(partitions)
                    .extracting(MetadataResponsePartition::leaderId)
                    .containsExactly(1, -1);
            assertThat(partitions.get(1).errorCode()).isEqualTo(Errors.LISTENER_NOT_FOUND.code());
            assertThat(partitions(metadata(Listener.EXTERNAL, 5)).get(1).errorCode())
                    .isEqualTo(Errors.LEADER_NOT_AVAILABLE.code());
        });
    }

    @Test
    void findCoordinatorNamesTheListenersAddress() {
        // The three groups hash to the three partitions, of which each broker has one.
        for (String group : List.of("a", "b", "c")) {
            FindCoordinatorRequest request =
                    new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData().setKey(group)).build((short) 3);
            Await.untilAsserted(() -> {
                Node inside = call(Listener.INTERNAL, request, FindCoordinatorResponse.class)
                        .node();
                assertThat(inside.id()).isPositive();
                assertThat(address(inside)).isEqualTo(Listener.INTERNAL.address(inside.id()));
                FindCoordinatorResponse outside = call(Listener.EXTERNAL, request, FindCoordinatorResponse.class);
                if (inside.id() == 3) {
                    assertThat(outside.error()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
                } else {
                    assertThat(address(outside.node())).isEqualTo(Listener.EXTERNAL.address(inside.id()));
                }
            });
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"INTERNAL", "EXTERNAL"})
    void produceAndFetchNameTheLeaderAtTheListenersAddress(Listener listener) {
        ProduceRequestData.TopicProduceDataCollection topics = new ProduceRequestData.TopicProduceDataCollection();
        topics.add(new ProduceRequestData.TopicProduceData()
                .setName(TOPIC)
                .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                        .setRecords(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]))))));
        ProduceRequest produce = new ProduceRequest(
                new ProduceRequestData().setAcks((short) 1).setTimeoutMs(10_000).setTopicData(topics), (short) 11);
        FetchRequest fetch = FetchRequest.Builder.forConsumer(
                        (short) 16,
                        0,
                        0,
                        Map.of(
                                new TopicPartition(TOPIC, 0),
                                new FetchRequest.PartitionData(topicId, 0, 0, 1024, Optional.empty())))
                .build((short) 16);

        Await.untilAsserted(() -> {
            assertThat(call(listener, produce, ProduceResponse.class).data().nodeEndpoints())
                    .extracting(node -> node.host() + ":" + node.port())
                    .containsExactly(listener.address(1));
            assertThat(call(listener, fetch, FetchResponse.class).data().nodeEndpoints())
                    .extracting(node -> node.host() + ":" + node.port())
                    .containsExactly(listener.address(1));
        });
    }

    @Test
    void aControllerListenerServesNoClient() {
        assertThatThrownBy(() -> metadata(Listener.CONTROLLER, 12)).isInstanceOf(EOFException.class);
    }

    @ParameterizedTest
    @EnumSource
    void onlyTheInterBrokerAndControllerListenersServeBrokers(Listener listener) throws IOException {
        // Broker 9 calls broker 8, so broker 2 answers with an error if it takes the connection for a broker's.
        ByteBuffer hello = ByteBuffer.allocate(29)
                .putShort(ApiKey.PEER_HELLO.number())
                .putShort((short) 0)
                .putInt(1)
                .putShort((short) -1)
                .put((byte) 0)
                .put((byte) 0)
                .putInt(9)
                .putLong(1)
                .putInt(8)
                .put((byte) 0);
        try (RawConnection connection = new RawConnection(listener.port(2))) {
            connection.sendFrame(hello.array());
            assertThat(connection.receiveFrame().isPresent()).isEqualTo(listener != Listener.EXTERNAL);
        }
    }

    private static MetadataResponse metadata(Listener listener, int version) throws IOException {
        return call(
                listener,
                new MetadataRequest.Builder(List.of(TOPIC), false).build((short) version),
                MetadataResponse.class);
    }

    private static List<MetadataResponsePartition> partitions(MetadataResponse response) {
        return response.data().topics().iterator().next().partitions();
    }

    /** Asks broker 2, which has no replica of the topic. */
    private static <T extends AbstractResponse> T call(Listener listener, AbstractRequest request, Class<T> type)
            throws IOException {
        try (RawConnection connection = new RawConnection(listener.port(2))) {
            return connection.call(request, type);
        }
    }

    private static String address(Node node) {
        return node.host() + ":" + node.port();
    }
}
