package io.flotilla.itests.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.ecosystem.ConnectWorker;
import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.CommittedReader;
import io.flotilla.itests.harness.ExactCounter;
import io.flotilla.itests.harness.SeaweedFs;
import io.flotilla.itests.harness.SecuredCluster;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.itests.schemas.SchemaClientsTest;
import io.flotilla.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A secured cluster on a real S3 server loses all disks twice. Its applications resume with their old passwords and no local state. */
@Tag("full")
final class DisasterRecoveryTest {
    private static final int RECORDS = 100;
    private static final List<String> PROTOCOLS = List.of("classic", "streams");
    private static final List<String> TOPICS =
            List.of("counts-input", "counts-classic", "counts-streams", "connect-lines", "shop-ledger");

    private final Path directory = TestDirectory.empty("disaster");
    private final int[] ports = FreePorts.find(2);
    private final List<String> lines = new ArrayList<>();

    @Test
    void streamsConnectAndSerializersResumeExactly() throws Exception {
        assumeTrue(
                Files.exists(Path.of(SchemaClientsTest.PYTHON)),
                "Confluent's client is missing; .ci/run --part tiering installs it");
        try (SeaweedFs store = SeaweedFs.start(Files.createDirectory(directory.resolve("store")));
                SecuredCluster cluster =
                        new SecuredCluster("disaster-brokers", SeaweedFs.sites(3), id -> properties(store, id))) {
            cluster.admin().cli().out("cluster config set log.backup.enable=true");
            Account counts = cluster.createUser("counts");
            Account connect = cluster.createUser("connect");
            Account shop = cluster.createUser("shop");
            counts.clients().createTopic("counts-input", 2, Map.of("remote.storage.enable", "true"));
            for (String topic : List.of(
                    "counts-classic", "counts-streams", "connect-lines", "shop-ledger", "shop-avro", "shop-protobuf")) {
                cluster.admin().clients().createTopic(topic, 1);
            }

            for (int life = 1; life <= 3; life++) {
                if (life > 1) {
                    destroyAndRestore(cluster);
                }
                count(counts, life);
                copyLines(connect, life);
                serialize(shop, life);
                abortAndCommit(shop, life);
                assertThat(shop.cli().failure("topic describe counts-input")).contains("not authorized");
            }
            cluster.brokers().assertLogsClean();
        }
    }

    /** Only broker 3 serves the registry, so the restore has to find it. */
    private Map<String, String> properties(SeaweedFs store, int id) {
        Map<String, String> all = new HashMap<>(store.brokerProperties("backups"));
        all.putAll(Map.of(
                "backup.users.enable",
                "true",
                "remote.storage.upload.interval.ms",
                "1000",
                "remote.storage.backup.interval.ms",
                "1000"));
        if (id == 3) {
            all.put("schema.registry.listener", "127.0.0.1:" + ports[0]);
        }
        return all;
    }

    private static void destroyAndRestore(SecuredCluster cluster) throws Exception {
        Account admin = cluster.admin();
        Backup.await(admin.cli());
        admin.cli().out("backup verify");
        String lost = Backup.clusterId(admin.clients());
        List<String> before = records(admin.clients());

        S3RestoreTest.wipeAndRestart(cluster.brokers());
        cluster.awaitLogin(admin);
        assertThat(admin.cli().out("user list")).doesNotContain("shop");
        admin.cli().out("cluster restore --yes --allow-skipped-input --from " + lost);

        assertThat(records(admin.clients())).isEqualTo(before);
    }

    private static List<String> records(Clients clients) {
        List<String> all = new ArrayList<>();
        for (String isolation : List.of("read_committed", "read_uncommitted")) {
            for (String topic : TOPICS) {
                clients.plus("isolation.level", isolation)
                        .consumeAll(topic)
                        .forEach(record -> all.add(Arrays.asList(
                                        isolation,
                                        topic,
                                        record.partition(),
                                        record.offset(),
                                        record.timestamp(),
                                        record.key(),
                                        record.value(),
                                        Arrays.toString(record.headers().toArray()))
                                .toString()));
            }
        }
        // Compaction may remove the earlier positions at any moment.
        ConsumerRecord<String, String> position = Collections.max(
                clients.consumeAll("connect-offsets"), Comparator.comparingLong(ConsumerRecord::offset));
        all.add(position.offset() + " " + position.value());
        return all.stream().sorted().toList();
    }

    private void count(Account user, int life) throws Exception {
        user.clients().produce(new TopicPartition("counts-input", life % 2), Clients.numbered("", RECORDS));
        for (String protocol : PROTOCOLS) {
            String output = "counts-" + protocol;
            Map<String, String> settings = new HashMap<>(Map.of("group.protocol", protocol));
            user.settings().forEach((name, value) -> settings.put(name, value.toString()));
            try (CommittedReader reader = new CommittedReader(user.clients(), output)) {
                try (ExactCounter counter = new ExactCounter(
                        user.bootstrap(), "counts-input", output, directory.resolve(output + life), settings)) {
                    Await.until(output + " is complete", () -> {
                        counter.assertNotFailed();
                        reader.poll();
                        return reader.records(output).size() >= life * RECORDS;
                    });
                }
                reader.readToEnd();
                ExactCounter.assertExact(reader.records(output), life * RECORDS);
            }
        }
    }

    /** Later workers find the connector and its position in the restored topics. */
    private void copyLines(Account user, int life) throws Exception {
        lines.addAll(List.of(Clients.numbered(life + "+", RECORDS)));
        Path input = Files.write(directory.resolve("input.txt"), lines);
        try (ConnectWorker worker = new ConnectWorker(user, ports[1], directory);
                CommittedReader reader = new CommittedReader(user.clients(), "connect-lines")) {
            if (life == 1) {
                worker.createConnector(
                        "source",
                        Map.of(
                                "connector.class",
                                "FileStreamSource",
                                "exactly.once.support",
                                "required",
                                "file",
                                input.toString(),
                                "topic",
                                "connect-lines"));
            }
            Await.until(ConnectWorker.PATIENCE, () -> "all lines are copied; see " + directory, () -> {
                reader.poll();
                return reader.records("connect-lines").size() >= lines.size();
            });
            assertThat(Clients.values(reader.records("connect-lines"))).isEqualTo(lines);
        }
    }

    /** The order changes, so a registry that had lost its schemas would give their ids to others. */
    private void serialize(Account user, int life) {
        String topics = life == 1 ? "shop-avro,shop-protobuf" : "shop-protobuf,shop-avro";
        String url = "https://127.0.0.1:" + ports[0];
        Command client = Command.of(
                SchemaClientsTest.PYTHON,
                SchemaClientsTest.SCRIPTS.resolve("schemas_confluent.py").toString());
        client.and("write", url, topics).and(user.arguments()).run().orFail();
        if (life > 1) {
            assertThat(client.and("read", url, topics)
                            .and(user.arguments())
                            .run()
                            .orFail()
                            .lines())
                    .containsOnly("shop-avro anchor 2 250", "shop-protobuf anchor 2 250");
        }
    }

    private static void abortAndCommit(Account user, int life) throws Exception {
        try (KafkaProducer<String, String> producer = user.clients().producer(Map.of("transactional.id", "shop"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("shop-ledger", "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            ProducerRecord<String, String> record = new ProducerRecord<>("shop-ledger", "committed");
            record.headers().add("null", null).add("empty", new byte[0]);
            producer.send(record).get();
            producer.commitTransaction();
        }
        assertThat(CommittedReader.values(user.clients(), "shop-ledger"))
                .containsOnly("committed")
                .hasSize(life);
    }
}
