package io.flotilla.itests.upgrades;

import static io.flotilla.itests.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.Feature;
import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Load;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.SecuredCluster;
import io.flotilla.itests.harness.Site;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.itests.objectstore.Backup;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Upgrades a primary and its standby from the last release, rolls both back, and upgrades them for good. Both have TLS, SCRAM and ACLs.
 * A producer runs throughout. After each restart a group commits, a job becomes a dead letter, and the standby and the backup get both.
 */
@Tag("full")
final class SecuredUpgradeTest {
    private static final Map<String, String> HELD = Map.of("feature.auto.upgrade.enable", "false");
    private static final String ORDERS = "shop.orders";
    private static final TopicPartition JOBS = new TopicPartition("shop.jobs", 0);
    private static final String LETTERS = "shop.letters";
    private static final String BILLING = "shop.billing";
    private static final String WORKERS = "shop.workers";
    private static final int PARTITIONS = 3;

    private final Path store = TestDirectory.empty("secured-upgrade-store");
    private final List<SecuredCluster> clusters = new ArrayList<>();

    /** One for each step. Each is also a dead letter, and {@link #BILLING} has committed the offset after the last. */
    private final List<String> jobs = new ArrayList<>();

    private SecuredCluster primary;
    private SecuredCluster standby;
    private Account shop;

    @AfterEach
    void close() {
        clusters.forEach(SecuredCluster::close);
    }

    @Test
    void anUpgradeAndItsRollbackKeepEveryRecordOffsetDeadLetterAndBackup() throws Exception {
        Release previous = Release.last();
        startPrimary(previous);
        startStandby(previous);

        Load load = new Load(shop.clients(), ORDERS, PARTITIONS, 100);
        try (load) {
            load.start();
            step();
            roll(standby, Release.PRESENT, HELD);
            roll(primary, Release.PRESENT, HELD);
            assertFormatVersion(Release.LAST_FORMAT);

            roll(primary, previous, Map.of());
            roll(standby, previous, Map.of());

            // This time the standby goes last, so that the last release also mirrors the new format.
            roll(primary, Release.PRESENT, Map.of());
            roll(standby, Release.PRESENT, Map.of());
            assertFormatVersion(Feature.FORMAT.highest());
            step();
        }
        assertWhole(shop.clients(), load);
        assertThat(shop.cli().out("group redrive " + WORKERS + " --allow-duplicates --unverified send"))
                .contains("to send " + jobs.size() + " jobs");
        Await.untilAsserted(() -> load.assertStored(standby.admin().clients()));
        Backup.await(primary.admin().cli());
        primary.brokers().assertLogsClean();
        standby.brokers().assertLogsClean();
        primary.close();

        standby.admin().cli().out("mirror failover primary --yes --newest-offsets");
        // The application's rights came over the link.
        standby.admin().cli().reading(shop.password() + "\n").out("user create " + shop.name());
        Account shopAtStandby = Account.create(
                shop.name(), standby.brokers().bootstrap(), TestDirectory.empty("secured-upgrade-login"));
        standby.awaitLogin(shopAtStandby);
        assertWhole(shopAtStandby.clients(), load);
        standby.close();

        SecuredCluster restored = start("restored", 3, Release.PRESENT, storeProperties());
        restored.admin().cli().out("cluster restore --yes --newest-offsets");
        assertWhole(restored.admin().clients(), load);
    }

    private SecuredCluster start(String name, int brokers, Release release, Map<String, String> properties) {
        Map<String, String> all = new HashMap<>(properties);
        all.put("share.coordinator.state.topic.num.partitions", "2");
        SecuredCluster cluster =
                new SecuredCluster("secured-upgrade-" + name, Site.onLoopback(brokers), release, _ -> all);
        clusters.add(cluster);
        return cluster;
    }

    private Map<String, String> storeProperties() {
        return Map.of(
                "remote.log.storage.system.enable", "true",
                "remote.storage.url", "file://" + store,
                "remote.storage.upload.interval.ms", "1000",
                "remote.storage.backup.interval.ms", "1000");
    }

    private void startPrimary(Release release) throws Exception {
        primary = start("primary", 3, release, storeProperties());
        shop = primary.createUser("shop");
        shop.clients().createTopic(ORDERS, PARTITIONS, Map.of("backup.enable", "true"));
        shop.clients().createTopic(JOBS.topic(), 1, Map.of("backup.enable", "true"));
        shop.clients()
                .createTopic(
                        LETTERS, 1, Map.of("backup.enable", "true", "errors.deadletterqueue.group.enable", "true"));
        shop.cli()
                .out("group alter " + WORKERS
                        + " -c share.auto.offset.reset=earliest -c errors.deadletterqueue.topic.name=" + LETTERS
                        + " -c errors.deadletterqueue.copy.record.enable=true");
    }

    /** With the rights and the link that the last release's manual asks for. */
    private void startStandby(Release release) {
        Cli admin = primary.admin().cli();
        admin.out("acl create --user mirror --topic * --operation read,describe_configs");
        admin.out("acl create --user mirror --group * --cluster --operation describe,describe_configs");
        Map<String, String> properties =
                new HashMap<>(primary.createUser("mirror").linkProperties("primary"));
        properties.put("mirror.sync.interval.ms", "200");
        standby = start("standby", 1, release, properties);
        standby.admin().cli().out("mirror create primary --topics .* --groups .* --acls");
    }

    private void roll(SecuredCluster cluster, Release release, Map<String, String> properties) throws Exception {
        for (int id = 1; id <= cluster.brokers().brokers(); id++) {
            cluster.restart(id, release, properties);
            step();
        }
    }

    private void step() throws Exception {
        assertOffsetAndLetters(shop.clients());
        String job = "job" + jobs.size();
        jobs.add(job);
        shop.clients().produce(JOBS, job);
        reject(job);
        try (Admin admin = shop.clients().admin()) {
            get(admin.alterConsumerGroupOffsets(BILLING, Map.of(JOBS, new OffsetAndMetadata(jobs.size())))
                    .all());
        }
        Await.untilAsserted(() -> assertOffsetAndLetters(shop.clients()));
        Await.untilAsserted(() -> assertOffsetAndLetters(standby.admin().clients()));
        for (String topic : List.of(ORDERS, JOBS.topic(), LETTERS)) {
            Await.untilAsserted(() -> primary.admin().cli().out("backup verify " + topic));
        }
    }

    /** Fails if the queue delivers any other job, such as one that an earlier step has finished. */
    private void reject(String job) {
        Map<String, Object> settings = shop.settings();
        settings.putAll(Map.of("group.id", WORKERS, "share.acknowledgement.mode", "explicit"));
        try (var worker = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of(JOBS.topic()));
            var delivered = worker.poll(Await.SOON);
            assertThat(delivered).extracting(record -> record.value()).containsExactly(job);
            delivered.forEach(record -> worker.acknowledge(record, AcknowledgeType.REJECT));
            assertThat(worker.commitSync().values())
                    .allSatisfy(error -> assertThat(error).isEmpty());
        }
    }

    private void assertOffsetAndLetters(Clients clients) throws Exception {
        try (Admin admin = clients.admin()) {
            var offsets = get(admin.listConsumerGroupOffsets(BILLING).partitionsToOffsetAndMetadata());
            assertThat(offsets.getOrDefault(JOBS, new OffsetAndMetadata(0)).offset())
                    .isEqualTo(jobs.size());
        }
        assertThat(Clients.values(clients.consumeAll(LETTERS))).isEqualTo(jobs);
    }

    private void assertWhole(Clients clients, Load load) throws Exception {
        load.assertStored(clients);
        assertThat(Clients.values(clients.consumeAll(JOBS.topic()))).isEqualTo(jobs);
        assertOffsetAndLetters(clients);
    }

    private void assertFormatVersion(int expected) {
        for (SecuredCluster cluster : List.of(primary, standby)) {
            Await.untilAsserted(
                    () -> assertThat(cluster.admin().clients().formatVersion(1)).isEqualTo(expected));
        }
    }
}
