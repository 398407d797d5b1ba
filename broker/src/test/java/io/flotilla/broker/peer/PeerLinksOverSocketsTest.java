package io.flotilla.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.clock.ClusterClock;
import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.ConnectionLimits;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.Network;
import io.flotilla.broker.env.SystemClock;
import io.flotilla.broker.env.SystemRandom;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.net.NettyNetwork;
import io.flotilla.broker.net.NettyScheduler;
import io.flotilla.broker.net.NetworkLimits;
import io.flotilla.testing.Await;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.message.ClusterIdentity;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two brokers' links over real sockets; what may go wrong with links is told in {@link PeerLinksTest}. */
class PeerLinksOverSocketsTest {
    /** What clients may send: less than most frames here. */
    private static final int MAX_REQUEST = 1 << 10;

    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    private final Broker one = new Broker(1, 2);
    private final Broker two = new Broker(2, 2);

    /** A broker's links and what they hear, on threads of its own. */
    private static final class Broker implements Peers.Listener {
        private final Queue<String> heard = new ConcurrentLinkedQueue<>();
        private final Queue<Integer> frames = new ConcurrentLinkedQueue<>();
        /** For each frame, the number of the loop on which it arrived. */
        private final Queue<Integer> arrivedOn = new ConcurrentLinkedQueue<>();

        private final List<Connection> accepted = new CopyOnWriteArrayList<>();
        private final NettyScheduler scheduler;
        private final NettyNetwork network;
        private final PeerLinks links;
        private Network.Listener listener;

        Broker(int nodeId, int loops) {
            scheduler = new NettyScheduler(loops, 2);
            Metrics metrics = new Metrics();
            network = new NettyNetwork(scheduler, new NetworkLimits(1_000, 1_000, 600_000, 1_000, -1, -1), metrics);
            Environment environment = new Environment(new SystemClock(), scheduler, network, null, new SystemRandom());
            links = new PeerLinks(
                    new PeerIdentity(
                            nodeId,
                            nodeId * 11L,
                            List.of(),
                            Map.of(),
                            () -> new ClusterIdentity(null, null),
                            1,
                            () -> 1,
                            new NoStamps(),
                            new ClusterClock(environment.clock(), nodeId, Set.of())),
                    environment,
                    metrics);
            links.listen(this);
        }

        void listen() throws IOException {
            InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            listener = network.listen(
                    any,
                    MAX_REQUEST,
                    () -> links.accept(() -> new NoRequests(accepted), () -> new NoRequests(accepted)));
        }

        void know(int nodeId, Broker other) {
            TreeMap<Integer, InetSocketAddress> peers = new TreeMap<>();
            peers.put(
                    nodeId,
                    InetSocketAddress.createUnresolved(
                            "127.0.0.1", other.listener.address().getPort()));
            links.setPeers(peers);
        }

        void die() {
            listener.close();
            scheduler.close();
        }

        @Override
        public void connected(int nodeId, long incarnation) {
            heard.add("connected " + nodeId + " " + incarnation);
        }

        @Override
        public void disconnected(int nodeId, boolean refused) {
            heard.add("disconnected " + nodeId + (refused ? " refused" : ""));
        }

        @Override
        public void frame(int nodeId, long incarnation, ByteBuf payload) {
            arrivedOn.add(scheduler.loop(0).inEventLoop() ? 0 : 1);
            frames.add(payload.readInt());
            payload.release();
        }

        @Override
        public void rejected(int nodeId, String message) {
            heard.add("rejected " + nodeId + " " + message);
        }
    }

    /** Stands for the dispatcher, which is not asked anything here. */
    private record NoRequests(List<Connection> accepted) implements ConnectionHandler {
        @Override
        public void opened(Connection connection) {
            accepted.add(connection);
        }

        @Override
        public void frame(Connection connection, ByteBuf frame) {
            throw new AssertionError("only greetings and frames are sent");
        }

        @Override
        public void closed(Connection connection, Closed why) {
            // Nothing to clean up.
        }
    }

    @AfterEach
    void stop() {
        one.scheduler.close();
        two.scheduler.close();
    }

    private void link() throws IOException {
        one.listen();
        two.listen();
        one.know(2, two);
        Await.until("linked", () -> one.links.isConnected(2));
    }

    private static ByteBuf frame(int number) {
        return PooledByteBufAllocator.DEFAULT.directBuffer().writeInt(number).writeZero(number * 13);
    }

    @Test
    void theFramesOfALoopArriveInOrderOnTheLoopWithItsNumber() throws IOException {
        link();
        for (int lane : List.of(1, 0)) {
            two.frames.clear();
            two.arrivedOn.clear();
            for (int i = 0; i < 500; i++) {
                assertThat(one.links.send(2, lane, frame(i))).isTrue();
            }
            Await.until("all frames arrive", () -> two.frames.size() == 500);
            assertThat(List.copyOf(two.frames)).isSorted();
            assertThat(two.arrivedOn).containsOnly(lane);
        }
    }

    @Test
    void aBrokenLaneCountsForTheWholeLink() throws IOException {
        link();
        assertThat(two.accepted).hasSize(3);

        two.accepted.get(2).close();

        Await.until("linked again", () -> one.heard.size() == 3);
        assertThat(one.heard).containsExactly("connected 2 22", "disconnected 2", "connected 2 22");
        assertThat(two.accepted).hasSize(6);
    }

    @ParameterizedTest
    @CsvSource({"1000, 128", "10000, 130"})
    void loopsBeyondTheLimitOfLanesShareTheLinksConnection(int maxConnections, int lanes) throws IOException {
        two.network.limitConnections(new ConnectionLimits(maxConnections, maxConnections, Map.of()));
        int loops = Network.MIN_LANES + 2;
        Broker large = new Broker(3, loops);
        try {
            two.listen();
            large.know(2, two);
            Await.until("linked", () -> large.links.isConnected(2));
            for (int lane = 0; lane < loops; lane++) {
                assertThat(large.links.send(2, lane, frame(lane))).isTrue();
            }
            Await.until("all frames arrive", () -> two.frames.size() == loops);
            assertThat(large.heard).containsExactly("connected 2 22");
            Await.until(
                    "the refused lanes close",
                    () -> two.network.connectionUsage().served() == 1 + lanes);
        } finally {
            large.scheduler.close();
        }
    }

    @Test
    void framesArriveInOrderAndADeadBrokerIsToldFromABrokenLink() throws IOException {
        one.listen();
        two.listen();
        one.know(2, two);
        two.know(1, one);
        Await.until("linked", () -> one.links.isConnected(2) && two.links.isConnected(1));
        for (int i = 0; i < 1_000; i++) {
            ByteBuf payload =
                    PooledByteBufAllocator.DEFAULT.directBuffer().writeInt(i).writeZero(i * 13);
            assertThat(one.links.send(2, payload)).isTrue();
        }
        Await.until("all frames arrive", () -> two.frames.size() == 1_000);
        assertThat(two.frames)
                .containsExactlyElementsOf(IntStream.range(0, 1_000).boxed().toList());
        two.die();
        Await.until("the death is noticed", () -> one.heard.size() == 3);
        assertThat(one.heard).containsExactly("connected 2 22", "disconnected 2", "disconnected 2 refused");
    }
}
