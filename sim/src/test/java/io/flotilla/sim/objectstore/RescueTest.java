package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.undo.UndoList;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.remote.Origin;
import io.flotilla.sim.txn.TransactionCluster;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.DescribeBackupRequest;
import io.flotilla.wire.message.DescribeBackupResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.RescueTopicRequest;
import io.flotilla.wire.message.RescueTopicResponse;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.RestoreTopicResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Saved records outlive each kind of mistake for the delay, return under a new name, and then leave the store. */
@Tag("ci")
class RescueTest {
    private static final int DELAY_MS = 15_000;

    private final BackupCluster backup = new BackupCluster(TierCluster.quickCuts(Variant.RIGHT));
    private final TransactionCluster cluster = backup.cluster;
    private List<String> records;
    private List<String> objects;

    private void write(boolean tiered) {
        setDefault("remote.storage.delete.delay.ms", DELAY_MS);
        backup.tier.set(Map.of("cleanup.policy", "delete", "remote.storage.enable", String.valueOf(tiered)));
        backup.tier.allowDeletion();
        backup.fill();
        backup.fill();
        run(1_000);
        records = backup.records();
        // The store may also have the sources of a merge, which go without a delay.
        RestorePoint saved = backup.store.inspect(store -> new RestorePoints(store).saved(backup.origin));
        objects = saved.objects().stream().map(saved::key).toList();
    }

    private Set<String> stored() {
        return backup.store.objects().keySet();
    }

    private void setDefault(String name, Object value) {
        cluster.call(
                1, ConfigRequests.allBrokers(Map.of(name, value.toString())), IncrementalAlterConfigsResponse.class);
    }

    private void run(int millis) {
        for (int left = millis; left > 0; left -= 1_000) {
            cluster.run(1_000);
        }
    }

    private void trim(long offset) {
        Replica leader = backup.tier.replica(backup.tier.leader());
        leader.loop().execute(() -> leader.retention().deleteBelow(offset, Long.MAX_VALUE / 2, result -> {}));
        run(1_000);
    }

    private void restartLeader() {
        SimBroker leader = cluster.brokers.broker(backup.tier.leader());
        leader.losePower();
        leader.start();
        run(4_000);
    }

    private void delete(String topic) {
        var named = DeleteTopicsRequest.Topic.builder().name(topic).build();
        cluster.call(1, DeleteTopicsRequest.builder().topics(List.of(named)).build(), DeleteTopicsResponse.class);
        run(1_000);
    }

    private void deleteAndRestore() {
        delete(BackupCluster.TOPIC);
        cluster.call(
                1,
                RestoreTopicRequest.builder()
                        .name(BackupCluster.TOPIC)
                        .clusterId(backup.origin.clusterId())
                        .topicId(backup.origin.topicId())
                        .build(),
                RestoreTopicResponse.class);
    }

    private UUID idOf(String topic) {
        return cluster.brokers.broker(1).broker().image().topic(topic).id();
    }

    private RescueTopicResponse rescue() {
        RescueTopicResponse response = cluster.call(
                1,
                new RescueTopicRequest(
                        BackupCluster.TOPIC,
                        backup.origin.clusterId(),
                        idOf(BackupCluster.TOPIC),
                        "rescued",
                        true,
                        (short) -1,
                        false,
                        -1,
                        -1,
                        0,
                        0,
                        false),
                RescueTopicResponse.class);
        run(2_000);
        return response;
    }

    private Replica rescued() {
        return TransactionCluster.replica(cluster.brokers.broker(cluster.leaderOf("rescued-0")), "rescued-0");
    }

    private void assertRescuedForGood() {
        RescueTopicResponse response = rescue();
        assertThat(response.errorMessage()).isNull();
        assertThat(response.partitions().get(0).problems()).isEmpty();
        run(DELAY_MS + 3_000);
        assertThat(stored()).doesNotContainAnyElementsOf(objects);
        assertThat(BackupCluster.records(rescued(), cluster::runUntil)).isEqualTo(records);
    }

    @ParameterizedTest
    @CsvSource({"retention.ms,7", "backup.enable,false", "cleanup.policy,compact"})
    void aWrongSettingIsUndoneUnderTheNextLeader(String name, String value) {
        write(false);
        backup.tier.set(Map.of(name, value));
        backup.tier.await(
                () -> backup.saved().objects().stream().noneMatch(object -> objects.contains(object.copyKey())));
        restartLeader();
        assertRescuedForGood();
    }

    /** Each transaction has three records and a marker, and the third is aborted. */
    @ParameterizedTest
    @ValueSource(longs = {1, 3, 9, 10})
    void aCopyThatWasRewrittenWithinATransactionKeepsEachOutcome(long start) {
        backup.tier.set(Map.of("cleanup.policy", "delete", "segment.ms", "3600000"));
        backup.tier.allowDeletion();
        setDefault("remote.storage.delete.delay.ms", 0);
        backup.store.fail(1);
        backup.tier.write(4);
        backup.store.heal();
        backup.tier.await(() -> backup.saved().endOffset() == backup.tier.log().logEndOffset());
        List<String> live = backup.records().stream()
                .filter(record -> Long.parseLong(record.substring(0, record.indexOf(' '))) >= start)
                .toList();
        trim(start);
        backup.tier.await(() -> backup.saved().isErased());

        assertThat(rescue().partitions().get(0).problems()).isEmpty();
        assertThat(BackupCluster.records(rescued(), cluster::runUntil)).isEqualTo(live);
    }

    @Test
    void aBackupThatNoLeaderEndedIsReportedUntilTheTopicDecides() {
        writeUnderTheDefault();
        backup.store.fail(1);
        setDefault("log.backup.enable", false);
        restartLeader();
        backup.store.heal();
        for (int i = 0; i < 60 && status().alerts().isEmpty(); i++) {
            run(1_000);
        }

        assertThat(stored()).containsAll(objects);
        assertThat(status().alerts()).singleElement().asString().contains("BACKUP_STOPPED", BackupCluster.PARTITION);

        backup.tier.set(Map.of("backup.enable", "false"));
        run(DELAY_MS + 4_000);
        assertThat(status().alerts()).isEmpty();
        assertThat(stored()).doesNotContainAnyElementsOf(objects);
    }

    private void writeUnderTheDefault() {
        write(false);
        setDefault("log.backup.enable", true);
        var unset = new IncrementalAlterConfigsRequest.Config("backup.enable", (byte) 1, null);
        var topic = new IncrementalAlterConfigsRequest.Resource((byte) 2, BackupCluster.TOPIC, List.of(unset));
        cluster.call(
                1, new IncrementalAlterConfigsRequest(List.of(topic), false), IncrementalAlterConfigsResponse.class);
    }

    @Test
    void aBackupThatEndsWithTheDefaultExpiresUnderTheNextLeader() {
        writeUnderTheDefault();
        setDefault("log.backup.enable", false);
        run(1_000);
        restartLeader();
        assertRescuedForGood();
    }

    @Test
    void theStatusOffersNothingThatTheStoreHasLost() {
        write(false);
        trim(80);
        assertThat(status().undoable()).hasSize(1);
        objects.forEach(stored()::remove);
        run(2_000);
        assertThat(status().undoable()).isEmpty();
    }

    private DescribeBackupResponse status() {
        return cluster.call(
                backup.tier.leader(), DescribeBackupRequest.builder().build(), DescribeBackupResponse.class);
    }

    @Test
    void aWrongClockEndsNoDelay() {
        write(false);
        trim(80);
        cluster.brokers.broker(backup.tier.leader()).setClockError(TimeUnit.DAYS.toMillis(30));
        run(3_000);
        assertThat(stored()).containsAll(objects);
    }

    @Test
    void anUndeletedTopicLacksTrimmedRecordsButCanStillRescueThem() {
        write(false);
        trim(50);
        deleteAndRestore();
        run(4_000);
        assertThat(backup.records()).isEqualTo(records.subList(50, 80));
        assertRescuedForGood();
    }

    @Test
    void tieredObjectsAndAnOverlappingCopyJoin() {
        write(true);
        trim(50);
        backup.store.fail(1);
        backup.tier.set(TierWorkload.SWITCHED_OFF);
        backup.put("later", "x");
        backup.store.heal();
        run(3_000);
        records.add(backup.records().get(30));
        assertRescuedForGood();
    }

    @Test
    void aTieredRescueSpansAGapAndOutlivesItsSource() {
        write(true);
        backup.store.fail(1);
        backup.put("unsaved", "x");
        trim(81);
        backup.store.heal();
        backup.put("later", "x");
        run(2_000);
        restartLeader();
        assertThat(rescue().partitions().get(0).warnings()).containsExactly("the store lacks offsets 80 to 80");
        run(DELAY_MS);
        delete(BackupCluster.TOPIC);
        setDefault("remote.storage.delete.delay.ms", 0);
        run(3_000);

        Origin origin = new Origin(backup.origin.clusterId(), idOf("rescued"), 0);
        RestorePoints points = new RestorePoints(backup.store);
        List<Integer> counts = new ArrayList<>();
        List<String> problems = backup.store.inspect(
                store -> points.read(points.find(origin), batch -> counts.add(batch.recordCount())));
        assertThat(problems).isEmpty();
        assertThat(counts).hasSize(82).endsWith(1, 0, 1);

        delete("rescued");
        run(4_000);
        assertThat(stored()).noneMatch(key -> key.endsWith(".records") || key.contains("/loans/"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutADelayRecordsGoOnceNoCutNeedsThem(boolean tiered) {
        write(tiered);
        setDefault("remote.storage.delete.delay.ms", 0);
        trim(80);
        run(5_000);
        assertThat(stored()).doesNotContainAnyElementsOf(objects);
        assertThat(rescue().errorMessage()).contains("holds no records");
    }

    @Test
    void aTrimBeforeARestoredTopicsFirstCopyIsUndone() {
        write(false);
        deleteAndRestore();
        backup.tier.leader();
        backup.store.refusePuts();
        trim(50);
        backup.store.heal();
        run(5_000);
        assertRescuedForGood();
    }

    @Test
    void aCorruptUndoListIsReportedUntilItIsDeleted() {
        write(false);
        trim(20);
        String folder = UndoList.folder(backup.origin);
        backup.store.objects().ceilingEntry(folder).getValue()[20] ^= 1;
        trim(50);
        run(6_000);
        assertThat(status().partitions().get(0).problem()).contains(folder, "delete it");
        assertThat(status().alerts()).singleElement().asString().contains("BACKUP_FAILING", folder);
        assertThat(stored()).containsAll(objects);
        stored().removeIf(key -> key.startsWith(folder));
        run(4_000);
        assertThat(status().alerts()).isEmpty();
        assertThat(backup.saved().startOffset()).isEqualTo(50);
    }

    @Test
    void lostDeletedRecordsHideNoneThatWereSavedAgain() {
        write(false);
        trim(50);
        backup.store.expire(objects::contains);
        run(4_000);
        assertThat(rescue().partitions().get(0).problems())
                .containsExactly("the store has lost the deleted records of offsets 0 to 49");
        assertThat(BackupCluster.records(rescued(), cluster::runUntil)).isEqualTo(records.subList(50, 80));
    }

    @Test
    void aTrimCanBeUndoneThoughTheNextLeaderFindsTheSavedManifestCorrupt() throws IOException {
        write(true);
        backup.store.fail(1);
        trim(50);
        String folder = Backups.manifestFolder(backup.origin);
        backup.store.objects().subMap(folder, folder + "~").values().forEach(list -> list[20] ^= 1);
        restartLeader();
        backup.store.heal();
        run(4_000);

        assertThat(rescue().partitions().get(0).problems()).isEmpty();
        Origin origin = new Origin(backup.origin.clusterId(), idOf("rescued"), 0);
        RestorePoints points = new RestorePoints(backup.store);
        List<Long> offsets = new ArrayList<>();
        assertThat(points.read(points.find(origin), batch -> offsets.add(batch.baseOffset())))
                .isEmpty();
        assertThat(offsets).hasSize(80).startsWith(0L);
    }
}
