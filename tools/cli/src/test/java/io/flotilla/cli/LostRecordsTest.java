package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.backup.ClusterBackup;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands say what a group has lost and will skip, and the steps that they print bring both back. */
@NullMarked
@Tag("ci")
class LostRecordsTest {
    @Test
    void aRestartedBrokerStillTellsWhatWasLostAndHowToGetItBack(@TempDir Path dir) throws Exception {
        Map<String, String> properties = Map.of(
                "listeners", "PLAINTEXT://" + FreePorts.address(),
                "remote.log.storage.system.enable", "true",
                "remote.storage.url",
                        Files.createDirectory(dir.resolve("store")).toUri().toString(),
                "remote.storage.upload.interval.ms", "50",
                "remote.storage.backup.interval.ms", "50");
        try (ScriptedBroker broker = new ScriptedBroker(dir, properties)) {
            broker.succeeds("topic create orders -p 1 -c backup.enable=true");
            broker.produce("orders");
            broker.succeeds("group seek bank --create consumer -t orders --to-offset 2");
            broker.succeeds("group seek punctual --create consumer -t orders --to-offset 6");
            try (KafkaClient client = KafkaClient.connect(broker.address(), 30_000)) {
                Await.until(
                        "the backup has caught up",
                        () -> ClusterBackup.read(client).isCaughtUp());
            }
            broker.succeeds("topic trim orders --before-offset 6 --ignore-groups");
        }

        try (ScriptedBroker broker = new ScriptedBroker(dir, properties)) {
            Await.until(
                    "the leader has read its backup",
                    () -> broker.succeeds("group describe bank").contains("Restore them"));
            String described = broker.succeeds("group describe bank");
            assertThat(described).contains("Up to 4 records of orders", "offsets 2 to 5 of orders-0", "skip 4 records");
            assertThat(broker.succeeds("group describe punctual")).doesNotContain("expired");
            assertThat(broker.run("cluster health", "").text())
                    .contains("Group bank lost up to 4 records of topic orders", "will skip 4 kept records")
                    .doesNotContain("punctual");

            broker.succeeds(step(described, "Restore them"));
            assertThat(broker.succeeds("consume orders-rescued --partition 0 --offset 2 -n 4"))
                    .contains("2\n3\n4\n5\n");
            broker.succeeds(step(described, "Skip no more"));
            assertThat(broker.succeeds("group export bank")).contains("orders,0,6");
            assertThat(broker.run("cluster health", "").text()).doesNotContain("bank");
        }
    }

    @Test
    void aGroupWhoseBacklogExpiredDoesNotKeepUp(@TempDir Path dir) throws Exception {
        try (ScriptedBroker broker = new ScriptedBroker(dir, Map.of("log.retention.check.interval.ms", "100"))) {
            broker.succeeds("topic create orders -p 1");
            broker.produce("orders");
            broker.succeeds("group seek bank --create consumer -t orders --to-offset 2");
            broker.succeeds("group seek done --create consumer -t orders --to-end");
            broker.succeeds("topic alter orders -c retention.ms=1 --yes");
            Await.until(
                    "the records have expired",
                    () -> broker.succeeds("group describe bank").contains("expired"));

            assertThat(broker.succeeds("group explain bank"))
                    .startsWith("bank has lost records.")
                    .contains("Up to 8 records", "No object store has");
            assertThat(broker.succeeds("group explain done")).startsWith("done keeps up.");

            // As a consumer does that finds its offset gone.
            broker.succeeds("group seek bank --to-end");
            Await.until(
                    "the leader has counted",
                    () -> broker.succeeds("group describe bank").contains("expired unread"));
            assertThat(broker.succeeds("group explain bank --json"))
                    .contains("records_lost", "8 records of orders expired unread");
            assertThat(broker.run("cluster health", "").text()).contains("Group bank lost up to 8 records");
        }
    }

    /** Returns the arguments of the command that follows a label. */
    private static String step(String text, String purpose) {
        String line = text.lines()
                .filter(each -> each.contains(purpose + ":"))
                .findFirst()
                .orElseThrow();
        return line.substring(line.indexOf("flotilla ") + "flotilla ".length());
    }
}
