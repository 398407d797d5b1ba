package io.flotilla.cli.local;

import io.flotilla.client.admin.OwnRegistry;
import io.flotilla.wire.frame.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The files of brokers to add to a local cluster. Each is a copy of the newest broker, with an id that was never used. If that broker is
 * in one of the {@link LocalRacks}, the new ones fill those evenly. */
@NullMarked
public final class ClusterGrowth {
    private static final List<String> NOT_COPYABLE =
            List.of("advertised.listeners", "broker.id", "logging.file", "audit.log.file");
    private static final int MAX_PORT = 65_535;

    private final LocalCluster cluster;
    private final LocalBroker template;
    private final int firstId;
    private final int count;

    /**
     * Plans {@code count} more brokers. Writes nothing.
     *
     * @throws LocalClusterException if a port is taken, or the newest broker has properties that another cannot share
     */
    public ClusterGrowth(LocalCluster cluster, int count) {
        this.cluster = cluster;
        this.template = cluster.brokers().getLast();
        this.firstId = cluster.highestId() + 1;
        this.count = count;
        Map<String, String> copied = template.config().explicit();
        if (NOT_COPYABLE.stream().anyMatch(copied::containsKey)
                || copied.getOrDefault("listeners", "").split(",", -1).length > 1) {
            throw new LocalClusterException(
                    "broker " + template.id() + " has several listeners or one of " + NOT_COPYABLE
                            + ", so it cannot be copied; see docs/operate/operations.md for adding a broker yourself");
        }
        int lastId = firstId + count - 1;
        List<HostPort> addresses = new ArrayList<>(List.of(template.config().listener(), template.metricsAddress()));
        template.consoleAddress().ifPresent(addresses::add);
        template.registryAddress().ifPresent(addresses::add);
        int highestPort = addresses.stream().mapToInt(HostPort::port).max().orElseThrow() + lastId - template.id();
        if (lastId > LocalCluster.MAX_ID || highestPort > MAX_PORT) {
            throw new LocalClusterException(
                    "this cluster has run out of broker ids or ports; create another with --dir");
        }
        for (int id = firstId; id <= lastId; id++) {
            for (HostPort address : addresses) {
                LocalBroker.requireFree(id, shifted(address, id));
            }
        }
    }

    /** Writes the new brokers' directories, and returns the larger cluster. */
    public LocalCluster create() throws IOException {
        String text = PropertyFiles.read(template.properties());
        LocalRacks racks = new LocalRacks(cluster);
        for (int id = firstId; id < firstId + count; id++) {
            Path dir = Files.createDirectories(LocalCluster.brokerDir(cluster.dir(), id));
            Map<String, String> own = new LinkedHashMap<>();
            own.put("node.id", Integer.toString(id));
            own.put(
                    "listeners",
                    template.config().listeners().interBroker().name() + "://"
                            + shifted(template.config().listener(), id));
            own.put("metrics.listener", shifted(template.metricsAddress(), id).toString());
            Optional<HostPort> console = template.consoleAddress();
            if (console.isPresent()) {
                own.put(LocalCluster.CONSOLE, shifted(console.get(), id).toString());
            }
            Optional<HostPort> registry = template.registryAddress();
            if (registry.isPresent()) {
                own.put(OwnRegistry.LISTENER, shifted(registry.get(), id).toString());
            }
            if (template.rack().filter(LocalRacks.NAMES::contains).isPresent()) {
                own.put(LocalRacks.PROPERTY, racks.next());
            }
            own.put(LocalCluster.VOTERS, cluster.voters());
            own.put("log.dirs", dir.resolve("data").toString());
            if (cluster.isSecure()) {
                Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwx------"));
                Path key = dir.resolve(LocalSecurity.KEY_FILE);
                PropertyFiles.writePrivate(
                        key, Files.readString(template.properties().resolveSibling(LocalSecurity.KEY_FILE)));
                own.put("ssl.keystore.location", key.toString());
            }
            PropertyFiles.rewrite(
                    dir.resolve("server.properties"), text.replaceFirst("^# Broker \\d+", "# Broker " + id), own);
        }
        return LocalCluster.open(cluster.dir());
    }

    private HostPort shifted(HostPort address, int id) {
        return new HostPort(address.host(), address.port() + id - template.id());
    }
}
