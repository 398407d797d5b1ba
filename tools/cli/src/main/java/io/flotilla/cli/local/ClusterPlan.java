package io.flotilla.cli.local;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.console.ConsoleSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The files of a local cluster that does not exist yet. */
@NullMarked
public final class ClusterPlan {
    private final Path dir;
    private final int count;
    private final int basePort;
    private final @Nullable LocalSecurity security;
    private final Map<String, String> settings;

    /**
     * Plans a cluster on loopback, with ports counting up from {@code basePort}. Writes nothing.
     *
     * @param settings properties for all brokers, which win over the generated ones
     * @throws io.flotilla.broker.config.ConfigException if a broker would refuse them
     */
    public ClusterPlan(Path dir, int count, int basePort, boolean secure, Map<String, String> settings) {
        this.dir = dir.toAbsolutePath().normalize();
        this.count = count;
        this.basePort = basePort;
        this.security = secure ? new LocalSecurity(this.dir) : null;
        this.settings = settings;
        LocalCluster.requireShared(settings, count);
        ConsoleSettings.of(BrokerConfig.of(properties(1)));
    }

    /** Writes the cluster's directories and files. */
    public LocalCluster create() throws IOException {
        List<Path> brokerDirs = IntStream.rangeClosed(1, count)
                .mapToObj(id -> LocalCluster.brokerDir(dir, id))
                .toList();
        for (Path brokerDir : brokerDirs) {
            Files.createDirectories(brokerDir);
        }
        if (security != null) {
            security.write(brokerDirs, joined(this::address));
        }
        for (int id = 1; id <= count; id++) {
            String comment = "# Broker " + id
                    + " of a local cluster. Made by `flotilla cluster start`, which keeps what you change here.";
            PropertyFiles.writePrivate(
                    brokerDirs.get(id - 1).resolve("server.properties"), PropertyFiles.with(comment, properties(id)));
        }
        return LocalCluster.open(dir);
    }

    private Map<String, String> properties(int id) {
        Path brokerDir = LocalCluster.brokerDir(dir, id);
        String replicas = Integer.toString(Math.min(3, count));
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("node.id", Integer.toString(id));
        properties.put("listeners", "PLAINTEXT://" + address(id));
        properties.put("metrics.listener", LocalCluster.HOST + ":" + (basePort + id - 1 + LocalCluster.METRICS_OFFSET));
        properties.put(
                LocalCluster.CONSOLE, LocalCluster.HOST + ":" + (basePort + id - 1 + LocalCluster.CONSOLE_OFFSET));
        properties.put("controller.quorum.voters", joined(voter -> voter + "@" + address(voter)));
        properties.put("log.dirs", brokerDir.resolve("data").toString());
        properties.put("default.replication.factor", replicas);
        properties.put("offsets.topic.replication.factor", replicas);
        properties.put("group.initial.rebalance.delay.ms", "0");
        // The brokers share a disk that other programs fill.
        properties.put("replica.rebalance.disk.ceiling.percent", "100");
        if (security != null) {
            properties.putAll(security.brokerProperties(brokerDir, address(id)));
        }
        properties.putAll(settings);
        return properties;
    }

    private String address(int id) {
        return LocalCluster.HOST + ":" + (basePort + id - 1);
    }

    private String joined(IntFunction<String> ofBroker) {
        return IntStream.rangeClosed(1, count).mapToObj(ofBroker).collect(Collectors.joining(","));
    }
}
