package io.flotilla.itests.security;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.RawConnection;
import io.flotilla.itests.harness.Site;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.JoinGroupRequest;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A broker with 128 MiB of heap outlives many connections whose requests, once decoded, would not fit there together. */
@Tag("full")
final class ConnectionFloodTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private static final int PARTITIONS = 100;
    private static final int GROUPS = 100;
    private static final int AWAITED = 10;

    enum Flood {
        LONG_LISTS(200),
        LONG_NAMES(4),
        ALL_OFFSETS(300),
        LARGE_JOINS(60),
        MANY_JOINS(600);

        final int connections;

        Flood(int connections) {
            this.connections = connections;
        }

        ApiMessage request() {
            return switch (this) {
                case LONG_LISTS -> describe(9_000, "g");
                case ALL_OFFSETS ->
                    OffsetFetchRequest.builder()
                            .groups(IntStream.range(0, GROUPS)
                                    .mapToObj(i -> OffsetFetchRequest.Group.builder()
                                            .groupId("g" + i)
                                            .topics(null)
                                            .build())
                                    .toList())
                            .build();
                case LONG_NAMES -> describe(2_000, "\u2019".repeat(2) + "g".repeat(30_000));
                case LARGE_JOINS, MANY_JOINS ->
                    JoinGroupRequest.builder()
                            .groupId("flood")
                            .sessionTimeoutMs(60_000)
                            .rebalanceTimeoutMs(1_000)
                            .protocolType("flood")
                            .protocols(List.of(new JoinGroupRequest.Protocol(
                                    "p", new byte[this == LARGE_JOINS ? 3 << 20 : 250_000])))
                            .build();
            };
        }

        private static ApiMessage describe(int groups, String prefix) {
            return DescribeGroupsRequest.builder()
                    .groups(IntStream.range(0, groups).mapToObj(i -> prefix + i).toList())
                    .build();
        }
    }

    @ParameterizedTest
    @EnumSource(Flood.class)
    void theBrokerGoesOnServing(Flood flood) throws Exception {
        int[] ports = FreePorts.find(2);
        Site site = new Site("127.0.0.1", ports[0], ports[1], List.of("env", "_JAVA_OPTIONS=-Xmx128m"));
        Clients clients = new Clients(site.address());
        try (ProcessCluster broker = ProcessCluster.start(
                        List.of(site), TestDirectory.empty("flood"), Map.of("offsets.topic.num.partitions", "2"));
                Admin admin = clients.admin()) {
            Clients.get(admin.createTopics(List.of(new NewTopic(ORDERS.topic(), PARTITIONS, (short) 1)))
                    .all());
            Map<TopicPartition, OffsetAndMetadata> offsets = IntStream.range(0, PARTITIONS)
                    .boxed()
                    .collect(toMap(i -> new TopicPartition(ORDERS.topic(), i), i -> new OffsetAndMetadata(0)));
            for (int i = 0; i < (flood == Flood.ALL_OFFSETS ? GROUPS : 1); i++) {
                Clients.get(admin.alterConsumerGroupOffsets("g" + i, offsets).all());
            }

            send(flood, ports[0]);

            assertThat(clients.produce(ORDERS, "after")).hasSize(1);
            assertThat(broker.logLines(1, "OutOfMemoryError")).isEmpty();
        }
    }

    /** Sends the request on all connections, and waits until the broker has answered or closed the first ones. */
    private static void send(Flood flood, int port) throws IOException {
        byte[] frame = ByteBufUtil.getBytes(FrameEncoder.request(
                new UnpooledByteBufAllocator(false, true),
                flood.request(),
                (short) (flood == Flood.ALL_OFFSETS ? 8 : 1),
                1,
                "flood"));
        List<RawConnection> connections = new ArrayList<>();
        try {
            for (int i = 0; i < flood.connections; i++) {
                connections.add(new RawConnection(port));
            }
            connections.forEach(connection -> unlessClosed(() -> connection.sendFrame(frame)));
            // Joins that take turns would each wait for a rebalance.
            connections.stream().limit(AWAITED).forEach(connection -> unlessClosed(connection::receiveFrame));
        } finally {
            for (RawConnection connection : connections) {
                connection.close();
            }
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private static void unlessClosed(Step step) {
        try {
            step.run();
        } catch (SocketTimeoutException silent) {
            throw new AssertionError("the broker neither answered nor closed the connection", silent);
        } catch (IOException closed) {
            // The broker may close a connection whose request does not fit.
        }
    }
}
