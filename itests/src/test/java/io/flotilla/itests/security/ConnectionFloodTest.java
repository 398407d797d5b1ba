package io.flotilla.itests.security;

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
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A broker with 128 MiB of heap outlives many connections whose requests, once decoded, would not fit there together. */
@Tag("full")
final class ConnectionFloodTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private enum Flood {
        LONG_LISTS(200),
        LONG_NAMES(4),
        LARGE_JOINS(60);

        final int connections;

        Flood(int connections) {
            this.connections = connections;
        }

        ApiMessage request() {
            return switch (this) {
                case LONG_LISTS -> describe(9_000, "g");
                case LONG_NAMES -> describe(2_000, "\u2019".repeat(2) + "g".repeat(30_000));
                case LARGE_JOINS ->
                    JoinGroupRequest.builder()
                            .groupId("flood")
                            .sessionTimeoutMs(60_000)
                            .rebalanceTimeoutMs(1_000)
                            .protocolType("flood")
                            .protocols(List.of(new JoinGroupRequest.Protocol("p", new byte[3 << 20])))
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
            Clients.get(admin.createTopics(List.of(new NewTopic(ORDERS.topic(), 1, (short) 1)))
                    .all());
            // Starts the coordinator.
            Clients.get(admin.listConsumerGroupOffsets("flood").partitionsToOffsetAndMetadata());

            send(flood, ports[0]);

            assertThat(clients.produce(ORDERS, "after")).hasSize(1);
            assertThat(broker.logLines(1, "OutOfMemoryError")).isEmpty();
        }
    }

    /** Sends the request on all connections, and waits until the broker has answered or closed each. */
    private static void send(Flood flood, int port) throws IOException {
        byte[] frame = ByteBufUtil.getBytes(FrameEncoder.request(
                new UnpooledByteBufAllocator(false, true), flood.request(), (short) 1, 1, "flood"));
        List<RawConnection> connections = new ArrayList<>();
        try {
            for (int i = 0; i < flood.connections; i++) {
                connections.add(new RawConnection(port));
            }
            connections.forEach(connection -> unlessClosed(() -> connection.sendBytes(frame)));
            connections.forEach(connection -> unlessClosed(connection::receiveFrame));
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
        } catch (IOException closed) {
            // The broker may close a connection whose request does not fit.
        }
    }
}
