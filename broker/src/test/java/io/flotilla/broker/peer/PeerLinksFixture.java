package io.flotilla.broker.peer;

import io.flotilla.broker.clock.ClusterClock;
import io.flotilla.broker.coordinator.OneLoop;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.net.MemoryNetwork;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.frame.Frames;
import io.flotilla.wire.message.ClusterIdentity;
import io.flotilla.wire.message.ForwardRequest;
import io.flotilla.wire.message.ForwardResponse;
import io.flotilla.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Brokers' processes on a network in memory, and what each hears of the links between them. */
abstract class PeerLinksFixture {
    static final int MAX_FRAME = 64 << 20;

    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    final TestLoop loop = new TestLoop();
    final MemoryNetwork network = new MemoryNetwork(loop);
    final List<Broker> brokers = new ArrayList<>();

    static InetSocketAddress address(int nodeId) {
        return InetSocketAddress.createUnresolved("host" + nodeId, 9092);
    }

    /** One loop for everything; chance from a fixed seed. */
    Environment environment() {
        RandomSource random = new RandomSource() {
            @Override
            public RandomGenerator newGenerator() {
                return new SplittableRandom(1);
            }

            @Override
            public UUID newUuid() {
                return new UUID(1, 1);
            }
        };
        return new Environment(loop, new OneLoop(loop, loop::execute), network, null, random, network.memory);
    }

    /** A broker's process: its links, what they report, and a handler that echoes forwarded bodies. */
    final class Broker implements Peers.Listener {
        private final int nodeId;
        private final List<String> heard = new ArrayList<>();
        final PeerLinks links;
        String clusterId = "cluster";
        int clusterFormat = 1;
        boolean answering = true;

        Broker(int nodeId, long incarnation) {
            this(nodeId, incarnation, 2);
        }

        Broker(int nodeId, long incarnation, int highestFormat) {
            this.nodeId = nodeId;
            PeerIdentity identity = new PeerIdentity(
                    nodeId,
                    incarnation,
                    List.of(),
                    Map.of(),
                    () -> new ClusterIdentity(clusterId, null),
                    highestFormat,
                    () -> clusterFormat,
                    new NoStamps(),
                    new ClusterClock(environment().clock(), nodeId, Set.of()));
            this.links = new PeerLinks(identity, environment(), new Metrics());
            links.listen(this);
            brokers.add(this);
        }

        Broker listening() {
            network.listen(address(nodeId), MAX_FRAME, () -> links.accept(Echo::new, Echo::new));
            return this;
        }

        Broker knowing(int... nodeIds) {
            TreeMap<Integer, InetSocketAddress> peers = new TreeMap<>();
            for (int id : nodeIds) {
                peers.put(id, address(id));
            }
            links.setPeers(peers);
            return this;
        }

        boolean send(int to, String text) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            return links.send(to, PooledByteBufAllocator.DEFAULT.directBuffer().writeBytes(bytes));
        }

        CompletableFuture<ForwardResponse> forward(int to, String body) {
            ByteBuf bytes =
                    PooledByteBufAllocator.DEFAULT.directBuffer().writeBytes(body.getBytes(StandardCharsets.UTF_8));
            ForwardRequest request = ForwardRequest.builder()
                    .clientAddress("10.0.0.1")
                    .body(bytes)
                    .build();
            return links.call(to, ApiKey.FORWARD, (short) 0, request, 1_000);
        }

        List<String> heard() {
            List<String> now = List.copyOf(heard);
            heard.clear();
            return now;
        }

        @Override
        public void connected(int from, long incarnation) {
            heard.add("connected " + from + " " + incarnation);
        }

        @Override
        public void disconnected(int from, boolean refused) {
            heard.add("disconnected " + from + (refused ? " refused" : ""));
        }

        @Override
        public void frame(int from, long incarnation, ByteBuf payload) {
            heard.add("frame " + from + " " + incarnation + " " + payload.toString(StandardCharsets.UTF_8));
            payload.release();
        }

        @Override
        public void rejected(int from, String message) {
            heard.add("rejected " + from + " " + message);
        }

        /** Stands for the dispatcher. */
        final class Echo implements ConnectionHandler {
            @Override
            public void opened(Connection connection) {
                // Nothing to prepare.
            }

            @Override
            public void frame(Connection connection, ByteBuf frame) {
                RequestHeader header = Frames.readRequestHeader(frame);
                if (answering) {
                    ForwardRequest request = ForwardRequest.read(frame, (short) 0);
                    ForwardResponse response = ForwardResponse.builder()
                            .body(request.body().retainedSlice())
                            .build();
                    connection.send(FrameEncoder.response(
                            PooledByteBufAllocator.DEFAULT, response, (short) 0, header.correlationId()));
                }
                frame.release();
            }

            @Override
            public void closed(Connection connection, Closed why) {
                // Nothing to clean up.
            }
        }
    }

    @AfterEach
    void close() {
        brokers.forEach(broker -> broker.links.close());
        loop.advance(5_000);
    }

    Broker broker(int nodeId, long incarnation, int... peers) {
        return new Broker(nodeId, incarnation).listening().knowing(peers);
    }
}
