package io.flotilla.testkit;

import io.flotilla.testkit.internal.Disk;
import io.flotilla.testkit.internal.Port;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The properties that the kit gives a broker before a test's own apply. docs/start/testkit.md lists them. */
final class BrokerDefaults {
    /** The kit's ports, disks and faults depend on these, so a test cannot set them. */
    static final Set<String> RESERVED =
            Set.of("node.id", "broker.id", "listeners", "controller.quorum.voters", "log.dir", "log.dirs");

    private static final String LISTENER = "CLIENTS";
    private static final int MAX_REPLICAS = 3;

    private BrokerDefaults() {}

    /** @param ports one for each broker, in the order of their ids, which start at 1 */
    static Map<String, String> of(int id, List<Port> ports, Disk disk, @Nullable Security security) {
        Map<String, String> properties = new TreeMap<>();
        properties.put("node.id", String.valueOf(id));
        properties.put("log.dirs", disk.root().toString());
        properties.put("listeners", LISTENER + "://" + ports.get(id - 1).address());
        properties.put("inter.broker.listener.name", LISTENER);
        properties.put(
                "listener.security.protocol.map",
                LISTENER + ":" + (security == null ? "PLAINTEXT" : Security.PROTOCOL));
        // An only voter that is named as one first waits a second for calls from other brokers.
        if (ports.size() > 1) {
            properties.put("controller.quorum.voters", voters(ports));
        }
        properties.put("default.replication.factor", String.valueOf(Math.min(MAX_REPLICAS, ports.size())));
        // The brokers share a disk that other programs fill.
        properties.put("replica.rebalance.disk.ceiling.percent", "100");

        // Small and quick.
        properties.put("num.network.threads", "1");
        properties.put("num.io.threads", "2");
        properties.put("log.cleaner.dedupe.buffer.size", String.valueOf(2 << 20));
        properties.put("offsets.topic.num.partitions", String.valueOf(ports.size()));
        properties.put("transaction.state.log.num.partitions", String.valueOf(ports.size()));
        properties.put("share.coordinator.state.topic.num.partitions", String.valueOf(ports.size()));
        properties.put("group.initial.rebalance.delay.ms", "0");
        properties.put("group.streams.initial.rebalance.delay.ms", "0");
        for (String type : List.of("consumer", "share", "streams")) {
            properties.put("group." + type + ".assignment.interval.ms", "0");
            properties.put("group." + type + ".min.heartbeat.interval.ms", "100");
            properties.put("group." + type + ".heartbeat.interval.ms", "100");
        }

        // Leaders and replicas stay where a test has found or put them.
        properties.put("auto.leader.rebalance.enable", "false");
        properties.put("auto.replica.rebalance.enable", "false");

        if (security != null) {
            properties.putAll(security.brokerProperties());
        }
        return properties;
    }

    private static String voters(List<Port> ports) {
        return IntStream.rangeClosed(1, ports.size())
                .mapToObj(id -> id + "@" + ports.get(id - 1).address())
                .collect(Collectors.joining(","));
    }
}
