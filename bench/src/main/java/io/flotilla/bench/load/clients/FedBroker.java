package io.flotilla.bench.load.clients;

import io.flotilla.bench.cluster.FreePorts;
import io.flotilla.bench.micro.CountedFiles;
import io.flotilla.broker.Broker;
import io.flotilla.broker.BrokerTestHooks;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Network;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.net.RealEnvironment;
import io.flotilla.broker.replica.Rules;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.jspecify.annotations.NullMarked;

/** One broker in this process, on a memory disk that discards records, with producers that run on its own event loops. Not thread-safe. */
@NullMarked
public final class FedBroker implements AutoCloseable {
    private static final String TOPIC = "fed";
    private static final int PARTITIONS = 16;
    private static final int CONNECTIONS_PER_PARTITION = 2;
    private static final int TIMEOUT_SECONDS = 60;

    private final RealEnvironment real;
    private final Broker broker;
    private final List<FeedingConnection> connections = new ArrayList<>();

    private FedBroker(RealEnvironment real, Broker broker) {
        this.real = real;
        this.broker = broker;
    }

    public static FedBroker start(int eventLoops) throws Exception {
        String address = "127.0.0.1:" + FreePorts.find(1).get(0);
        BrokerConfig config = BrokerConfig.of(Map.of(
                "node.id",
                "1",
                "listeners",
                "PLAINTEXT://" + address,
                "log.dirs",
                "/data",
                "num.network.threads",
                String.valueOf(eventLoops)));
        Metrics metrics = new Metrics();
        RealEnvironment real = RealEnvironment.open(config, new CountedFiles(new MemoryFileSystem(), true), metrics);
        Environment ports = real.environment();
        TappedNetwork network = new TappedNetwork(ports.network(), new CompletableFuture<>());
        Environment tapped = new Environment(ports.clock(), ports.scheduler(), network, ports.files(), ports.random());
        FedBroker fed = new FedBroker(real, BrokerTestHooks.start(config, tapped, metrics, Rules.ALL));
        fed.broker.ready().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)))
                    .all()
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
        for (int i = 0; i < PARTITIONS * CONNECTIONS_PER_PARTITION; i++) {
            // With two loops, half of the connections write to a partition of the other loop, as real ones do.
            EventLoop loop = ports.scheduler().loop(i % eventLoops);
            fed.connections.add(FeedingConnection.open(
                    loop, network.handlers().join().get(), TOPIC, i / CONNECTIONS_PER_PARTITION));
        }
        return fed;
    }

    /** Produces as fast as the broker answers for so long, and returns how many requests it acknowledged. */
    public long feed(int millis) throws Exception {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        List<CompletableFuture<Long>> results = connections.stream()
                .map(connection -> connection.feedUntil(endNanos))
                .toList();
        long acknowledged = 0;
        for (CompletableFuture<Long> result : results) {
            acknowledged += result.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
        return acknowledged;
    }

    @Override
    public void close() {
        broker.shutdown();
        real.close();
    }

    /** A network that reveals where its listener gets the handlers of new connections. */
    private record TappedNetwork(Network network, CompletableFuture<Supplier<ConnectionHandler>> handlers)
            implements Network {
        @Override
        public Listener listen(InetSocketAddress address, int maxFrameBytes, Supplier<ConnectionHandler> supplier)
                throws IOException {
            handlers.complete(supplier);
            return network.listen(address, maxFrameBytes, supplier);
        }

        @Override
        public void connect(InetSocketAddress address, int maxFrameBytes, EventLoop loop, ConnectionHandler handler) {
            network.connect(address, maxFrameBytes, loop, handler);
        }
    }
}
