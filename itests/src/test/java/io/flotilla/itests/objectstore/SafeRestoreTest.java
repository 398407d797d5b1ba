package io.flotilla.itests.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a restore refuses and reports, and how a rehearsal stays apart from production. */
final class SafeRestoreTest {
    private static final Map<String, String> ACLS = Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS");

    private SavedClusters clusters;

    @BeforeEach
    void prepare(@TempDir Path store) {
        clusters = new SavedClusters(store);
    }

    @AfterEach
    void stop() {
        clusters.close();
    }

    private static void fill(Cli cluster, String topic, String options) {
        cluster.out("topic create " + topic + " -p 1" + options);
        cluster.out("produce " + topic);
    }

    private static long count(Cli cluster, String topic) {
        return cluster.out("consume " + topic + " --from-beginning --until-end")
                .lines()
                .count();
    }

    @Test
    void eachRiskStopsBothCommandsUntilItIsAccepted() throws Exception {
        Cli lost = clusters.start(1, ACLS);
        fill(lost, "orders", "");
        fill(lost, "app-totals-changelog", " -c backup.enable=false");
        fill(lost, "connect-offsets", " -c backup.enable=false");
        lost.out("cluster config set log.cleanup.paused=true");
        lost.out("topic create old -p 1");
        try (var producer = new Clients(lost.bootstrap()).producer(Map.of())) {
            producer.send(new ProducerRecord<>("old", 0, 1_000L, "key", "expired"))
                    .get();
            Backup.await(lost);
            producer.send(new ProducerRecord<>("old", "fresh")).get();
        }
        lost.out("group seek app --create consumer --topic orders --partition 0 --to-offset 1");
        lost.out("acl create --user ann --operation read --topic orders");
        clusters.saveAndDestroy(lost);

        Cli fresh = clusters.start(1, ACLS);
        assertThat(fresh.failure("topic restore orders"))
                .contains("User:ann", "--without-acls", "group app keeps state in topic app-totals-changelog")
                .doesNotContain("Connect", "retention");
        assertThat(fresh.failure("topic restore old")).contains("1 of 2 offsets", "--keep-expired");
        assertThat(fresh.run("cluster restore").orFail().errors()).contains("retention");
        assertThat(fresh.failure("cluster restore --yes --drop-expired"))
                .contains("app-totals-changelog", "connect-offsets")
                .doesNotContain("ACL", "retention");
        assertThat(fresh.out("topic list") + fresh.out("acl list")).doesNotContain("orders");

        String restore = "cluster restore --yes --without-state --keep-expired";
        fresh.out(restore);
        assertThat(fresh.out("topic describe old")).contains("retention.ms=-1");
        assertThat(fresh.out("topic describe orders")).doesNotContain("retention.ms=-1");

        fresh.out("group delete app");
        fresh.out(restore);
        assertThat(fresh.out("group list")).doesNotContain("app");
        fresh.out("topic delete orders");
        assertThat(fresh.failure(restore)).contains("topic orders", "--again");
        assertThat(fresh.failure("topic restore --all")).contains("--again");
        fresh.out(restore + " --again");
        assertThat(count(fresh, "orders")).isEqualTo(3);
    }

    @Test
    @Tag("ci")
    void lostObjectsAreNeverTakenForEmptyTopicsOrAbsentAcls() throws Exception {
        Cli lost = clusters.start(1, ACLS);
        fill(lost, "copied", "");
        fill(lost, "tiered", " -c remote.storage.enable=true");
        lost.out("acl create --user ann --operation read --topic copied");
        clusters.saveAndDestroy(lost);
        List<Path> gone = new ArrayList<>();
        for (String kind : List.of(".records", "/generations/", "/-cluster.")) {
            gone.addAll(clusters.objects(kind));
        }
        assertThat(clusters.start(1, Map.of()).failure("cluster restore --yes")).contains("has no authorizer");

        for (Path object : gone) {
            Files.delete(object);
        }
        Cli fresh = clusters.start(1, ACLS);
        assertThat(fresh.failure("cluster restore --yes")).contains("the saved ACLs cannot be read");
        assertThat(fresh.out("topic list")).doesNotContain("copied");
        assertThat(fresh.run("cluster restore").output()).contains("incomplete").doesNotContain("with records");
        assertThat(fresh.failure("topic restore --all --without-acls"))
                .contains("copied-0: none of its records return", "tiered-0: only 0 of 3");
    }

    @Test
    @Tag("ci")
    void aRehearsalOnlyReadsProductionsStore(@TempDir Path scratch) throws Exception {
        String id = "MkU3OEVBNTcwNTJENDM2Qk";
        Cli production = clusters.start(1, Map.of("cluster.id", id));
        fill(production, "copied", "");
        fill(production, "tiered", " -c remote.storage.enable=true");
        clusters.saveAndDestroy(production);
        List<Path> before = clusters.objects("");

        Cli rehearsal = clusters.start(
                1,
                Map.of(
                        "cluster.id",
                        id,
                        "remote.storage.url",
                        "file://" + scratch,
                        "remote.storage.restore.url",
                        "file://" + clusters.store));
        rehearsal.out("cluster restore --yes");
        for (String topic : List.of("copied", "tiered")) {
            rehearsal.out("produce " + topic);
            assertThat(count(rehearsal, topic)).isEqualTo(6);
        }
        Backup.await(rehearsal);
        rehearsal.out("backup verify");
        assertThat(clusters.objects("")).isEqualTo(before);
    }

    @Test
    @Tag("ci")
    void aRehearsalComesLastAlthoughItHasTheNewestRecord() throws Exception {
        Cli production = clusters.start(1, Map.of());
        String id = Backup.clusterId(new Clients(production.bootstrap()));
        fill(production, "orders", "");
        Backup.await(production);
        Cli rehearsal = clusters.start(1, Map.of());
        rehearsal.out("cluster restore --yes");
        production.out("produce orders");
        clusters.saveAndDestroy(production);
        rehearsal.reading("test\n").out("produce orders");
        clusters.saveAndDestroy(rehearsal);

        assertThat(clusters.start(1, Map.of()).failure("cluster restore"))
                .containsSubsequence(id + "  newest record 2", "restored from " + id + ", and lacks 3 later records");
    }

    @Test
    @Tag("ci")
    void aTopicThatWasDeletedAfterARestoreComesBeforeItsOlderCopy() throws Exception {
        Cli lost = clusters.start(1, Map.of());
        String lostId = Backup.clusterId(new Clients(lost.bootstrap()));
        fill(lost, "orders", "");
        clusters.saveAndDestroy(lost);
        Cli fresh = clusters.start(1, Map.of());
        String id = Backup.clusterId(new Clients(fresh.bootstrap()));
        fresh.out("cluster restore --yes");
        fresh.out("produce orders");
        Backup.await(fresh);
        fresh.out("topic delete orders");

        assertThat(fresh.failure("topic restore orders"))
                .containsSubsequence(id + "  newest record 2", "orders (deleted)", lostId + "  newest record 2");
        fresh.out("topic restore orders --from=" + id);
        assertThat(count(fresh, "orders")).isEqualTo(6);
    }

    @Test
    @Tag("ci")
    void routineExpirySkippedWorkAndBorrowedObjectsOnlyWarn() throws Exception {
        Cli lost = clusters.start(1, Map.of());
        // As with sink connectors only.
        lost.out("topic create connect-offsets -p 1");
        fill(lost, "tiered", " -c remote.storage.enable=true");
        lost.out(
                "topic create late -p 1 -c remote.storage.enable=true -c backup.enable=false -c remote.copy.lag.ms=60000");
        lost.out("group seek app --create consumer --topic tiered --partition 0 --to-offset 1");
        lost.out("cluster config set log.cleanup.paused=true");
        lost.out("topic create busy -p 1 -c retention.ms=3600000");
        try (var producer = new Clients(lost.bootstrap()).producer(Map.of())) {
            producer.send(new ProducerRecord<>("busy", 0, System.currentTimeMillis() - 4_000_000, "key", "overdue"))
                    .get();
        }
        Backup.await(lost);
        lost.out("produce busy");
        clusters.saveAndDestroy(lost);

        Cli fresh = clusters.start(1, Map.of());
        assertThat(fresh.run("topic restore tiered --as rescued").orFail().errors())
                .contains("goes on deleting them");
        assertThat(fresh.run("cluster restore --yes").orFail().errors())
                .contains("busy: 1 of 4 offsets", "topic late delayed")
                .doesNotContain("0.4.0", "source connectors");
    }

    @Test
    @Tag("ci")
    void theOffsetsOfSourceConnectorsReturnOnlyWithConsent() throws Exception {
        Cli lost = clusters.start(1, Map.of());
        fill(lost, "connect-offsets", "");
        fill(lost, "orders", "");
        clusters.saveAndDestroy(lost);

        Cli fresh = clusters.start(1, Map.of());
        for (String restore : List.of("cluster restore --yes", "topic restore connect-offsets")) {
            assertThat(fresh.failure(restore))
                    .contains("topic connect-offsets", "--allow-skipped-input", "new snapshot");
        }
        assertThat(fresh.out("topic list")).doesNotContain("orders", "connect-offsets");

        fresh.out("topic restore orders");
        fresh.out("cluster restore --yes --allow-skipped-input");
        assertThat(count(fresh, "connect-offsets")).isEqualTo(count(fresh, "orders"));
    }
}
