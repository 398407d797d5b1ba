package io.flotilla.cli.warmup;

import io.flotilla.broker.Broker;
import io.flotilla.broker.StartException;
import io.flotilla.broker.config.BrokerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Three brokers in this JVM, on loopback. They use the real disk and network, so that they run production's code. For one thread. */
@NullMarked
public final class TrainingCluster implements AutoCloseable {
    public static final int BROKERS = 3;

    private static final String HOST = "127.0.0.1";
    private static final int READY_SECONDS = 60;

    private static final Map<String, String> QUICK_AND_SMALL = Map.of(
            "offsets.topic.num.partitions", "1",
            "group.initial.rebalance.delay.ms", "0",
            "log.redo.journal.bytes", Integer.toString(8 << 20),
            // All brokers stop together, so none takes over.
            "controlled.shutdown.timeout.ms", "100");

    private final Path directory;
    private final List<String> listeners;
    private final List<String> metricsListeners;
    private final List<Broker> brokers = new ArrayList<>();

    /** @param directory for the brokers' files; the caller deletes it */
    public TrainingCluster(Path directory) throws IOException {
        this.directory = directory;
        List<String> addresses = freeAddresses(2 * BROKERS);
        this.listeners = addresses.subList(0, BROKERS);
        this.metricsListeners = addresses.subList(BROKERS, 2 * BROKERS);
    }

    /** Starts the brokers and waits until they are ready. Close the cluster also if this fails. */
    public void start() throws IOException, StartException {
        Path properties = Files.createFile(directory.resolve("server.properties"));
        for (int id = 1; id <= BROKERS; id++) {
            brokers.add(Broker.start(BrokerConfig.load(properties, propertiesOf(id))));
        }
        CompletableFuture.allOf(brokers.stream().map(Broker::ready).toArray(CompletableFuture<?>[]::new))
                .orTimeout(READY_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /** The address of one broker, as host:port. */
    public String bootstrap() {
        return listeners.get(0);
    }

    private Map<String, String> propertiesOf(int id) {
        Map<String, String> properties = new HashMap<>(QUICK_AND_SMALL);
        properties.put("node.id", Integer.toString(id));
        properties.put("controller.quorum.voters", voters());
        properties.put("listeners", "PLAINTEXT://" + listeners.get(id - 1));
        properties.put("metrics.listener", metricsListeners.get(id - 1));
        properties.put("log.dirs", directory.resolve("data-" + id).toString());
        return properties;
    }

    private String voters() {
        return IntStream.rangeClosed(1, BROKERS)
                .mapToObj(id -> id + "@" + listeners.get(id - 1))
                .collect(Collectors.joining(","));
    }

    /** Holds each port until all are chosen, so that they differ. */
    private static List<String> freeAddresses(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < count) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return sockets.stream()
                    .map(socket -> HOST + ":" + socket.getLocalPort())
                    .toList();
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    @Override
    public void close() {
        brokers.stream().map(Broker::stop).toList().forEach(CompletableFuture::join);
        brokers.forEach(Broker::shutdown);
    }
}
