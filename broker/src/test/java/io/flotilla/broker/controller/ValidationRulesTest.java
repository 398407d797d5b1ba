package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.read.ConfigSource;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.FeatureSupport;
import io.flotilla.broker.metadata.mirror.MirroredSettings;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.DescribeConfigsResponse;
import io.flotilla.wire.message.RegisterBrokerRequest;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ValidationRulesTest {
    private static final String VALUES = "confluent.value.schema.validation";
    private static final String STRATEGY = "confluent.key.subject.name.strategy";

    private final Controllers controller = Controllers.withBrokers(2);

    private void register(int broker, boolean withRegistry) {
        register(broker, withRegistry, FeatureSupport.ofThisRelease(true));
    }

    private void register(int broker, boolean withRegistry, FeatureSupport release) {
        RegisterBrokerRequest request = RegisterBrokerRequest.builder()
                .brokerId(broker)
                .incarnation(100)
                .clusterId(null)
                .host("host-" + broker)
                .port(9092)
                .features(
                        (withRegistry ? release.servingSchemas() : release).toList(RegisterBrokerRequest.Feature::new))
                .holdsLevels(true)
                .build();
        controller.run(machine -> machine.registerBroker(request));
    }

    private static CreateTopicsRequest.Topic topic(String name, Map<String, String> configs) {
        return CreateTopicsRequest.Topic.builder()
                .name(name)
                .numPartitions(1)
                .replicationFactor((short) 1)
                .configs(configs.entrySet().stream()
                        .map(entry -> new CreateTopicsRequest.Config(entry.getKey(), entry.getValue()))
                        .toList())
                .build();
    }

    /** Returns why it is refused, or null. */
    private String create(Map<String, String> configs) {
        var request = CreateTopicsRequest.builder()
                .topics(List.of(topic("t", configs)))
                .build();
        return controller
                .run(machine -> machine.createTopics(request))
                .topics()
                .get(0)
                .errorMessage();
    }

    private String set(Map<String, String> configs) {
        var entries = configs.entrySet().stream()
                .map(entry -> new AlterConfigsRequest.Config(entry.getKey(), entry.getValue()))
                .toList();
        var request = new AlterConfigsRequest(
                List.of(new AlterConfigsRequest.Resource(ConfigResource.TOPIC, "t", entries)), false);
        return controller
                .run(machine -> machine.alterConfigs(request))
                .responses()
                .get(0)
                .errorMessage();
    }

    @Test
    void aTableNeedsACatalogAndPerhapsTheRegistry() {
        FeatureSupport withCatalog = FeatureSupport.ofThisRelease(true).writingTables();
        Map<String, String> raw = Map.of("iceberg.mode", "raw");
        register(0, true, withCatalog);
        register(1, true);
        assertThat(create(raw)).contains("none on [1]", "iceberg.catalog.uri");
        var restore = new ClusterRestoreRecord(new UUID(1, 1), new UUID(2, 2), 1, List.of(7L), new UUID(0, 0), 0);
        assertThat(controller
                        .run(machine -> machine.restoreTopic(topic("r", raw), restore, false))
                        .errorMessage())
                .isNull();

        register(1, false, withCatalog);
        assertThat(create(raw)).isNull();
        assertThat(set(Map.of("iceberg.mode", "schema"))).contains("schema.registry.listener");
        assertThat(set(Map.of("iceberg.table", "a/../b"))).contains("letters, digits");
        var internal = CreateTopicsRequest.builder()
                .topics(List.of(topic("__consumer_offsets", raw)))
                .build();
        assertThat(controller
                        .run(machine -> machine.createTopics(internal))
                        .topics()
                        .get(0)
                        .errorMessage())
                .contains("is internal");

        register(1, false);
        assertThat(set(Map.of("iceberg.mode", "raw", "retention.ms", "5"))).isNull();
    }

    @Test
    void aLinkLeavesTablesToTheOperator() {
        MirroredSettings settings = MirroredSettings.of(List.of(DescribeConfigsResponse.Config.builder()
                .name("iceberg.table")
                .value("theirs")
                .configSource(ConfigSource.DYNAMIC_TOPIC_CONFIG.code())
                .build()));
        Map<String, String> own = Map.of("iceberg.mode", "raw");

        assertThat(settings.appliedTo(own)).isEqualTo(own);
    }

    @Test
    void validationNeedsTheRegistryOfEveryBroker() {
        register(0, true);
        register(1, false);
        assertThat(create(Map.of(VALUES, "true"))).contains("it is off on [1]", "schema.registry.listener");
        assertThat(create(Map.of(VALUES, "false"))).isNull();
        assertThat(set(Map.of(STRATEGY, "RecordNameStrategy"))).contains("it is off on [1]");

        register(1, true);
        assertThat(set(Map.of(STRATEGY, "com.example.Own"))).contains("must be TopicNameStrategy");
        assertThat(set(Map.of(VALUES, "true", "errors.deadletterqueue.group.enable", "true")))
                .contains("dead-letter");
        assertThat(set(Map.of(VALUES, "true", STRATEGY, "io.confluent.kafka.serializers.subject.RecordNameStrategy")))
                .isNull();

        register(1, false);
        assertThat(set(Map.of(VALUES, "true", "retention.ms", "5"))).isNull();
        assertThat(set(Map.of())).isNull();
    }

    @Test
    void aRestoreKeepsValidationWithoutARegistry() {
        register(0, false);
        register(1, false);
        var restore = new ClusterRestoreRecord(new UUID(1, 1), new UUID(2, 2), 1, List.of(7L), new UUID(0, 0), 0);
        assertThat(controller
                        .run(machine -> machine.restoreTopic(topic("t", Map.of(VALUES, "true")), restore, false))
                        .errorMessage())
                .isNull();
        assertThat(controller.image().topic("t").configs()).containsEntry(VALUES, "true");
    }

    @Test
    void aLinkLeavesValidationToTheOperator() {
        MirroredSettings settings = MirroredSettings.of(List.of(DescribeConfigsResponse.Config.builder()
                .name(VALUES)
                .value("true")
                .configSource(ConfigSource.DYNAMIC_TOPIC_CONFIG.code())
                .build()));
        assertThat(settings.ignored())
                .extracting(MirroredSettings.Skipped::name)
                .containsExactly(VALUES);
        Map<String, String> own = Map.of("confluent.key.schema.validation", "true");
        assertThat(settings.appliedTo(own)).isEqualTo(own);
    }
}
