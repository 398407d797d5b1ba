package io.flotilla.kafkatests;

import static io.flotilla.testkit.internal.Port.HOST;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ClientTelemetryTest;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.test.JaasUtils;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.server.config.ReplicationConfigs;

/** Turns the cluster that a test asks for into the properties of each broker. */
final class NodeProperties {
    /** Names in Kafka's tests that are no broker properties. Kafka ignores them; Flotilla would refuse to start. */
    private static final Set<String> MISTAKES = Set.of(
            "file.delete.delay.ms",
            "log.unclean.leader.election.enable",
            ReplicationConfigs.REPLICA_FETCH_RESPONSE_MAX_BYTES_DOC);

    private NodeProperties() {}

    /** Returns the properties of one broker. Every broker votes on the metadata; ids start at 0, as in Kafka's tests. */
    static Map<String, String> of(ClusterConfig cluster, int id, int clientPort, List<Integer> voterPorts, Path root) {
        for (int other : cluster.perServerOverrideProperties().keySet()) {
            if (other >= voterPorts.size()) {
                throw new UnsupportedOperationException("The test configures a separate controller, node " + other);
            }
        }
        Map<String, String> properties = new TreeMap<>();
        properties.put("node.id", String.valueOf(id));
        String clients = cluster.brokerListenerName().value();
        String voters = cluster.controllerListenerName().value();
        properties.put(
                "listeners",
                "%s://%s:%d,%s://%s:%d".formatted(clients, HOST, clientPort, voters, HOST, voterPorts.get(id)));
        properties.put(
                "listener.security.protocol.map",
                "%s:%s,%s:%s"
                        .formatted(
                                clients,
                                cluster.brokerSecurityProtocol(),
                                voters,
                                cluster.controllerSecurityProtocol()));
        properties.put("inter.broker.listener.name", clients);
        properties.put("controller.listener.names", voters);
        properties.put(
                "controller.quorum.voters",
                IntStream.range(0, voterPorts.size())
                        .mapToObj(voter -> voter + "@" + HOST + ":" + voterPorts.get(voter))
                        .collect(Collectors.joining(",")));
        properties.put(
                "log.dirs",
                IntStream.range(0, cluster.numDisksPerBroker())
                        .mapToObj(disk -> root.resolve(id + "-" + disk).toString())
                        .collect(Collectors.joining(",")));
        properties.put("num.network.threads", "1");
        // As in Kafka, whose tests expect replicas and leaders to stay where they are.
        properties.put("auto.replica.rebalance.enable", "false");
        properties.put("leader.imbalance.check.interval.seconds", "300");
        properties.put("replica.rebalance.disk.ceiling.percent", "100");
        properties.put("log.cleaner.dedupe.buffer.size", String.valueOf(2 << 20));
        properties.put("feature.auto.upgrade.enable", String.valueOf(!FeatureVersions.isFixed(cluster)));
        if (cluster.brokerSecurityProtocol() == SecurityProtocol.SASL_PLAINTEXT) {
            properties.putAll(saslAndAcls());
        }
        properties.putAll(cluster.serverProperties());
        properties.putAll(cluster.perServerOverrideProperties().getOrDefault(id, Map.of()));
        properties.keySet().removeAll(MISTAKES);
        // Kafka serves client telemetry only with a plugin; Flotilla has it built in.
        properties.remove("metric.reporters", ClientTelemetryTest.TelemetryExporter.class.getName());
        return properties;
    }

    /** The users and the authorizer that Kafka's test kit gives a SASL cluster. */
    private static Map<String, String> saslAndAcls() {
        return Map.of(
                "sasl.enabled.mechanisms", "PLAIN",
                "sasl.jaas.config",
                        "%s required user_%s=\"%s\" user_%s=\"%s\";"
                                .formatted(
                                        PlainLoginModule.class.getName(),
                                        JaasUtils.KAFKA_PLAIN_ADMIN,
                                        JaasUtils.KAFKA_PLAIN_ADMIN_PASSWORD,
                                        JaasUtils.KAFKA_PLAIN_USER1,
                                        JaasUtils.KAFKA_PLAIN_USER1_PASSWORD),
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:" + JaasUtils.KAFKA_PLAIN_ADMIN,
                "inter.broker.secret", "the secret of the test cluster");
    }
}
