package io.flotilla.itests.upgrades;

import static io.flotilla.itests.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ShareConsumers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/**
 * What data directories hold from format version 3 on, beside the {@link Fixture}: transactions, a user, an ACL, a quota, a consumer
 * group, a share group with its configuration, and a tiered topic. Change nothing here that an old fixture would contradict.
 */
final class FeatureFixture {
    static final int SINCE_FORMAT = 3;
    static final String TOPIC_PREFIX = "feature-";

    private static final TopicPartition LEDGER = new TopicPartition("feature-ledger", 0);
    private static final TopicPartition RECEIPTS = new TopicPartition("feature-receipts", 0);
    private static final TopicPartition QUEUE = new TopicPartition("feature-queue", 0);
    private static final TopicPartition TIERED = new TopicPartition("feature-tiered", 0);
    private static final String[] JOBS = Clients.numbered("job ", 5);
    private static final String[] HISTORY = Clients.numbered("history ".repeat(100), 100);
    private static final String BROKER_SECRET = "only-for-this-fixture";
    private static final String PASSWORD = "secret";
    private static final ClientQuotaEntity ALICE = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "alice"));
    private static final AclBinding ACL = new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, TOPIC_PREFIX, PatternType.PREFIXED),
            new AccessControlEntry("User:alice", "*", AclOperation.READ, AclPermissionType.ALLOW));

    private final Clients clients;
    private final short replicas;

    FeatureFixture(Clients clients) {
        this(clients, 1);
    }

    FeatureFixture(Clients clients, int replicas) {
        this.clients = clients;
        this.replicas = (short) replicas;
    }

    /** The broker properties for a fixture in {@code data}. Its object store lies there too, so that one zip file holds both. */
    static Map<String, String> properties(Path data) throws IOException {
        Map<String, String> properties = new HashMap<>(Fixture.PROPERTIES);
        properties.put("transaction.state.log.num.partitions", "1");
        properties.put("transactional.id.expiration.ms", "2147483647");
        properties.put("share.coordinator.state.topic.num.partitions", "1");
        properties.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        properties.put("super.users", "User:ANONYMOUS");
        properties.put("inter.broker.secret", BROKER_SECRET);
        properties.put("remote.log.storage.system.enable", "true");
        properties.put("remote.storage.url", "file://" + Files.createDirectories(data.resolve("bucket")));
        return properties;
    }

    /** The broker properties that add a listener for logins to a test broker's own. */
    static Map<String, String> listeners(int port, String loginAddress) {
        return Map.of(
                "listeners",
                "PLAINTEXT://127.0.0.1:" + port + ",SASL_PLAINTEXT://" + loginAddress,
                "inter.broker.secret",
                BROKER_SECRET);
    }

    /** The client properties with which alice logs in there. */
    static Map<String, Object> login(String password) {
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                ScramLoginModule.class.getName() + " required username=\"alice\" password=\"" + password + "\";");
    }

    void write() throws Exception {
        Map<String, String> kept = Map.of("retention.ms", "-1");
        Map<String, String> tiered = Map.of(
                "retention.ms",
                "-1",
                "segment.bytes",
                "16384",
                "remote.storage.enable",
                "true",
                "local.retention.bytes",
                "1");
        try (Admin admin = clients.admin()) {
            // Each batch closes a segment, so from format version 4 on the aborted transaction is in a file.
            Map<String, String> rolled = Map.of("retention.ms", "-1", "segment.ms", "1");
            get(admin.createTopics(List.of(
                            topic(LEDGER, rolled), topic(RECEIPTS, kept), topic(QUEUE, kept), topic(TIERED, tiered)))
                    .all());
            ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
            get(admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("alice", scram, PASSWORD)))
                    .all());
            get(admin.createAcls(List.of(ACL)).all());
            ClientQuotaAlteration.Op rate = new ClientQuotaAlteration.Op("producer_byte_rate", 1024.0);
            get(admin.alterClientQuotas(List.of(new ClientQuotaAlteration(ALICE, List.of(rate))))
                    .all());
            try (KafkaProducer<String, String> producer = clients.producer(Map.of("linger.ms", 0))) {
                for (String value : HISTORY) {
                    producer.send(new ProducerRecord<>(TIERED.topic(), value)).get();
                }
            }
            Await.until("local retention has dropped segments", () -> localStart(admin) > 0);
        }
        writeTransactions();
        writeGroups();
    }

    private NewTopic topic(TopicPartition partition, Map<String, String> settings) {
        return new NewTopic(partition.topic(), 1, replicas).configs(settings);
    }

    private void writeTransactions() throws Exception {
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("transactional.id", "teller"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(LEDGER.topic(), "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(LEDGER.topic(), "committed")).get();
            producer.commitTransaction();
            // From format version 5 on, this transaction reserves the ledger.
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(RECEIPTS.topic(), "committed")).get();
            producer.commitTransaction();
        }
    }

    private void writeGroups() throws Exception {
        clients.produce(QUEUE, JOBS);
        try (KafkaConsumer<String, String> member =
                clients.consumer(Map.of("group.id", "members", "group.protocol", "consumer"))) {
            member.subscribe(List.of(QUEUE.topic()));
            Clients.poll(member, JOBS.length);
            member.commitSync();
        }
        try (KafkaShareConsumer<String, String> worker = new ShareConsumers(clients, "workers", QUEUE.topic())
                .configure(Map.of())
                .join()) {
            Await.until("the worker has jobs", () -> {
                var jobs = worker.poll(Duration.ofMillis(100));
                jobs.forEach(job ->
                        worker.acknowledge(job, job.offset() == 2 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT));
                return !jobs.isEmpty();
            });
            worker.commitSync();
        }
    }

    /** Fails unless the broker serves all that {@link #write} wrote. The transactional id itself may have expired. */
    void assertWhole() throws Exception {
        try (Admin admin = clients.admin()) {
            assertThat(get(admin.describeUserScramCredentials().users())).containsExactly("alice");
            assertThat(get(admin.describeAcls(AclBindingFilter.ANY).values()))
                    .filteredOn(acl -> acl.entry().principal().equals("User:alice"))
                    .containsExactly(ACL);
            assertThat(get(admin.describeClientQuotas(ClientQuotaFilter.all()).entities()))
                    .isEqualTo(Map.of(ALICE, Map.of("producer_byte_rate", 1024.0)));
            assertThat(get(admin.describeConsumerGroups(List.of("members")).all())
                            .get("members")
                            .type())
                    .isEqualTo(GroupType.CONSUMER);
            assertThat(get(admin.listConsumerGroupOffsets("members").partitionsToOffsetAndMetadata())
                            .get(QUEUE)
                            .offset())
                    .isEqualTo(JOBS.length);
            ConfigResource workers = new ConfigResource(ConfigResource.Type.GROUP, "workers");
            assertThat(get(admin.describeConfigs(List.of(workers)).all())
                            .get(workers)
                            .get("share.auto.offset.reset")
                            .value())
                    .isEqualTo("earliest");
            var progress = get(admin.listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                            .partitionsToOffsetInfo("workers"))
                    .get(QUEUE);
            assertThat(progress.startOffset()).isEqualTo(2);
            assertThat(progress.lag()).contains(1L);
            assertThat(localStart(admin)).isPositive();
        }
        Clients committed = new Clients(clients.bootstrap(), Map.of("isolation.level", "read_committed"));
        assertThat(Clients.values(committed.consumeAll(LEDGER.topic()))).containsExactly("committed");
        assertThat(Clients.values(clients.consumeAll(TIERED.topic()))).containsExactly(HISTORY);
    }

    /** Fails unless alice's password is valid, and her ACL lets her read but not write. */
    static void assertAliceOnlyReads(String loginAddress) {
        Clients alice = new Clients(loginAddress, login(PASSWORD));
        assertThat(Clients.values(alice.consumeAll(QUEUE.topic()))).containsExactly(JOBS);
        assertThatThrownBy(() -> alice.plus("enable.idempotence", false).produce(QUEUE, "forbidden"))
                .hasCauseInstanceOf(TopicAuthorizationException.class);
    }

    private static long localStart(Admin admin) throws Exception {
        return get(admin.listOffsets(Map.of(TIERED, OffsetSpec.earliestLocal())).partitionResult(TIERED))
                .offset();
    }
}
