package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.log.counter.DirectoryCounter;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.meta.StateFile;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.message.ClusterIdRecord;
import io.flotilla.wire.message.ClusterRecoveryRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/**
 * What data directories hold from format version 6 on: a counter with a former peer's stamp, a founding id, a stop's seal, and two
 * partitions after a forced recovery, with their superseded backups.
 */
record RecoveryFixture(Clients clients, Path data) {
    static final String TOPIC = FeatureFixture.TOPIC_PREFIX + "recovered";

    /** Only a cluster with a configured id gets a founding id. */
    static final Map<String, String> PROPERTIES = Map.of("cluster.id", "FixtureClusterId00000w");

    private static final int PEER = 2;
    private static final JdkFileSystem FILES = new JdkFileSystem();

    /** A single broker writes no counter, so a peer joins for a moment. The cluster must have no topics yet. */
    void writeCounter() throws Exception {
        Broker peer = startBroker(
                address(),
                Map.of("node.id", Integer.toString(PEER), "controller.quorum.voters", "1@" + clients.bootstrap()));
        try {
            Await.untilAsserted(() -> assertCounter(data));
        } finally {
            peer.shutdown();
        }
        try (Admin admin = clients.admin()) {
            Await.untilAsserted(() -> Clients.get(admin.unregisterBroker(PEER).all()));
        }
    }

    void writeTopic() throws Exception {
        Cli cli = new Cli(clients);
        cli.out("topic create " + TOPIC + " -p 2 -c backup.enable=true -c retention.ms=-1");
        clients.produce(new TopicPartition(TOPIC, 0), "lost");
        clients.produce(new TopicPartition(TOPIC, 1), "lost");
        BackupFixture.awaitSaved(cli, TOPIC);
    }

    /** The broker must be stopped. */
    void lose(int partition) throws IOException {
        TestDirectory.delete(data.resolve(TOPIC + "-" + partition));
    }

    void recover(int partition) throws Exception {
        Cli cli = new Cli(clients);
        Await.untilAsserted(() -> cli.out("partition recover --unsafe --yes " + TOPIC + "-" + partition));
        clients.produce(new TopicPartition(TOPIC, partition), "recovered");
        BackupFixture.awaitSaved(cli, TOPIC);
    }

    /** Also has another cluster restore the superseded backups, which adds that cluster to the store. */
    void assertWhole() throws Exception {
        assertThat(Clients.values(clients.consumeAll(TOPIC))).containsExactly("recovered", "recovered");
        Clients other = new Clients(address());
        Broker broker = startBroker(other.bootstrap(), Map.of("node.id", "1"));
        try {
            Await.untilAsserted(
                    () -> new Cli(other).out("topic restore --before-recovery --without-acls --skip-schemas " + TOPIC));
            assertThat(Clients.values(other.consumeAll(TOPIC))).containsExactly("lost", "lost");
        } finally {
            broker.shutdown();
        }
    }

    void assertStored() throws IOException {
        Path state = copyStateFiles();
        assertCounter(state);
        assertThat(LastStop.seal(FILES, state)).contains("hard-state.journal");
        assertThat(data.resolve(TOPIC + "-0/partition.metadata")).content().contains("id_crc");
        String foundingId = MetaProperties.read(FILES, data).orElseThrow().foundingId();
        assertThat(StoredLog.metadata(data, ClusterIdRecord.builder().build(), ClusterIdRecord::read))
                .anyMatch(record -> foundingId.equals(record.foundingId()));
        assertThat(StoredLog.metadata(data, ClusterRecoveryRecord.builder().build(), ClusterRecoveryRecord::read))
                .anyMatch(record -> record.partition() == 1 && RecoveryTerms.isRecoveryBetween(0, record.term()));
    }

    /** Returns a directory that has them under their visible names. Format version 6 has only hidden ones until a broker starts. */
    private Path copyStateFiles() throws IOException {
        Path copy = TestDirectory.empty("fixture-state");
        for (StateFile file : List.of(StateFile.COUNTER, StateFile.LAST_STOP)) {
            Files.copy(Files.exists(file.visible(data)) ? file.visible(data) : file.hidden(data), file.visible(copy));
        }
        return copy;
    }

    private void assertCounter(Path state) throws IOException {
        DirectoryCounter counter = new DirectoryCounter(
                FILES, state, MetaProperties.read(FILES, data).orElseThrow()::directoryId);
        assertThat(counter.stampsOf(PEER)).hasSize(1);
        assertThat(counter.metadataOffset()).isPositive();
        assertThat(counter.isRolledBack()).isFalse();
    }

    /** Starts an empty broker in this JVM, with the fixture's store. */
    private Broker startBroker(String address, Map<String, String> more) throws Exception {
        Map<String, String> properties = FeatureFixture.properties(data);
        properties.put("listeners", "PLAINTEXT://" + address);
        properties.put("metrics.listener", "127.0.0.1:0");
        properties.put("log.dirs", TestDirectory.empty("fixture-other").toString());
        properties.putAll(more);
        return Broker.start(BrokerConfig.of(properties));
    }

    private static String address() {
        return FreePorts.address();
    }
}
