package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.CommittedReader;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.itests.objectstore.Backup;
import io.flotilla.itests.objectstore.TieredTopic;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.meta.StateFile;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.store.ClusterStore.Mark;
import io.flotilla.log.remote.store.FileObjectStore;
import io.flotilla.testing.FixtureFiles;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.SavedOffsets;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/**
 * A broker of format version 9 that has restored one topic of a lost cluster, with the store of both. Unlike {@code format-9}, it has an
 * adopted cut, the positions that order saved offsets and a cut, a mark without a token, connection limits, and no hidden state files.
 *
 * @param cluster one stopped broker
 */
@NullMarked
record CutFixture(ProcessCluster cluster) {
    private static final String LOST_ID = "FixtureLostCluster000w";
    private static final List<String> ACCOUNTS = List.of("debits", "credits");
    private static final TopicPartition REQUESTS = new TopicPartition("requests", 0);
    private static final String GROUP = "tellers";
    private static final long OFFSET_AT_CUT = 4;
    private static final long MOVED_BACK_TO = 2;

    /** In the order in which a cluster accepts them. */
    private static final List<String> LIMITS = List.of(
            "max.connections.per.ip.overrides=127.0.0.1:1000,[::1]:7",
            "max.connections.per.ip=0",
            "listener.name.plaintext.max.connections=900");

    /** {@link FixtureFiles#of} says how to write the fixture. */
    void unzip() throws Exception {
        FixtureFiles.of(9, "restored", this::write);
        FixtureFolder.unzip("format-9-restored", cluster.data(1));
    }

    void assertStored() throws IOException {
        assertThat(StoredLog.metadata(
                        cluster.data(1), ClusterConfigRecord.builder().build(), ClusterConfigRecord::read))
                .map(config -> config.name() + "=" + config.value())
                .containsAll(LIMITS);
        assertThat(markWithoutToken()).isRegularFile();
        for (StateFile file : StateFile.values()) {
            assertThat(file.hidden(cluster.data(1))).doesNotExist();
        }
    }

    /** Starts the broker, and restores the other topics from the adopted cut alone. */
    void assertWhole() throws Exception {
        try (DirectoryStream<Path> cuts = Files.newDirectoryStream(bucket().resolve(LOST_ID), "-cut.*")) {
            for (Path cut : cuts) {
                TestDirectory.delete(cut);
            }
        }
        Clients clients = start(cluster, properties());
        Cli cli = new Cli(clients);

        cli.out("topic restore credits --from " + LOST_ID);
        cli.out("topic restore requests --from " + LOST_ID);

        for (String account : ACCOUNTS) {
            assertThat(CommittedReader.values(clients, account)).containsExactly("before the cut");
        }
        try (var teller = clients.consumer(Map.of("group.id", GROUP))) {
            assertThat(teller.committed(Set.of(REQUESTS)).get(REQUESTS).offset())
                    .isEqualTo(MOVED_BACK_TO);
        }
        assertThat(cli.out("cluster config get"))
                .containsPattern("max.connections.per.ip .* 0\\s")
                .contains("127.0.0.1:1000,[::1]:7");
    }

    private Map<String, byte[]> write() throws Exception {
        try (ProcessCluster lost = ProcessCluster.stopped(1, TestDirectory.empty("fixture-lost"))) {
            writeTransfers(lost, startAndUpgrade(lost));
        }
        Cli cli = new Cli(start(cluster, properties()));
        cli.out("topic restore debits --from " + LOST_ID);
        LIMITS.forEach(limit -> cli.out("cluster config set " + limit));
        Backup.await(cli);
        assertThat(cluster.stop(1)).isZero();
        cluster.assertLogsClean();
        Map<String, byte[]> files = FixtureFolder.contents(cluster.data(1));
        // Megabytes of random bytes, which nothing reads.
        files.remove(".ballast");
        // It holds only the writer's own path, and the next start writes it again.
        files.remove("object-stores");
        TestDirectory.delete(cluster.data(1));
        return files;
    }

    /** Only a cluster at format version 8 writes a mark without a token. */
    private Clients startAndUpgrade(ProcessCluster lost) throws Exception {
        Map<String, String> properties = properties();
        properties.put("cluster.id", LOST_ID);
        properties.put("log.backup.enable", "true");
        properties.put("feature.auto.upgrade.enable", "false");
        Cli cli = new Cli(start(lost, properties));
        cli.out("topic create debits credits requests slow -p 1 -c retention.ms=-1");
        Await.until("the store has a mark", () -> Files.exists(markWithoutToken()));
        assertThat(lost.stop(1)).isZero();
        properties.remove("feature.auto.upgrade.enable");
        Clients clients = start(lost, properties);
        Await.until("the format version is 9", () -> clients.formatVersion(1) == 9);
        return clients;
    }

    /** Kills the cluster while its backup has a transaction and an offset that are newer than its cut. */
    private void writeTransfers(ProcessCluster lost, Clients clients) throws Exception {
        Cli cli = new Cli(clients);
        var slow = clients.producer(Map.of("transactional.id", "slow"));
        try (var teller = clients.producer(Map.of("transactional.id", "teller"))) {
            teller.initTransactions();
            slow.initTransactions();
            clients.produce(REQUESTS, Clients.numbered("request", 6));
            cli.out("group seek " + GROUP + " --create consumer --topic requests --to-offset " + OFFSET_AT_CUT);
            transfer(clients, teller, "before the cut");
            Backup.await(cli);

            // The cluster saves no newer cut while this transaction is open.
            slow.beginTransaction();
            slow.send(new ProducerRecord<>("slow", "open")).get();
            transfer(clients, teller, "after the cut");
            cli.out("group seek " + GROUP + " --to-offset " + MOVED_BACK_TO);
            ACCOUNTS.forEach(account -> BackupFixture.awaitSaved(cli, account));
            Await.untilAsserted(() -> assertThat(savedOffsets()).containsExactly(MOVED_BACK_TO));
            lost.kill(1);
        } finally {
            slow.close(Duration.ZERO);
        }
    }

    private static void transfer(Clients clients, KafkaProducer<String, String> teller, String value) throws Exception {
        teller.beginTransaction();
        for (String account : ACCOUNTS) {
            teller.send(new ProducerRecord<>(account, value)).get();
        }
        teller.commitTransaction();
        for (String account : ACCOUNTS) {
            assertThat(CommittedReader.values(clients, account)).endsWith(value);
        }
    }

    private List<Long> savedOffsets() throws IOException {
        try (ObjectStore store = FileObjectStore.forReading(new JdkFileSystem(), bucket())) {
            return OffsetFolders.readAll(store, LOST_ID).stream()
                    .flatMap(folder -> folder.saved().offsets().stream())
                    .map(SavedOffsets.Offset::offset)
                    .toList();
        }
    }

    private Path bucket() {
        return cluster.data(1).resolve("bucket");
    }

    private Path markWithoutToken() {
        return bucket().resolve(new Mark(LOST_ID, Message.ZERO_UUID).key());
    }

    private Map<String, String> properties() throws IOException {
        Map<String, String> properties = TieredTopic.brokerProperties(Fixture.PROPERTIES);
        properties.put("transaction.state.log.num.partitions", "1");
        properties.put("remote.log.storage.system.enable", "true");
        properties.put("remote.storage.url", "file://" + Files.createDirectories(bucket()));
        return properties;
    }

    private static Clients start(ProcessCluster cluster, Map<String, String> properties) throws IOException {
        cluster.startBroker(1, Release.PRESENT, properties);
        cluster.awaitReady();
        return new Clients(cluster.bootstrap());
    }
}
