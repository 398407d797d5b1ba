package io.flotilla.itests.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.CommittedReader;
import io.flotilla.itests.harness.ExactCounter;
import io.flotilla.testing.FixtureFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.StreamsConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster is lost while its backup has transactions that are newer than its cut. */
@Tag("ci")
@SuppressWarnings("FutureReturnValueIgnored") // A failed send shows as a missing record.
final class TransactionRestoreTest {
    private static final List<String> ACCOUNTS = List.of("debits", "credits");
    private static final TopicPartition REQUESTS = new TopicPartition("requests", 0);
    private static final String REPARTITION = "counts-KSTREAM-AGGREGATE-STATE-STORE-0000000002-repartition";
    private static final Map<String, String> FREQUENT_PURGES =
            Map.of(StreamsConfig.REPARTITION_PURGE_INTERVAL_MS_CONFIG, "100");

    private SavedClusters clusters;
    private int inputs;

    @BeforeEach
    void prepare(@TempDir Path store) {
        clusters = new SavedClusters(store);
    }

    @AfterEach
    void stop() {
        clusters.close();
    }

    /** Opens a transaction in a topic of its own. Until that ends, the cluster saves no newer cut. */
    private static KafkaProducer<String, String> holdCutsBack(Cli cluster) {
        cluster.out("topic create slow -p 1 -c retention.ms=-1");
        var slow = new Clients(cluster.bootstrap()).producer(Map.of("transactional.id", "slow"));
        slow.initTransactions();
        slow.beginTransaction();
        slow.send(new ProducerRecord<>("slow", "open"));
        slow.flush();
        return slow;
    }

    @Test
    void anExactlyOnceCountContinuesExactly(@TempDir Path oldState, @TempDir Path newState) throws Exception {
        Cli lost = clusters.start(1, Map.of());
        Cli fresh = clusters.start(1, Map.of());
        lost.out("topic create input -p 2");
        lost.out("topic create counts -p 2 -c remote.storage.enable=true");
        try (var old = new ExactCounter(lost.bootstrap(), "input", "counts", oldState, FREQUENT_PURGES)) {
            destroyUnderLoad(lost, fresh, old);
        }

        assertThat(fresh.out("cluster restore --yes"))
                .contains("records of counts\n", "records of " + REPARTITION.replace("repartition", "changelog"));

        Clients clients = new Clients(fresh.bootstrap());
        int restored = clients.consumeAll("input").size();
        assertThat(CommittedReader.values(clients, "counts")).isNotEmpty().hasSizeLessThan(restored);
        // These keys reach both partitions of the repartition topic, so their counts follow any repeated work.
        String[] last = "abcdefgh".split("");
        clients.produce(new TopicPartition("input", 0), last);
        clients.produce(new TopicPartition("input", 1), last);
        try (var counter = new ExactCounter(fresh.bootstrap(), "input", "counts", newState, FREQUENT_PURGES);
                var reader = new CommittedReader(clients, "counts")) {
            Await.until("each input is counted", () -> {
                counter.assertNotFailed();
                reader.poll();
                return reader.records("counts").stream()
                                .filter(count -> List.of(last).contains(count.key()))
                                .count()
                        >= 2L * last.length;
            });
            reader.readToEnd();
            ExactCounter.assertExact(reader.records("counts"), restored + 2 * last.length);
        }
    }

    /** Destroys the cluster once Streams has purged records that it had not read at the cut. */
    private void destroyUnderLoad(Cli lost, Cli observer, ExactCounter counter) throws Exception {
        Clients clients = new Clients(lost.bootstrap());
        var producer = clients.producer(Map.of());
        try (var reader = new CommittedReader(clients, "counts")) {
            Await.until("the application has worked for a while", () -> {
                feed(producer, counter);
                reader.poll();
                return reader.records("counts").size() > 2_000;
            });
        }
        var slow = holdCutsBack(lost);
        feed(producer, counter);
        var purged = new TopicPartition(REPARTITION, 0);
        try (var consumer = clients.consumer(Map.of())) {
            long beyondCut = consumer.endOffsets(List.of(purged)).get(purged) + 200;
            Await.until("the backup has newer transactions and purges", () -> {
                feed(producer, counter);
                return consumer.beginningOffsets(List.of(purged)).get(purged) > beyondCut
                        && observer.run("cluster restore").output().contains("records of counts\n");
            });
        }
        feed(producer, counter);
        // Without its cluster, Streams cannot close, and would write to the next broker on this port.
        counter.close();
        clusters.destroy(lost);
        List.of(producer, slow).forEach(each -> each.close(Duration.ZERO));
    }

    private void feed(KafkaProducer<String, String> producer, ExactCounter counter) {
        counter.assertNotFailed();
        for (int i = 0; i < 50; i++) {
            producer.send(new ProducerRecord<>("input", i % 2, "key", String.valueOf(inputs++)));
        }
    }

    @Test
    void theBucketOfFormat9EndsAtItsCut() throws Exception {
        unzipBucket();
        Cli fresh = clusters.start(1, Map.of());

        assertThat(fresh.out("cluster restore --yes")).contains("1 record of debits", "1 record of credits");

        for (String account : ACCOUNTS) {
            assertThat(CommittedReader.values(new Clients(fresh.bootstrap()), account))
                    .containsExactly("before the cut");
        }
        assertThat(fresh.out("consume requests --from-beginning --until-end").lines())
                .hasSize(6);
        try (var tellers = new Clients(fresh.bootstrap()).consumer(Map.of("group.id", "tellers"))) {
            assertThat(tellers.committed(Set.of(REQUESTS)).get(REQUESTS).offset())
                    .isOne();
        }
    }

    @Test
    void withoutACutTheOperatorMustChoose() throws Exception {
        unzipBucket();
        for (Path cut : clusters.objects("/-cut.")) {
            Files.delete(cut);
        }
        Cli fresh = clusters.start(1, Map.of());

        assertThat(fresh.failure("cluster restore --yes"))
                .contains("topic debits has transactions", "--newest-records", "Nothing was restored")
                .doesNotContain("requests");
        assertThat(fresh.failure("topic restore credits --at-cut")).contains("--newest-records");

        fresh.out("cluster restore --yes --newest-records");
        assertThat(CommittedReader.values(new Clients(fresh.bootstrap()), "debits"))
                .containsExactly("before the cut", "after the cut");
    }

    private void unzipBucket() throws Exception {
        for (var object : FixtureFiles.of(9, "cut", this::writeBucket).entrySet()) {
            Path file = clusters.store.resolve(object.getKey());
            Files.createDirectories(file.getParent());
            Files.write(file, object.getValue());
        }
    }

    private Map<String, byte[]> writeBucket() throws Exception {
        Cli lost = clusters.start(1, Map.of());
        lost.out("topic create requests -p 1 -c retention.ms=-1");
        lost.out("topic create debits -p 1 -c retention.ms=-1");
        lost.out("topic create credits -p 1 -c retention.ms=-1 -c remote.storage.enable=true");
        try (var teller = new Clients(lost.bootstrap()).producer(Map.of("transactional.id", "teller"))) {
            teller.initTransactions();
            transfer(lost, teller, "before the cut", 1);
            Backup.await(lost);
            var slow = holdCutsBack(lost);
            transfer(lost, teller, "after the cut", 4);
            Await.untilAsserted(() -> assertThat(lost.out("backup status"))
                    .containsPattern("debits +caught up")
                    .containsPattern("credits +caught up")
                    .containsPattern("requests +caught up"));
            clusters.destroy(lost);
            slow.close(Duration.ZERO);
        }
        Map<String, byte[]> objects = new HashMap<>();
        for (Path file : clusters.objects("")) {
            objects.put(clusters.store.relativize(file).toString(), Files.readAllBytes(file));
        }
        return objects;
    }

    @SuppressWarnings("removal") // The teller reads with no consumer.
    private static void transfer(Cli cluster, KafkaProducer<String, String> teller, String value, long offset)
            throws Exception {
        cluster.out("produce requests");
        teller.beginTransaction();
        ACCOUNTS.forEach(account -> teller.send(new ProducerRecord<>(account, value)));
        teller.sendOffsetsToTransaction(
                Map.of(REQUESTS, new OffsetAndMetadata(offset)), new ConsumerGroupMetadata("tellers"));
        teller.commitTransaction();
        for (String account : ACCOUNTS) {
            assertThat(CommittedReader.values(new Clients(cluster.bootstrap()), account))
                    .endsWith(value);
        }
    }
}
