package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.Feature;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Load;
import io.flotilla.itests.harness.PollingMember;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.SeaweedFs;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.itests.harness.TransactionLoad;
import io.flotilla.itests.mirror.Mirrored;
import io.flotilla.itests.schemas.RegistryAt;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Upgrades a cluster of the last release broker by broker, rolls it back, and upgrades it for good. Every mix of releases takes
 * records, transactions, topics and schemas, mirrors another cluster, and continues the backups and an Iceberg table. A consumer in
 * each rack reads from its follower throughout. No replica may abstain, and no broker count as unfit.
 */
@Tag("full")
final class RollbackTest {
    private static final Map<String, String> HELD = Map.of("feature.auto.upgrade.enable", "false");
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final int PARTITIONS = 3;
    private static final String PLAIN = "plain";
    private static final String LEDGER = "ledger";
    private static final String MIRRORED = "mirrored";

    /** No partition moves here, so a group changes its members only to readmit a replica. */
    private static final String READMISSION = "members become";

    private static final String UNFIT = "is unfit to lead";

    /** Both states pass too quickly to poll for, so the test looks for what either release logs about them. */
    private static final List<String> DISTRUST =
            List.of(READMISSION, UNFIT, "not vote until", "only if all voters agree", "helps elect no leader");

    private final ProcessCluster source = ProcessCluster.start(1, TestDirectory.empty("rollback-source"), Map.of());
    private final ProcessCluster cluster =
            ProcessCluster.stopped(SeaweedFs.sites(3), 3, TestDirectory.empty("rollback"));
    private final List<RegistryAt> registries =
            IntStream.of(FreePorts.find(3)).mapToObj(RegistryAt::new).toList();
    private final Clients clients = new Clients(cluster.bootstrap());
    private final Mirrored mirror = new Mirrored("old", new Clients(source.bootstrap()), clients, new Cli(clients));

    private final StoredTopics stored = new StoredTopics(clients);

    /** The name of each step, which is also that of its topic, its record, and its schema. */
    private final List<String> steps = new ArrayList<>();

    /** The id that each step's registration returned. Ids skip ahead after a restart. */
    private final Map<String, Integer> schemaIds = new HashMap<>();

    /** By the id of the broker in their rack. */
    private final Map<Integer, PollingMember> rackReaders = new HashMap<>();

    private SeaweedFs store;

    @AfterEach
    void close() {
        rackReaders.values().forEach(PollingMember::close);
        cluster.close();
        source.close();
        if (store != null) {
            store.close();
        }
    }

    @Test
    void anUpgradeAndItsRollbackKeepEveryRecordBackupTableAndVote() throws Exception {
        store = SeaweedFs.start(TestDirectory.empty("rollback-store"));
        store.createWarehouse();
        Release previous = Release.last();
        for (int id : BROKERS) {
            start(id, previous, Map.of());
        }
        cluster.awaitReady();
        clients.createTopic(PLAIN, PARTITIONS, Map.of("segment.bytes", "65536"));
        clients.createTopic(LEDGER, PARTITIONS);
        stored.create();
        new Cli(mirror.source()).out("topic create " + MIRRORED + " --partitions 1");
        mirror.cli().out("mirror create old --topics " + MIRRORED);

        Load load = new Load(clients, PLAIN, PARTITIONS, 100);
        TransactionLoad transactions = new TransactionLoad(clients, LEDGER, PARTITIONS);
        try (load;
                transactions) {
            load.start();
            for (int id : BROKERS) {
                rackReaders.put(id, PollingMember.of(clients, "rack" + id, PLAIN, rackSettings(id)));
            }
            step();
            // A voter that starts after the others have founded the cluster needs a readmission.
            List<String> ofFounding = distrust();
            roll(Release.PRESENT, HELD, BROKERS);
            assertWhole(Release.LAST_FORMAT);

            // A rollback may follow a crash, so the old release must also recover the new one's files.
            cluster.kill(1);
            start(1, previous, Map.of());
            step();
            roll(previous, Map.of(), List.of(2, 3));
            assertWhole(Release.LAST_FORMAT);

            roll(Release.PRESENT, Map.of(), BROKERS);
            assertWhole(Feature.FORMAT.highest());
            step();

            // The new format's rules first judge the old files at the next start.
            cluster.kill(1);
            start(1, Release.PRESENT, Map.of());
            step();
            roll(Release.PRESENT, Map.of(), List.of(2));
            assertWhole(Feature.FORMAT.highest());
            assertThat(distrust()).isEqualTo(ofFounding);
        }
        load.assertStored(clients);
        assertEachRackRead(load);
        assertThat(Clients.values(Mirrored.read(clients, LEDGER, "read_committed")))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(transactions.committed());
        mirror.cli().out("partition verify --all");
        cluster.assertLogsClean();
        assertThatRealFaultsShow();
        cluster.close();
        stored.assertRestorable(store);
    }

    /** A consumer returns to its follower only when its metadata expires. */
    private static Map<String, Object> rackSettings(int broker) {
        return Map.of("client.rack", "rack" + broker, "metadata.max.age.ms", 2_000);
    }

    private void assertEachRackRead(Load load) {
        List<String> sent = load.acknowledged().stream()
                .map(record -> Long.toString(record.number()))
                .toList();
        for (PollingMember reader : rackReaders.values()) {
            Await.until(
                    "a rack's consumer has read everything", () -> new HashSet<>(reader.values()).containsAll(sent));
            reader.close();
            assertThat(reader.failure()).isNull();
        }
    }

    private List<String> distrust() throws IOException {
        List<String> lines = new ArrayList<>();
        for (int id : BROKERS) {
            for (String part : DISTRUST) {
                lines.addAll(cluster.logLines(id, part));
            }
        }
        return lines;
    }

    /** Otherwise a reworded log line would leave {@link #distrust} blind. */
    private void assertThatRealFaultsShow() throws Exception {
        cluster.kill(3);
        cluster.wipe(3);
        cluster.startBroker(3);
        List<String> before = distrust();
        Await.untilAsserted(
                () -> assertThat(distrust()).anyMatch(line -> line.contains(READMISSION) && !before.contains(line)));
        cluster.kill(2);
        cluster.kill(3);
        Await.untilAsserted(() -> assertThat(distrust()).anyMatch(line -> line.contains(UNFIT)));
    }

    private void roll(Release release, Map<String, String> properties, List<Integer> brokers) throws Exception {
        for (int id : brokers) {
            assertThat(cluster.stop(id)).isZero();
            start(id, release, properties);
            step();
        }
    }

    private void start(int id, Release release, Map<String, String> more) throws Exception {
        Map<String, String> properties = new HashMap<>(more);
        properties.putAll(StoredTopics.properties(store));
        properties.put("schema.registry.listener", registries.get(id - 1).address());
        properties.put("mirror.link.old.bootstrap.servers", source.bootstrap());
        properties.put("transaction.state.log.num.partitions", "3");
        cluster.startBroker(id, release, properties);
    }

    /** Adds a topic with a record, a schema, a mirrored record and stored ones, once all brokers are ready. */
    private void step() throws Exception {
        cluster.awaitReady();
        String name = "step" + steps.size();
        steps.add(name);
        clients.createTopic(name, 1);
        clients.produce(new TopicPartition(name, 0), name);
        RegistryAt registry = registries.get(steps.size() % registries.size());
        Await.untilAsserted(() -> schemaIds.put(
                name, registry.register(name, name).orFail().get("id").asInt()));
        mirror.source().produce(new TopicPartition(MIRRORED, 0), name);
        mirror.awaitCopy(MIRRORED);
        stored.add(name);
    }

    private void assertWhole(int formatVersion) {
        Await.until(
                "a consumer reads from its follower",
                () -> BROKERS.stream().anyMatch(id -> rackReaders.get(id).readsFromFollower(id)));
        for (int id : BROKERS) {
            Await.untilAsserted(() -> assertThat(clients.formatVersion(id)).isEqualTo(formatVersion));
        }
        for (String name : steps) {
            assertThat(Clients.values(clients.consumeAll(name))).containsExactly(name);
            for (RegistryAt registry : registries) {
                Await.untilAsserted(() -> {
                    var version =
                            registry.get("/subjects/" + name + "/versions/1").orFail();
                    assertThat(version.get("id").asInt()).isEqualTo(schemaIds.get(name));
                    assertThat(version.get("schema").asText()).isEqualTo(RegistryAt.schema(name));
                });
            }
        }
        assertThat(Clients.values(clients.consumeAll(MIRRORED))).isEqualTo(steps);
    }
}
