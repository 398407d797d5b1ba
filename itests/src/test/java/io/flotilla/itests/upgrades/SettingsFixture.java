package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.FreePorts;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;

/**
 * What the metadata holds from format version 5 on: a queue's backoff and delay, an Iceberg topic, and an ACL for a group of users. Change
 * nothing here that an old fixture would contradict.
 */
record SettingsFixture(Clients clients) {
    static final int SINCE_FORMAT = 5;
    static final int CLUSTER_SINCE_FORMAT = 6;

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
    static final Map<String, String> CLUSTER_SETTINGS =
            Map.of("default.replication.factor", "1", "log.cleanup.paused", "false");
    private static final String ANALYSTS = "Group:analysts";

    /** The writing broker needs a catalog's address, but no catalog: a table keeps its progress outside the cluster. */
    static Map<String, String> properties() {
        return Map.of("iceberg.catalog.uri", "http://127.0.0.1:" + FreePorts.find(1)[0]);
    }

    void write() {
        Cli cli = new Cli(clients);
        cli.out("group alter " + QUEUE.name() + options(QUEUE_SETTINGS));
        cli.out("topic create " + TOPIC.name() + " -p 1" + options(TOPIC_SETTINGS));
        CLUSTER_SETTINGS.entrySet().forEach(setting -> cli.out("cluster config set " + setting));
        cli.out("acl create --principal " + ANALYSTS + " --operation read --topic " + TOPIC.name());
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

    void assertClusterSettings() throws Exception {
        try (Admin admin = clients.admin()) {
            assertSettings(admin, new ConfigResource(ConfigResource.Type.BROKER, ""), CLUSTER_SETTINGS);
        }
    }

    private static void assertSettings(Admin admin, ConfigResource resource, Map<String, String> expected)
            throws Exception {
        Config config =
                Clients.get(admin.describeConfigs(List.of(resource)).all()).get(resource);
        expected.forEach(
                (name, value) -> assertThat(config.get(name).value()).as(name).isEqualTo(value));
    }
}
