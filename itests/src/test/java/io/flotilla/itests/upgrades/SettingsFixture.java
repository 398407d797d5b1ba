package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.Feature;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.AlterConfigsResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;

/**
 * What the metadata holds from format version 5 on: a queue's backoff and delay, an Iceberg topic, and an ACL for a group of users. Version 6
 * adds settings of the cluster and of topics, version 7 keys of topic rules, and version 8 the disk ceiling.
 * Change nothing here that an old fixture would contradict.
 */
record SettingsFixture(Clients clients) {
    static final int SINCE_FORMAT = 5;

    private static final ConfigResource QUEUE = new ConfigResource(ConfigResource.Type.GROUP, "patient-workers");
    private static final Map<String, String> QUEUE_SETTINGS = Map.of(
            "share.redelivery.backoff.ms", "1000",
            "share.redelivery.backoff.max.ms", "60000",
            "share.delivery.delay.ms", "5000");
    private static final ConfigResource TOPIC =
            new ConfigResource(ConfigResource.Type.TOPIC, FeatureFixture.TOPIC_PREFIX + "iceberg");
    private static final Map<String, String> TOPIC_SETTINGS = Map.of(
            "iceberg.mode", "raw",
            "iceberg.table", "lake.orders",
            "iceberg.hold.ms", "3600000",
            "iceberg.hold.bytes", "1048576");
    static final Map<String, String> CLUSTER_SETTINGS = Map.of(
            "default.replication.factor", "1",
            "log.cleanup.paused", "false",
            "remote.storage.delete.delay.ms",
                    Long.toString(Duration.ofDays(36_500).toMillis()),
            "topic.rules", "[{\"match\":\"forbidden\",\"refuse\":\"reserved\"}]");
    static final String DISK_CEILING = "replica.rebalance.disk.ceiling.percent";
    private static final String FORMAT_7_RULES = "[{\"match\":\"forbidden\",\"refuse\":\"reserved\"},"
            + "{\"match\":\"bounded\",\"total-partitions\":2,\"total-size\":\"1024\",\"iceberg-table\":\"lake.*\"}]";
    private static final ConfigResource HELD_TOPIC =
            new ConfigResource(ConfigResource.Type.TOPIC, FeatureFixture.TOPIC_PREFIX + "held");
    private static final String IMPLICIT = "retention.hold.bytes";
    private static final Map<String, String> FORMAT_6_SETTINGS = Map.ofEntries(
            Map.entry("retention.ms", "1"),
            Map.entry("retention.hold.groups", "absent"),
            Map.entry("retention.hold.ms", "3600000"),
            Map.entry(IMPLICIT, "1048576"),
            Map.entry("iceberg.partitioning", "month"),
            Map.entry("iceberg.upkeep", "on"),
            Map.entry("iceberg.default.schema", "latest"),
            Map.entry("iceberg.continue", "0123abcd"),
            Map.entry("message.format.version", "3.0-IV1"),
            Map.entry("message.downconversion.enable", "false"),
            Map.entry("message.timestamp.difference.max.ms", "1000"));
    private static final String ANALYSTS = "Group:analysts";

    /** The writing broker needs a catalog's address, but no catalog: a table keeps its progress outside the cluster. */
    static Map<String, String> properties() {
        return Map.of("iceberg.catalog.uri", "http://127.0.0.1:" + FreePorts.one());
    }

    void write() throws Exception {
        Cli cli = new Cli(clients);
        cli.out("group alter " + QUEUE.name() + options(QUEUE_SETTINGS));
        cli.out("topic create " + TOPIC.name() + " -p 1" + options(TOPIC_SETTINGS));
        CLUSTER_SETTINGS.entrySet().forEach(setting -> cli.out("cluster config set " + setting));
        cli.out("acl create --principal " + ANALYSTS + " --operation read --topic " + TOPIC.name());
        // A slow producer would exceed this limit.
        Map<String, String> timestampLimit = Map.of("message.timestamp.difference.max.ms", "1000");
        Map<String, String> atCreation = new HashMap<>(FORMAT_6_SETTINGS);
        atCreation.keySet().removeAll(timestampLimit.keySet());
        cli.out("topic create " + HELD_TOPIC.name() + " -p 1" + options(atCreation));
        clients.produce(new TopicPartition(HELD_TOPIC.name(), 0), "unread");
        cli.out("topic alter " + HELD_TOPIC.name() + options(timestampLimit));
        // A setting that guards data survives its omission, and becomes implicit.
        List<AlterConfigsRequest.Config> others = FORMAT_6_SETTINGS.entrySet().stream()
                .filter(setting -> !setting.getKey().equals(IMPLICIT))
                .map(setting -> new AlterConfigsRequest.Config(setting.getKey(), setting.getValue()))
                .toList();
        var topic = new AlterConfigsRequest.Resource(HELD_TOPIC.type().id(), HELD_TOPIC.name(), others);
        try (KafkaClient client = KafkaClient.connect(clients.bootstrap(), Await.SOON.toMillis())) {
            client.call(new AlterConfigsRequest(List.of(topic), false), AlterConfigsResponse.class);
        }
        cli.out("cluster config set topic.rules=" + FORMAT_7_RULES);
        Await.untilAsserted(() -> assertSinceFormat6(Feature.FORMAT.highest()));
        cli.out("cluster config set " + DISK_CEILING + "=99");
        Await.untilAsserted(this::assertSinceFormat8);
    }

    private static String options(Map<String, String> settings) {
        return settings.entrySet().stream().map(setting -> " -c " + setting).collect(Collectors.joining());
    }

    void assertWhole() throws Exception {
        try (Admin admin = clients.admin()) {
            assertSettings(admin, QUEUE, QUEUE_SETTINGS);
            assertSettings(admin, TOPIC, TOPIC_SETTINGS);
            assertThat(Clients.get(admin.describeAcls(AclBindingFilter.ANY).values()))
                    .filteredOn(acl -> acl.entry().principal().equals(ANALYSTS))
                    .extracting(acl -> acl.pattern().name())
                    .containsExactly(TOPIC.name());
        }
    }

    void assertSinceFormat6(int formatVersion) throws Exception {
        Map<String, String> clusterSettings = new HashMap<>(CLUSTER_SETTINGS);
        if (formatVersion >= 7) {
            clusterSettings.put("topic.rules", FORMAT_7_RULES);
            assertThat(new Cli(clients).failure("topic create bounded -p 3 -c retention.bytes=1024"))
                    .contains("total-partitions is 2", "total-size is 1.0 KiB");
        }
        try (Admin admin = clients.admin()) {
            assertSettings(admin, new ConfigResource(ConfigResource.Type.BROKER, ""), clusterSettings);
            assertThat(assertSettings(admin, HELD_TOPIC, FORMAT_6_SETTINGS)
                            .get(IMPLICIT)
                            .isDefault())
                    .isTrue();
        }
        assertThat(Clients.values(clients.consumeAll(HELD_TOPIC.name()))).containsExactly("unread");
        assertThat(new Cli(clients).failure("topic create forbidden")).contains("reserved");
    }

    void assertSinceFormat8() throws Exception {
        try (Admin admin = clients.admin()) {
            assertSettings(admin, new ConfigResource(ConfigResource.Type.BROKER, ""), Map.of(DISK_CEILING, "99"));
        }
    }

    private static Config assertSettings(Admin admin, ConfigResource resource, Map<String, String> expected)
            throws Exception {
        Config config =
                Clients.get(admin.describeConfigs(List.of(resource)).all()).get(resource);
        expected.forEach(
                (name, value) -> assertThat(config.get(name).value()).as(name).isEqualTo(value));
        return config;
    }
}
