package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.Producer;
import io.flotilla.testing.Await;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the commands and the console say about a backup, while its store is intact, corrupt and away. */
@Tag("full")
class BackupCommandsTest extends CommandFixture {
    @TempDir
    Path dir;

    private ConsoleFixture cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void statusAndVerifyFollowTheStore() throws Exception {
        Path store = Files.createDirectory(dir.resolve("store"));
        cluster = new ConsoleFixture(
                dir,
                false,
                Map.of(
                        "remote.log.storage.system.enable",
                        "true",
                        "remote.storage.url",
                        store.toUri().toString(),
                        "remote.storage.upload.interval.ms",
                        "50",
                        "remote.storage.backup.interval.ms",
                        "50",
                        "remote.storage.sweep.interval.ms",
                        "604800000"));
        output("topic create state -p 2 -c cleanup.policy=compact -c backup.enable=true");
        output("topic create history -p 1 -c remote.storage.enable=true");
        output("topic create scratch -p 1");
        produce("state");
        produce("history");
        awaitCaughtUp();
        assertThat(output("backup status"))
                .containsPattern("state +caught up")
                .containsPattern("history +caught up")
                .containsPattern("scratch +not saved")
                .contains("Users: not saved");
        assertThat(page()).contains("href=\"/topics/state\"", "caught up", "2 of 3");
        assertThat(run("backup verify")).isOne();
        assertThat(out()).contains("scratch: its records are not saved").doesNotContain("intact");
        assertThat(output("backup verify state")).contains("intact");
        output("topic alter scratch -c backup.enable=false");
        assertThat(output("backup verify")).contains("intact", "3 partitions");
        output("topic create later -p 1");
        assertThat(run("backup verify --json")).isOne();
        output("cluster config set log.backup.enable=false");
        awaitCaughtUp();
        assertThat(output("backup verify")).contains("intact", "3 partitions");
        assertThat(run("backup verify scratch")).isOne();
        assertThat(err()).contains("backup.enable=true");

        verifyNamesEachBrokenObject(store);

        Files.move(store, dir.resolve("away"));
        produce("state");
        Await.until("the outage shows", () -> output("backup status").contains("failed to save its backup"));
        assertThat(out()).containsPattern("state +failing").contains("does not exist");
        Files.move(dir.resolve("away"), store);
        awaitCaughtUp();

        output("topic delete history");
        output("topic alter state -c backup.enable=false");
        Await.until("the mistake shows", () -> output("backup status").contains("backup switched off"));
        Await.until("the deletion shows", () -> output("backup status").contains("topic deleted"));
        assertThat(page()).contains("backup switched off", "topic deleted");
        assertThat(output("topic restore history")).contains("Restored topic history");
        assertThat(output("topic restore state --as rescued --with-deleted")).contains("as rescued");
    }

    @Test
    void verifyTellsUntilWhenTrimmedRecordsStay() throws Exception {
        String store = Files.createDirectory(dir.resolve("store")).toUri().toString();
        cluster = new ConsoleFixture(
                dir,
                false,
                Map.of(
                        "remote.log.storage.system.enable", "true",
                        "remote.storage.url", store,
                        "remote.storage.upload.interval.ms", "50",
                        "remote.storage.backup.interval.ms", "50"));
        output("topic create orders -p 1 -c backup.enable=true");
        produce("orders");
        awaitCaughtUp();
        assertThat(output("backup verify").lines()).hasSize(1);

        output("topic trim orders --partition 0 --before-offset 1 --yes");
        assertThat(output("backup verify"))
                .startsWith("The backup is intact")
                .containsPattern(
                        "orders-0: deleted records below offset 1 stay in 1 object until 2.*can still be undone");
        assertThat(output("backup verify --json")).contains("undo_window").containsPattern("\"complete\": ?false");

        output("topic create scratch -p 1 -c backup.enable=true");
        awaitCaughtUp();
        output("topic delete scratch --yes");
        Await.until(
                "verify names the deleted topic",
                () -> output("backup verify --json").contains("scratch"));

        output("cluster config set remote.storage.delete.delay.ms=0");
        Await.until(
                "the erasure is complete", () -> output("backup verify").contains("No object holds a record below"));
    }

    private void verifyNamesEachBrokenObject(Path store) throws IOException {
        List<Path> objects;
        try (Stream<Path> files = Files.walk(store)) {
            objects = files.filter(file ->
                            Files.isRegularFile(file) && !file.toString().contains("-mark."))
                    .toList();
        }
        assertThat(objects).hasSizeGreaterThan(7);
        for (Path object : objects) {
            byte[] bytes = Files.readAllBytes(object);
            Files.write(object, new byte[bytes.length]);
            assertThat(run("backup verify")).as("%s", object).isOne();
            assertThat(out()).contains(object.getFileName().toString());
            if (object.toString().endsWith(".records")) {
                Files.delete(object);
                assertThat(run("backup verify --json")).isOne();
                assertThat(out()).contains(object.getFileName() + " is missing");
            }
            Files.write(object, bytes);
        }
    }

    @Test
    void restoringAnOutsideRegistrysTopicWarnsOfReusedIds() throws Exception {
        String store = Files.createDirectory(dir.resolve("store")).toUri().toString();
        var properties = Map.of(
                "remote.log.storage.system.enable",
                "true",
                "remote.storage.url",
                store,
                "remote.storage.backup.interval.ms",
                "50");
        cluster = new ConsoleFixture(Files.createDirectory(dir.resolve("lost")), false, properties);
        output("topic create _schemas -p 1 -c cleanup.policy=compact");
        produce("_schemas");
        awaitCaughtUp();
        cluster.close();

        cluster = new ConsoleFixture(Files.createDirectory(dir.resolve("new")), false, properties);
        assertThat(output("cluster restore") + err()).contains("An outside registry may reuse");
    }

    @Test
    void aClusterWithoutAStoreSaysWhatToSet() throws Exception {
        cluster = new ConsoleFixture(dir, false);
        assertThat(output("backup status")).contains("remote.storage.url");
        assertThat(page()).contains("remote.storage.url");
        assertThat(run("backup verify")).isOne();
        assertThat(run("topic create state -c backup.enable=true")).isOne();
        assertThat(err()).contains("needs an object store");
        assertThat(run("cluster config set log.backup.enable=true")).isOne();
        assertThat(err()).contains("log.backup.enable=true needs an object store");
    }

    private String page() throws IOException {
        return cluster.visitor(cluster.startConsole(Map.of())).get("/backups").body();
    }

    private void awaitCaughtUp() {
        Await.until(
                "the backup has caught up",
                () -> output("backup status --json").matches("(?s).*\"caughtUp\": ?true.*"));
    }

    private void produce(String topic) {
        try (KafkaClient client = KafkaClient.connect(cluster.bootstrap(), 15_000);
                Producer producer = new Producer(client, topic, (short) -1, Compression.NONE)) {
            producer.add(new byte[1], new byte[100]);
            producer.flush();
        }
    }

    private String output(String command) {
        assertThat(run(command)).as(err()).isZero();
        return out();
    }

    private int run(String command) {
        out.reset();
        err.reset();
        return flotilla((command + " -b " + cluster.bootstrap()).split(" ", -1));
    }
}
