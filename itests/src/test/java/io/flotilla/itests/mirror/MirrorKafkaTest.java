package io.flotilla.itests.mirror;

import static io.flotilla.itests.harness.Clients.get;
import static io.flotilla.itests.mirror.KafkaShop.ARCHIVE;
import static io.flotilla.itests.mirror.KafkaShop.IDLE;
import static io.flotilla.itests.mirror.KafkaShop.LEDGER;
import static io.flotilla.itests.mirror.KafkaShop.ORDERS;
import static io.flotilla.itests.mirror.KafkaShop.PARTITIONS;
import static io.flotilla.itests.mirror.KafkaShop.PROFILES;
import static io.flotilla.itests.mirror.KafkaShop.TRIMMED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.ecosystem.SparkTest;
import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.CommittedReader;
import io.flotilla.itests.harness.KeyedLoad;
import io.flotilla.itests.harness.Load;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.RawConnection;
import io.flotilla.itests.harness.SecuredCluster;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.itests.harness.TransactionLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Mirrors three secured Kafka brokers to three Flotilla brokers, and promotes the copy. Each test continues where the last one ended. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("try") // brokers and loads only have to run
final class MirrorKafkaTest {
    private static final int BROKERS = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String AGREEMENT = "in 10 partitions: no difference";
    private static final String CREATE = "mirror create old --topics shop.* --groups .* --acls";

    private final Path sparkDirectory = TestDirectory.empty("mirror-spark");
    private final List<String> readBySpark = new ArrayList<>();
    private final Map<Group, List<ConsumerRecord<String, String>>> readByGroup = new HashMap<>();
    private SecuredKafka kafka;
    private SecuredCluster flotilla;
    private KafkaShop shop;
    private Clients source;
    private Clients target;
    private Cli cli;
    private Mirrored mirrored;

    private enum Group {
        BILLING(ORDERS, "classic"),
        AUDIT(LEDGER, "consumer");

        final String topic;
        final String protocol;

        Group(String topic, String protocol) {
            this.topic = topic;
            this.protocol = protocol;
        }

        KafkaConsumer<String, String> join(Clients clients) {
            KafkaConsumer<String, String> member = clients.consumer(Map.of(
                    "group.id",
                    name(),
                    "group.protocol",
                    protocol,
                    "isolation.level",
                    "read_committed",
                    "enable.auto.commit",
                    false,
                    "max.poll.records",
                    1));
            member.subscribe(List.of(topic));
            return member;
        }
    }

    @BeforeAll
    void start() throws Exception {
        assumeTrue(Command.of("kcat", "-V").works(), "kcat is not installed; on Debian: apt-get install kcat");
        kafka = new SecuredKafka("mirror-kafka-source", BROKERS);
        kafka.awaitReady();
        source = kafka.admin().clients();
        shop = new KafkaShop(source, BROKERS, true);
        shop.create();
        flotilla = new SecuredCluster("mirror-kafka-target", BROKERS, links());
        target = flotilla.admin().clients();
        cli = flotilla.admin().cli();
        mirrored = new Mirrored("old", source, target, cli);
    }

    private Map<String, String> links() {
        Map<String, String> all = new HashMap<>();
        for (String link : List.of("old", "password", "listener")) {
            all.putAll(kafka.mirror().linkProperties(link));
        }
        all.compute("mirror.link.password.sasl.jaas.config", (name, login) -> login.replace("secret", "secert"));
        all.put("mirror.link.listener.bootstrap.servers", kafka.certificateBootstrap());
        all.put("mirror.link.alice.bootstrap.servers", kafka.certificateBootstrap());
        all.put("mirror.link.alice.security.protocol", "SSL");
        all.put("mirror.link.alice.ssl.truststore.location", TestCertificates.CA_FILE.toString());
        all.put("mirror.link.alice.ssl.keystore.location", TestCertificates.CLIENT_FILE.toString());
        return all;
    }

    @AfterAll
    void stop() throws IOException {
        try (var _ = kafka;
                SecuredCluster started = flotilla) {
            if (started != null) {
                started.brokers().assertLogsClean();
            }
        }
    }

    @Test
    @Order(1)
    void createNamesEachMistakeUntilTheUserHasTheRightsOfTheManual() {
        Cli ofKafka = kafka.admin().cli();
        ofKafka.out("acl create --user mirror --topic shop. --prefixed --operation read");
        Await.untilAsserted(
                () -> assertThat(cli.failure(CREATE + " --dry-run")).contains("DESCRIBE_CONFIGS on the topic"));
        ofKafka.out("acl create --user mirror --topic shop. --prefixed --operation describe_configs");
        ofKafka.out("acl create --user mirror --group * --operation describe");
        Await.untilAsserted(() -> assertThat(cli.failure(CREATE + " --dry-run")).contains("DESCRIBE on the cluster"));
        ofKafka.out("acl create --user mirror --cluster --operation describe");
        ofKafka.out("acl create --user clerk --topic shop. --prefixed --operation read");
        ofKafka.out("acl create --user clerk --topic " + LEDGER + " --operation read --deny");
        Await.untilAsserted(() -> assertThat(cli.out(CREATE + " --dry-run")).contains("6 topics"));

        assertThat(cli.failure("mirror create password --topics .*")).contains("the password is wrong");
        assertThat(cli.failure("mirror create listener --topics .*")).contains("requires a client certificate");
        assertThat(cli.failure("mirror create odl --topics .*"))
                .contains("mirror.link.odl.bootstrap.servers", "only the links alice, listener, old, password");
    }

    @Test
    @Order(2)
    void bothSidesReadTheSameAfterBrokersOfBothWereKilledUnderLoad() throws Exception {
        Load orders = new Load(source, ORDERS, PARTITIONS, 10);
        KeyedLoad profiles = new KeyedLoad(source, PROFILES, 20, 10);
        TransactionLoad ledger = new TransactionLoad(source, LEDGER, PARTITIONS);
        try (orders;
                profiles;
                ledger) {
            orders.start();
            profiles.start();
            Await.until(
                    "Kafka has cleaned",
                    () -> source.consumeAll(PROFILES).get(0).offset() > 0);
            cli.out(CREATE);
            for (Group group : Group.values()) {
                try (KafkaConsumer<String, String> member = group.join(source)) {
                    readByGroup.put(group, new ArrayList<>(Clients.poll(member, 7)));
                    member.commitSync();
                }
            }
            assertThat(groupWarnings()).contains("__consumer_offsets");
            kafka.admin().cli().out("acl create --user mirror --topic __consumer_offsets --operation describe");
            Await.untilAsserted(() -> assertThat(groupWarnings()).doesNotContain("__consumer_offsets"));
            awaitProgress();
            killAndRestart();
        }
        assertThat(orders.failures()).isEmpty();
        assertThat(profiles.failures()).isEmpty();
        Await.untilAsserted(() -> assertThat(Clients.values(Mirrored.read(target, LEDGER, "read_committed")))
                .containsExactlyInAnyOrderElementsOf(ledger.committed()));
        for (String topic : List.of(ORDERS, LEDGER, TRIMMED, IDLE, ARCHIVE)) {
            mirrored.awaitCopy(topic);
            mirrored.assertSame(topic);
        }
        assertThat(target.consumeAll(ORDERS)).hasSameSizeAs(orders.acknowledged());
        assertThat(target.consumeAll(LEDGER))
                .hasSizeGreaterThan(ledger.committed().size());
        mirrored.awaitCopy(PROFILES);
        assertThat(newestOfEachKey(target))
                .hasSameSizeAs(profiles.values().keySet())
                .isEqualTo(newestOfEachKey(source));
    }

    private String groupWarnings() {
        return cli.run("mirror update old --groups .* --dry-run").orFail().errors();
    }

    /** Kills the metadata leaders of both clusters at once, and then the Flotilla broker that copies a transactional partition. */
    private void killAndRestart() throws Exception {
        ProcessCluster brokers = flotilla.brokers();
        int ofKafka = metadataLeader(source);
        int ofFlotilla = metadataLeader(target);
        kafka.kill(ofKafka);
        brokers.kill(ofFlotilla);
        awaitProgress();
        shop.trim(0, 61);
        kafka.start(ofKafka);
        brokers.startBroker(ofFlotilla);
        kafka.awaitReady();
        brokers.awaitReady(PATIENCE);
        awaitProgress();
        int copier = partition(target, LEDGER).leader().id();
        brokers.kill(copier);
        brokers.startBroker(copier);
        brokers.awaitReady(PATIENCE);
        awaitProgress();
    }

    private static int metadataLeader(Clients clients) throws Exception {
        try (Admin admin = clients.admin()) {
            return get(admin.describeMetadataQuorum().quorumInfo()).leaderId();
        }
    }

    private static TopicPartitionInfo partition(Clients clients, String topic) throws Exception {
        try (Admin admin = clients.admin()) {
            return get(admin.describeTopics(List.of(topic)).allTopicNames())
                    .get(topic)
                    .partitions()
                    .get(0);
        }
    }

    /** Waits until every partition under load has copied further records. */
    private void awaitProgress() {
        Map<String, Long> first = new HashMap<>();
        for (String topic : List.of(ORDERS, LEDGER, PROFILES)) {
            Await.untilAsserted(() -> mirrored.status(topic).get("partitions").forEach(partition -> {
                assertThat(partition.get("copiedOffset").isNumber())
                        .as("%s %s", topic, partition)
                        .isTrue();
                long copied = partition.get("copiedOffset").asLong();
                assertThat(copied)
                        .as("%s %s", topic, partition)
                        .isGreaterThan(first.computeIfAbsent(topic + partition.get("partition"), key -> copied) + 3);
            }));
        }
    }

    /** Each side compacts at its own pace, so only this is the same. */
    private static List<String> newestOfEachKey(Clients clients) {
        Map<String, ConsumerRecord<String, String>> newest = new TreeMap<>();
        clients.consumeAll(PROFILES).forEach(record -> newest.put(record.key(), record));
        return Mirrored.describe(newest.values().stream()
                .filter(record -> record.value() != null)
                .toList());
    }

    @Test
    @Order(3)
    void kcatReadsTheSame() {
        Account user = flotilla.admin();
        Command here = Command.of("kcat", "-b", user.bootstrap(), "-X", "security.protocol=SASL_SSL")
                .and("-X", "ssl.ca.location=" + TestCertificates.CA_FILE, "-X", "sasl.mechanism=SCRAM-SHA-512")
                .and("-X", "sasl.username=" + user.name(), "-X", "sasl.password=" + user.password());
        // Debian's kcat cannot log in to Kafka 4 with SCRAM.
        Command there = Command.of("kcat", "-b", kafka.plaintextBootstrap());
        for (String topic : List.of(ORDERS, LEDGER, TRIMMED, IDLE, ARCHIVE)) {
            Mirrored.assertSameWithKcat(there, here, topic);
        }
    }

    @Test
    @Order(4)
    void verifyAgrees() {
        assertThat(cli.out("mirror verify old")).contains(AGREEMENT);
        assertThat(cli.out("mirror verify old --source " + source.bootstrap() + " --source-config "
                        + kafka.mirror().file()))
                .contains(AGREEMENT);
    }

    @Test
    @Order(5)
    void copiedAclsAllowAndDeny() {
        Clients clerk = flotilla.createUser("clerk").clients();

        assertThat(clerk.consumeAll(IDLE)).hasSize(10);
        assertThatThrownBy(() -> clerk.consumeAll(LEDGER)).isInstanceOf(TopicAuthorizationException.class);
    }

    @Test
    @Order(6)
    void aLinkLogsInWithACertificate() throws Exception {
        source.createTopic("letters", 1);
        source.produce(new TopicPartition("letters", 0), "dear Alice");
        kafka.admin().cli().out("acl create --user Alice --topic letters --operation read,describe_configs");
        Await.untilAsserted(() ->
                assertThat(cli.out("mirror create alice --topics .* --dry-run")).contains("1 topic"));
        cli.out("mirror create alice --topics .*");

        new Mirrored("alice", source, target, cli).awaitCopy("letters");
        mirrored.assertSame("letters");
    }

    @Test
    @Order(7)
    void aProducerWithTheIdOfAMirroredOneWaitsForThePromotionAndLosesNothing() throws Exception {
        readBySpark.addAll(spark(kafka.admin()));
        assertThat(readBySpark).isNotEmpty();
        writeTransactions(source);
        target.createTopic("local", 1);
        try (KafkaProducer<String, String> producer = target.producer(Map.of())) {
            producer.send(new ProducerRecord<>("local", "draws an id")).get();
            long id = producerIds("local").get(0);
            long taken = produceToKafkaAs(id);
            mirrored.awaitCopy(ORDERS);
            assertThat(producerIds(ORDERS)).contains(id);

            cli.out("mirror promote old --yes --no-wait");
            Future<RecordMetadata> sent = producer.send(new ProducerRecord<>(ORDERS, 0, null, "from Flotilla"));
            cli.out("mirror promote old --yes --timeout-ms 90000");

            assertThat(sent.get(60, TimeUnit.SECONDS).offset()).isEqualTo(taken + 1);
        }
        assertThat(Clients.values(Mirrored.read(target, ORDERS, "read_committed")))
                .containsSequence("from Kafka", "from Flotilla");
    }

    private List<Long> producerIds(String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (Admin admin = target.admin()) {
            return get(admin.describeProducers(List.of(partition)).partitionResult(partition))
                    .activeProducers()
                    .stream()
                    .map(ProducerState::producerId)
                    .toList();
        }
    }

    /** Writes a producer's first batch, and returns its offset. No client lets its user choose the id. */
    private long produceToKafkaAs(long producerId) throws Exception {
        var partition = new ProduceRequestData.PartitionProduceData()
                .setIndex(0)
                .setRecords(MemoryRecords.withIdempotentRecords(
                        Compression.NONE,
                        producerId,
                        (short) 0,
                        0,
                        new SimpleRecord(System.currentTimeMillis(), "from Kafka".getBytes(UTF_8))));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData().setName(ORDERS).setPartitionData(List.of(partition)));
        try (RawConnection leader =
                kafka.connect(partition(source, ORDERS).leader().id())) {
            ProduceResponse response = leader.call(new ProduceRequest(request, (short) 9), ProduceResponse.class);
            assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
            return response.data()
                    .responses()
                    .iterator()
                    .next()
                    .partitionResponses()
                    .get(0)
                    .baseOffset();
        }
    }

    private static void writeTransactions(Clients clients) {
        int before = clients.consumeAll(LEDGER).size();
        try (var _ = new TransactionLoad(clients, LEDGER, PARTITIONS)) {
            Await.until("more transactions", () -> clients.consumeAll(LEDGER).size() > before + 3 * PARTITIONS);
        }
    }

    @Test
    @Order(8)
    void groupsAndASparkCheckpointResumeWithoutAGapOrARepeat() throws Exception {
        writeTransactions(target);
        assertThat(cli.out("mirror verify old")).contains(AGREEMENT);
        for (Group group : Group.values()) {
            List<String> all = positions(committed(group.topic));
            List<ConsumerRecord<String, String>> read = readByGroup.get(group);
            try (KafkaConsumer<String, String> member = group.join(target)) {
                read.addAll(Clients.poll(member, all.size() - read.size()));
            }
            assertThat(positions(read)).as(group.name()).isEqualTo(all);
        }
        readBySpark.addAll(spark(flotilla.admin()));
        assertThat(readBySpark.stream().sorted().toList()).isEqualTo(positions(committed(LEDGER)));
    }

    private List<ConsumerRecord<String, String>> committed(String topic) throws Exception {
        try (CommittedReader reader = new CommittedReader(target, topic)) {
            reader.readToEnd();
            return reader.records(topic);
        }
    }

    private static List<String> positions(List<ConsumerRecord<String, String>> records) {
        return records.stream()
                .map(record -> record.partition() + " " + record.offset() + " " + record.value())
                .sorted()
                .toList();
    }

    private List<String> spark(Account user) throws IOException {
        return SparkTest.job("SparkResume")
                .and(user.file().toString(), LEDGER)
                .in(sparkDirectory)
                .run()
                .orFail()
                .lines();
    }

    @Test
    @Order(9)
    void aRecreatedTopicStopsItsMirrorAndDeletesNothing() throws Exception {
        TopicPartition partition = new TopicPartition("shop.recreated", 0);
        source.createTopic(partition.topic(), 1);
        source.produce(partition, "first", "second");
        mirrored.awaitCopy(partition.topic());

        try (Admin admin = source.admin()) {
            get(admin.deleteTopics(List.of(partition.topic())).all());
        }
        source.createTopic(partition.topic(), 1);
        source.produce(partition, Clients.numbered("other", 5));

        assertThat(mirrored.awaitStop(partition.topic())).isEqualTo("source-recreated");
        assertThat(Clients.values(target.consumeAll(partition.topic()))).containsExactly("first", "second");
    }

    @Test
    @Order(10)
    void anUncleanElectionStopsTheMirrorAndDeletesNothing() throws Exception {
        TopicPartition partition = new TopicPartition("shop.unclean", 0);
        String topic = partition.topic();
        try (Admin admin = source.admin()) {
            get(admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(1, 2)))))
                    .all());
        }
        source.produce(partition, "on both");
        kafka.kill(2);
        source.produce(partition, "lost 1", "lost 2");
        mirrored.awaitCopy(topic);

        kafka.kill(1);
        kafka.start(2);
        try (Admin admin = source.admin()) {
            Await.until(PATIENCE, () -> "broker 2 leads", () -> {
                get(admin.electLeaders(ElectionType.UNCLEAN, Set.of(partition)).partitions());
                return partition(source, topic).leader().id() == 2;
            });
        }
        source.produce(partition, Clients.numbered("other", 5));

        assertThat(mirrored.awaitStop(topic)).isEqualTo("diverged");
        assertThat(Clients.values(target.consumeAll(topic))).containsExactly("on both", "lost 1", "lost 2");
    }
}
