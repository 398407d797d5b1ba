package io.flotilla.kafkatests;

import static org.apache.kafka.test.TestUtils.waitForCondition;

import io.flotilla.testkit.internal.Cluster;
import io.flotilla.testkit.internal.Disk;
import io.flotilla.testkit.internal.Machine;
import io.flotilla.testkit.internal.Port;
import io.flotilla.testkit.internal.Waits;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kafka.server.ControllerServer;
import kafka.server.KafkaBroker;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.test.api.Type;
import org.apache.kafka.server.fault.FaultHandlerException;

/**
 * The test kit's brokers, as the cluster of one of Kafka's tests. It overrides those methods of Kafka's that look into
 * Kafka's broker. A test may call it from several threads.
 */
public final class ClusterAdapter implements ClusterInstance {
    private static final long WAIT_MS = 60_000;

    private final Cluster cluster = new Cluster();
    private final ClusterConfig config;
    private final boolean realFiles;
    /** By node id; empty until the cluster starts. */
    private volatile List<Node> nodes = List.of();

    private volatile boolean stopped;

    public ClusterAdapter(ClusterConfig config, boolean realFiles) {
        this.config = config;
        this.realFiles = realFiles;
    }

    @Override
    public void start() {
        if (started()) {
            return;
        }
        List<Integer> voterPorts = Stream.generate(() -> cluster.reservePort().number())
                .limit(config.numBrokers())
                .toList();
        nodes = IntStream.range(0, voterPorts.size())
                .mapToObj(id -> {
                    int port = cluster.reservePort().number();
                    Disk disk = realFiles ? Disk.temporary() : Disk.inMemory();
                    return new Node(
                            cluster.add(disk, NodeProperties.of(config, id, port, voterPorts, disk.root())), port);
                })
                .toList();
        cluster.machines().forEach(Machine::start);
        waitForReadyBrokers();
        if (FeatureVersions.isFixed(config)) {
            FeatureVersions.raise(this);
            ensureConsistentMetadata();
        }
    }

    @Override
    public boolean started() {
        return !nodes.isEmpty();
    }

    @Override
    public void stop() {
        stopped = true;
        cluster.close();
    }

    @Override
    public boolean stopped() {
        return stopped;
    }

    @Override
    public void shutdownBroker(int brokerId) {
        nodes.get(brokerId).machine().stop();
    }

    /** Waits for the broker, as Kafka's does, except while too few run to elect a metadata leader. */
    @Override
    public void startBroker(int brokerId) {
        nodes.get(brokerId).machine().start();
        cluster.awaitReady();
    }

    @Override
    public void waitForReadyBrokers() {
        cluster.awaitReady();
    }

    @Override
    public void waitTopicCreation(String topic, int partitions) {
        awaitEvery(
                "know " + partitions + " partitions of " + topic,
                node -> node.topic(topic)
                        .filter(info -> info.partitions() == partitions)
                        .isPresent());
    }

    @Override
    public void waitTopicDeletion(String topic) {
        TopicPartition first = new TopicPartition(topic, 0);
        awaitEvery(
                "delete " + topic,
                node -> node.topic(topic).isEmpty() && node.replica(first).isEmpty() && !node.hasFiles(first));
    }

    @Override
    public void ensureConsistentMetadata() {
        cluster.awaitMetadata();
    }

    @Override
    public void waitAcls(AclBindingFilter filter, Collection<AccessControlEntry> entries) throws InterruptedException {
        try (Admin admin = admin()) {
            waitForCondition(
                    () -> admin.describeAcls(filter).values().get().stream()
                            .map(AclBinding::entry)
                            .collect(Collectors.toSet())
                            .equals(Set.copyOf(entries)),
                    WAIT_MS,
                    "the ACLs of " + filter + " are " + entries);
        }
        ensureConsistentMetadata();
    }

    private void awaitEvery(String what, Predicate<Node> condition) {
        Waits.until(
                () -> "every running broker to " + what,
                () -> nodes.stream().filter(node -> node.running().isPresent()).allMatch(condition));
    }

    @Override
    public ClusterConfig config() {
        return config;
    }

    @Override
    public Type type() {
        return Type.CO_KRAFT;
    }

    @Override
    public String clusterId() {
        return cluster.reachable().get(0).image().clusterId();
    }

    @Override
    public ListenerName clientListener() {
        return config.brokerListenerName();
    }

    @Override
    public ListenerName controllerListenerName() {
        return config.controllerListenerName();
    }

    @Override
    public String bootstrapServers() {
        return nodes.stream().map(node -> Port.HOST + ":" + node.clientPort()).collect(Collectors.joining(","));
    }

    @Override
    public List<Integer> brokerBoundPorts() {
        return nodes.stream().map(Node::clientPort).toList();
    }

    @Override
    public Set<Integer> brokerIds() {
        return nodes.stream().map(Node::id).collect(Collectors.toSet());
    }

    @Override
    public Set<Integer> controllerIds() {
        return brokerIds();
    }

    @Override
    public Map<Integer, KafkaBroker> brokers() {
        Map<Integer, KafkaBroker> brokers = new TreeMap<>();
        nodes.forEach(node -> brokers.put(node.id(), BrokerFacade.of(node, this)));
        return brokers;
    }

    @Override
    public Set<GroupProtocol> supportedGroupProtocols() {
        return Set.of(GroupProtocol.CLASSIC, GroupProtocol.CONSUMER);
    }

    @Override
    public Map<String, Object> setClientSslConfig(Map<String, Object> properties) {
        if (config.brokerSecurityProtocol().name().endsWith("SSL")) {
            throw new UnsupportedOperationException("NodeProperties sets up no TLS");
        }
        return properties;
    }

    @Override
    public void restartBroker(int brokerId, Map<String, Object> properties) {
        throw new UnsupportedOperationException("The test kit's brokers keep their properties");
    }

    @Override
    public void restartBrokersWithSwappedClientListenerPorts(int first, int second) {
        throw new UnsupportedOperationException("The test kit's brokers keep their ports");
    }

    @Override
    public String bootstrapControllers() {
        throw new UnsupportedOperationException("Flotilla has no separate controllers");
    }

    @Override
    public Map<Integer, ControllerServer> controllers() {
        throw new UnsupportedOperationException("Flotilla has no separate controllers");
    }

    @Override
    public Optional<FaultHandlerException> firstFatalException() {
        throw new UnsupportedOperationException("Flotilla has no FaultHandler");
    }

    @Override
    public Optional<FaultHandlerException> firstNonFatalException() {
        throw new UnsupportedOperationException("Flotilla has no FaultHandler");
    }
}
