package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.SeaweedFs;
import io.flotilla.itests.harness.TestDirectory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Three topics with the same records, which reach the object store as a backup, as tiered objects and as an Iceberg table. */
final class StoredTopics {
    private static final String SAVED = "saved";
    private static final String TIERED = "tiered";
    private static final String EXPORTED = "exported";

    /** One for each broker, so that every release in the cluster uploads and exports. */
    private static final int PARTITIONS = 3;

    private final Clients clients;
    private final Cli cli;
    private final List<String> values = new ArrayList<>();

    StoredTopics(Clients clients) {
        this.clients = clients;
        this.cli = new Cli(clients);
    }

    static Map<String, String> properties(SeaweedFs store) {
        Map<String, String> properties = new HashMap<>(store.brokerProperties("cluster"));
        properties.putAll(store.catalogProperties());
        properties.put("remote.storage.upload.interval.ms", "1000");
        properties.put("remote.storage.backup.interval.ms", "1000");
        properties.put("iceberg.commit.interval.ms", "1000");
        return properties;
    }

    void create() throws Exception {
        clients.createTopic(SAVED, PARTITIONS, Map.of("backup.enable", "true"));
        clients.createTopic(TIERED, PARTITIONS, Map.of("remote.storage.enable", "true"));
        clients.createTopic(EXPORTED, PARTITIONS, Map.of("iceberg.mode", "raw", "backup.enable", "false"));
    }

    /** Adds a record to each partition. Fails unless the store then has all records so far. */
    void add(String name) throws Exception {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            String value = name + "." + partition;
            values.add(value);
            for (String topic : List.of(SAVED, TIERED, EXPORTED)) {
                clients.produce(new TopicPartition(topic, partition), value);
            }
        }
        Await.untilAsserted(() -> assertThat(cli.out("backup status"))
                .containsPattern(SAVED + " +caught up")
                .containsPattern(TIERED + " +caught up"));
        for (String topic : List.of(SAVED, TIERED)) {
            Await.untilAsserted(() -> cli.out("backup verify " + topic));
        }
        Await.untilAsserted(() -> {
            JsonNode comparison = cli.json("topic verify-table " + EXPORTED);
            assertThat(comparison.findValues("equal").stream()
                            .mapToInt(JsonNode::asInt)
                            .sum())
                    .as("%s", comparison)
                    .isEqualTo(values.size());
        });
        // Brokers save lost objects again, which would hide the loss.
        assertThat(cli.run("cluster health --json").output())
                .contains("findings")
                .doesNotContain("_lost", "table_gap");
    }

    /** Fails unless a new cluster restores every saved record. */
    void assertRestorable(SeaweedFs store) {
        try (ProcessCluster fresh =
                ProcessCluster.start(SeaweedFs.sites(1), TestDirectory.empty("rollback-restored"), properties(store))) {
            Clients restored = new Clients(fresh.bootstrap());
            for (String topic : List.of(SAVED, TIERED)) {
                Await.untilAsserted(() -> new Cli(restored).out("topic restore " + topic + " -r 1 --skip-schemas"));
                assertThat(Clients.values(restored.consumeAll(topic))).containsExactlyInAnyOrderElementsOf(values);
            }
        }
    }
}
