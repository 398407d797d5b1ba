package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.backup.Superseded;
import io.flotilla.broker.objectstore.generation.Generations;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.broker.objectstore.generation.SupersededHistory;
import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Partition;
import io.flotilla.log.remote.Generation;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.WrongVariant;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** How leaders keep the backup of an untiered partition. The oracle compares every save with what was committed. */
class BackupTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static BackupCluster filled(Variant variant) {
        BackupCluster backup = new BackupCluster(TierCluster.quickCuts(variant));
        backup.fill();
        backup.cluster.settle();
        return backup;
    }

    private static BackupCluster purgeDuringAnOutage(Variant variant) {
        BackupCluster backup = filled(variant);
        backup.store.fail(1);
        backup.purge("key7");
        backup.store.heal();
        backup.cluster.settle();
        return backup;
    }

    @Test
    void compactionContinuesDuringAnOutageAndTheCopyStartsAgain() {
        BackupCluster backup = purgeDuringAnOutage(Variant.RIGHT);
        assertThat(backup.store.objects().values())
                .noneMatch(bytes -> new String(bytes, StandardCharsets.ISO_8859_1).contains("key7"));
    }

    @Test
    void aBackupThatMissesATombstoneIsCaught() {
        assertThatThrownBy(() -> purgeDuringAnOutage(WrongVariant.BACKUP_MISSES_A_TOMBSTONE.variant))
                .hasMessageContaining("has key key7 at offset 7, where the log had it at null");
    }

    @Test
    void aSlowUploadOutlastsCompactionsThatKeepTheTombstones() {
        BackupCluster backup = new BackupCluster(Variant.WINDOWS);
        backup.tier.set(Map.of("delete.retention.ms", "86400000", "min.cleanable.dirty.ratio", "0"));
        backup.store.slowDown(400 * SimWorld.MILLIS);
        backup.fill();
        // A compaction before an upload opens its files costs a retry, so the time needed depends on chance.
        for (int i = 0; i < 400 && backup.saved().endOffset() <= 55; i++) {
            backup.put("key" + i % 3, i % 2 == 0 ? null : "new");
            backup.cluster.run(500);
        }
        assertThat(backup.saved().endOffset()).isGreaterThan(55);
    }

    @Test
    void theStoreKeepsLittleMoreThanTheCompactedLog() {
        BackupCluster backup = filled(Variant.RIGHT);
        for (int round = 0; round < 6; round++) {
            backup.fill();
            backup.cluster.run(600);
        }
        backup.cluster.run(8_000);
        long stored = backup.objectKeys().stream()
                .mapToLong(key -> backup.store.objects().get(key).length)
                .sum();
        assertThat(backup.records()).hasSize(40);
        assertThat(stored).isLessThan(2 * backup.tier.log().sizeInBytes());
    }

    @Test
    void theNextLeaderContinuesTheGeneration() {
        BackupCluster backup = filled(Variant.RIGHT);
        List<String> before = backup.objectKeys();
        int leader = backup.tier.leader();
        backup.tier.isolate(leader);
        backup.tier.failOver(leader);
        backup.cluster.run(3_000);
        backup.put("later", "x");
        backup.cluster.settle();
        assertThat(backup.objectKeys()).containsAll(before).hasSize(before.size() + 1);
    }

    /** Its successor may already have read the generation that names them. */
    @Test
    void aLeaderThatIsCutOffDeletesNoObjects() {
        BackupCluster backup = filled(Variant.RIGHT);
        backup.cluster.call(
                1,
                ConfigRequests.allBrokers(Map.of("remote.storage.delete.delay.ms", "0")),
                IncrementalAlterConfigsResponse.class);
        List<String> before = backup.objectKeys();
        int leader = backup.tier.leader();
        Replica replica = backup.tier.replica(leader);
        // Act between two sweeps. Just after one, the leader holds a lease and may rightly delete.
        List<String> puts = new ArrayList<>();
        backup.store.afterPut(puts::add);
        backup.tier.await(() -> puts.stream().anyMatch(key -> key.startsWith(Generations.folder(backup.origin))));
        backup.cluster.run(600);
        backup.store.afterPut(key -> {
            if (backup.saved().objects().isEmpty()) {
                backup.tier.isolate(leader);
            }
        });
        backup.store.slowDown(60 * SimWorld.MILLIS);
        backup.tier.set(Map.of("backup.enable", "false"));
        backup.tier.await(() -> !replica.isLeading());
        assertThat(backup.objectKeys()).isEqualTo(before);

        backup.tier.await(() -> backup.objectKeys().isEmpty());
    }

    @Test
    void theClusterDefaultLeavesOutTheMetadataLogAndTheCoordinators() {
        BackupCluster backup = filled(Variant.RIGHT);
        Partition other = backup.cluster.create("other", List.of(1, 2, 3));
        backup.cluster.call(
                1,
                ConfigRequests.allBrokers(Map.of("log.backup.enable", "true")),
                IncrementalAlterConfigsResponse.class);
        backup.cluster.write(other);
        backup.cluster.commit();
        backup.cluster.run(2_000);
        Stream<String> topics = backup.store.objects().keySet().stream()
                .filter(key -> key.contains("/copies/"))
                .map(key -> key.split("/", -1)[1]);
        assertThat(topics.distinct()).hasSize(2);
    }

    @Test
    void aMissingObjectIsReplaced() {
        BackupCluster backup = filled(Variant.RIGHT);
        List<String> before = backup.objectKeys();
        backup.store.objects().remove(before.get(1));
        backup.cluster.run(3_000);
        assertThat(backup.objectKeys()).isNotEmpty().doesNotContainAnyElementsOf(before);
    }

    @Test
    void deletedRecordsLeaveTheStoreWithoutAnUpload() {
        BackupCluster backup = filled(Variant.RIGHT);
        backup.tier.set(Map.of("cleanup.policy", "delete"));
        List<String> before = backup.objectKeys();
        long start = backup.saved().objects().get(1).baseOffset();
        Replica leader = backup.tier.replica(backup.tier.leader());
        leader.loop().execute(() -> leader.retention().deleteBelow(start, Long.MAX_VALUE / 2, result -> {}));
        backup.cluster.run(1_000);
        assertThat(backup.saved().startOffset()).isEqualTo(start);
        assertThat(backup.objectKeys()).isEqualTo(before);
        backup.cluster.run(4_000);
        assertThat(backup.objectKeys()).isEqualTo(before.subList(1, before.size()));
    }

    @Test
    void tieringTakesOverWithoutAGapAndHandsBack() {
        BackupCluster backup = filled(Variant.RIGHT);
        backup.tier.set(Map.of("cleanup.policy", "delete", "remote.storage.enable", "true"));
        backup.put("tiered", "x");
        // The manifest is saved every 30 s.
        for (int i = 0; i < 350; i++) {
            backup.cluster.run(100);
            RestorePoint point = backup.store.inspect(store -> new RestorePoints(store).saved(backup.origin));
            assertThat(point.endOffset()).isGreaterThanOrEqualTo(40);
        }
        assertThat(backup.objectKeys()).isEmpty();

        backup.tier.set(TierWorkload.SWITCHED_OFF);
        backup.cluster.run(3_000);
        RestorePoint point = backup.store.inspect(store -> new RestorePoints(store).find(backup.origin));
        assertThat(List.of(point.isCopy(), point.startOffset(), point.endOffset(), point.problems()))
                .isEqualTo(List.of(true, 0L, 41L, List.of()));
    }

    @Test
    void aBackupOfRecordsThatTheLogHasLostStaysBesideTheNewOne() throws IOException {
        BackupCluster backup = filled(Variant.RIGHT);
        Generation real = backup.saved();
        int leader = backup.tier.leader();
        Generation other = new Generation(0, real.endOffset(), real.lastEpoch() + 1, real.objects(), 0, 0);
        new Generations(backup.store, backup.origin)
                .save(
                        new SavedGeneration(backup.tier.replica(leader).term(), 0, other),
                        new Revision(backup.tier.replica(leader).term(), 1_000_000));
        backup.tier.isolate(leader);
        backup.tier.failOver(leader);
        backup.cluster.run(3_000);
        backup.put("later", "x");
        backup.cluster.run(5_000);
        assertThat(backup.saved().endOffset()).isEqualTo(41);
        RestorePoint old = backup.store.inspect(store -> new RestorePoints(store).find(backup.origin, Superseded.LAST));
        assertThat(old.objects()).isEqualTo(other.objects());

        backup.store.objects().keySet().removeIf(key -> key.startsWith(SupersededHistory.folder(backup.origin)));
        backup.cluster.settle();
        assertThat(backup.objectKeys()).doesNotContain(other.objects().get(0).copyKey());
    }
}
