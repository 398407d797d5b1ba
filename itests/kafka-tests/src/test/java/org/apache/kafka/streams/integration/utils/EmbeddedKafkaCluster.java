package org.apache.kafka.streams.integration.utils;

import io.flotilla.kafkatests.ClusterAdapter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.server.util.MockTime;

/**
 * Flotilla's brokers under the name by which Kafka's Streams tests construct their cluster. This class precedes Kafka's
 * on the class path, and has only the members that the classes of {@code StreamsSuiteTest} use. Thread-safe.
 */
public final class EmbeddedKafkaCluster {
    /** The settings that Kafka's class gives its brokers, where they differ from a broker's defaults. */
    private static final Map<String, String> DEFAULTS = Map.of(
            "group.min.session.timeout.ms", "0",
            "group.initial.rebalance.delay.ms", "0",
            "group.streams.min.session.timeout.ms", "100",
            "group.streams.min.heartbeat.interval.ms", "100",
            "offsets.topic.num.partitions", "5",
            "offsets.topic.replication.factor", "1",
            "transaction.state.log.num.partitions", "5",
            "transaction.state.log.replication.factor", "1",
            "default.replication.factor", "1",
            "auto.create.topics.enable", "true");

    /** The tests take their records' timestamps from this clock; the brokers do not use it. */
    public final MockTime time = new MockTime(System.currentTimeMillis(), System.nanoTime());

    private final ClusterAdapter cluster;

    public EmbeddedKafkaCluster(int brokers) {
        this(brokers, new Properties());
    }

    public EmbeddedKafkaCluster(int brokers, Properties properties) {
        this(brokers, properties, Map.of());
    }

    public EmbeddedKafkaCluster(int brokers, Properties properties, Map<Integer, Map<String, String>> byBroker) {
        Map<String, String> all = new HashMap<>(DEFAULTS);
        properties.forEach((name, value) -> all.put(name.toString(), value.toString()));
        ClusterConfig config = ClusterConfig.defaultBuilder()
                .setBrokers(brokers)
                .setServerProperties(all)
                .setPerServerProperties(byBroker)
                .build();
        cluster = new ClusterAdapter(config, false);
    }

    public void start() {
        cluster.start();
    }

    public void stop() {
        cluster.stop();
    }

    public String bootstrapServers() {
        return cluster.bootstrapServers();
    }

    public void createTopics(String... topics) {
        List.of(topics).forEach(this::createTopic);
    }

    public void createTopic(String topic) {
        createTopic(topic, 1, 1);
    }

    public void createTopic(String topic, int partitions, int replicas) {
        createTopic(topic, partitions, replicas, Map.of());
    }

    public void createTopic(String topic, int partitions, int replicas, Map<String, String> settings) {
        NewTopic request = new NewTopic(topic, partitions, (short) replicas).configs(settings);
        callIgnoring(
                TopicExistsException.class,
                admin -> admin.createTopics(List.of(request)).all());
    }

    public void deleteTopics(String... topics) {
        for (String topic : topics) {
            callIgnoring(
                    UnknownTopicOrPartitionException.class,
                    admin -> admin.deleteTopics(List.of(topic)).all());
        }
    }

    public void deleteAllTopics() {
        deleteTopics(call(admin -> admin.listTopics().names()).toArray(String[]::new));
    }

    public void setGroupSessionTimeout(String group, int ms) {
        configureGroup(group, "streams.session.timeout.ms", ms);
    }

    public void setGroupHeartbeatTimeout(String group, int ms) {
        configureGroup(group, "streams.heartbeat.interval.ms", ms);
    }

    public void setGroupStandbyReplicas(String group, int replicas) {
        configureGroup(group, "streams.num.standby.replicas", replicas);
    }

    public void setGroupStreamsInitialRebalanceDelay(String group, int ms) {
        configureGroup(group, "streams.initial.rebalance.delay.ms", ms);
    }

    private void configureGroup(String group, String name, int value) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        AlterConfigOp set = new AlterConfigOp(new ConfigEntry(name, String.valueOf(value)), AlterConfigOp.OpType.SET);
        call(admin ->
                admin.incrementalAlterConfigs(Map.of(resource, List.of(set))).all());
    }

    /** Makes a request, and waits until every broker has applied its effect. */
    private <T> T call(Function<Admin, KafkaFuture<T>> request) {
        try (Admin admin = cluster.admin()) {
            return request.apply(admin)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
        } finally {
            cluster.ensureConsistentMetadata();
        }
    }

    private <T> void callIgnoring(Class<? extends ApiException> harmless, Function<Admin, KafkaFuture<T>> request) {
        try {
            call(request);
        } catch (CompletionException e) {
            if (!harmless.isInstance(e.getCause())) {
                throw e;
            }
        }
    }
}
