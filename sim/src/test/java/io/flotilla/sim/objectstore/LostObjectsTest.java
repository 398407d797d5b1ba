package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.broker.objectstore.backup.Superseded;
import io.flotilla.broker.objectstore.generation.Generations;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ManifestChange;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.DescribeBackupRequest;
import io.flotilla.wire.message.DescribeBackupResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What leaders repair and report when the store and the log disagree. */
class LostObjectsTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static TierCluster saved(String setting) {
        TierCluster tier = new TierCluster(
                TierCluster.quickCuts(Variant.RIGHT),
                List.of(1, 2, 3),
                "saved",
                Map.of(setting, "true", "segment.ms", "300"));
        tier.write(4);
        tier.cluster.settle();
        return tier;
    }

    private static DescribeBackupResponse status(TierCluster tier) {
        return tier.cluster.call(tier.leader(), DescribeBackupRequest.builder().build(), DescribeBackupResponse.class);
    }

    private static List<String> alerts(TierCluster tier) {
        return status(tier).alerts().stream()
                .map(alert -> alert.kind() + " " + alert.partition())
                .toList();
    }

    private static Map<String, ByteBuffer> records(TierCluster tier) {
        return tier.store.objects().entrySet().stream()
                .filter(object -> object.getKey().endsWith(".records"))
                .collect(Collectors.toMap(Map.Entry::getKey, object -> ByteBuffer.wrap(object.getValue())));
    }

    private static List<String> folders(TierCluster tier) {
        return tier.store.objects().keySet().stream()
                .map(key -> key.substring(0, key.lastIndexOf('/') + 1))
                .distinct()
                .toList();
    }

    private static void elect(TierCluster tier) {
        int leader = tier.leader();
        tier.isolate(leader);
        tier.failOver(leader);
        tier.cluster.run(1_000);
    }

    private static void trim(TierCluster tier, long offset) {
        Replica leader = tier.replica(tier.leader());
        leader.loop().execute(() -> leader.retention().deleteBelow(offset, Long.MAX_VALUE / 2, result -> {}));
        tier.cluster.run(1_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup.enable", "remote.storage.enable"})
    void eachLostFolderIsSavedAgain(String setting) {
        TierCluster tier = saved(setting);
        assertThat(alerts(tier)).isEmpty();
        List<String> folders = folders(tier);
        assertThat(folders).hasSizeGreaterThanOrEqualTo(4);
        for (String folder : folders) {
            tier.store.expire(key -> key.startsWith(folder));
            tier.await(() -> folders(tier).contains(folder));
            tier.cluster.run(500);
        }
        assertThat(alerts(tier)).containsExactly("STORE_LOST_OBJECTS ");
        tier.check();
    }

    @Test
    void anotherLeaderRebuildsTheSameBytesAlsoAfterATrim() {
        TierCluster tier = saved("remote.storage.enable");
        trim(tier, tier.log().manifest().objects().get(0).endOffset());
        elect(tier);
        tier.await(() -> records(tier).size() == tier.log().manifest().objects().size());
        Map<String, ByteBuffer> before = records(tier);
        tier.store.expire(key -> true);
        tier.cluster.run(2_000);
        assertThat(records(tier)).isNotEmpty().isEqualTo(before);
    }

    @Test
    void localRetentionWaitsForTheRepair() {
        TierCluster tier = saved("remote.storage.enable");
        tier.store.refusePuts();
        tier.store.expire(key -> true);
        tier.cluster.run(2_000);
        tier.set(TierWorkload.TIERED);
        tier.cluster.run(3_000);
        assertThat(alerts(tier)).contains("BACKUP_LOST saved-0");
        assertThat(tier.log().localStartOffset()).isZero();
        tier.store.heal();
        tier.await(() -> tier.log().localStartOffset() > 0
                && records(tier).size() == tier.log().manifest().objects().size());
        tier.check();
    }

    @Test
    void localRetentionNoticesALossBeforeTheAudit() {
        TierCluster tier = saved("remote.storage.enable");
        tier.set(TierWorkload.TIERED);
        Set<String> lost = new HashSet<>();
        tier.store.afterPut(key -> {
            if (key.endsWith(".records") && lost.add(key)) {
                tier.store.expire(key::equals);
            }
        });
        tier.write(6);
        tier.cluster.run(3_000);
        assertThat(tier.log().localStartOffset()).isGreaterThan(30);
        assertThat(alerts(tier)).containsExactly("STORE_LOST_OBJECTS ");
    }

    @Test
    void recordsThatAreGoneAreReportedByEveryLeaderUntilTheyReturnOrAreTrimmed() {
        TierCluster tier = new TierCluster(3, Variant.RIGHT);
        tier.writeHistory();
        tier.cluster.run(3_000);
        RemoteObject first = tier.log().manifest().objects().get(0);
        byte[] bytes = tier.store.objects().get(first.key());
        tier.store.expire(first.key()::equals);
        elect(tier);
        assertThat(status(tier).partitions().get(0).problem()).contains("gone for good", first.key());

        tier.store.objects().put(first.key(), bytes);
        tier.cluster.run(1_000);
        assertThat(status(tier).partitions().get(0).lost()).isFalse();

        tier.store.expire(first.key()::equals);
        tier.cluster.run(2_000);
        assertThat(alerts(tier)).contains("TIERED_RECORDS_LOST tiered-0");
        trim(tier, first.endOffset());
        assertThat(alerts(tier)).containsExactly("STORE_LOST_OBJECTS ");
    }

    /** The store is as a restored file copy finds it. */
    @Test
    void aManifestThatIsNewerThanTheLogIsKeptAndReplaced() throws IOException {
        TierCluster tier = saved("remote.storage.enable");
        Manifest known = tier.log().manifest();
        Origin origin = known.objects().get(0).origin();
        tier.cluster.brokers.all().forEach(SimBroker::kill);
        int term = known.term() + 1;
        RemoteObject newer = new RemoteObject(origin, known.endOffset(), known.endOffset() + 9, term, 7, 1, 0, 0, 0);
        Manifest saved = known.apply(known.index() + 9, term, new ManifestChange.Uploaded(newer, List.of(), 0));
        tier.store.objects().put(newer.key(), new byte[1]);
        new Backups(tier.store).savePartition(origin, new Revision(term, saved.index()), new SavedPartition(0, saved));
        tier.cluster.brokers.all().forEach(SimBroker::start);
        elect(tier);
        tier.cluster.run(3_000);
        assertThat(tier.store.objects()).containsKey(newer.key());
        assertThat(new RestorePoints(tier.store).find(origin, Superseded.LAST).objects())
                .isEqualTo(saved.objects());
        assertThat(new Backups(tier.store).partition(origin).manifest().objects())
                .isEqualTo(known.objects());
        assertThat(status(tier).partitions().get(0).problem()).isNull();
    }

    @Test
    void aCopyFromARepeatedTermIsKeptAndNeverContinued() throws IOException {
        BackupCluster backup = new BackupCluster(Variant.RIGHT);
        backup.put("key", "value");
        backup.cluster.settle();
        RemoteObject own = backup.saved().objects().get(0);
        int term = own.term() + 1;
        RemoteObject foreign = new RemoteObject(backup.origin, 0, 1, term, 7, own.size(), own.indexBytes(), 0, 0);
        backup.store.objects().put(foreign.copyKey(), backup.store.objects().get(own.copyKey()));
        backup.cluster.brokers.broker(backup.tier.leader()).kill();
        new Generations(backup.store, backup.origin)
                .save(
                        new SavedGeneration(term, 0, Generation.EMPTY.plus(foreign, own.term(), 0, 0)),
                        new Revision(term, 9));
        backup.cluster.run(3_000);
        assertThat(status(backup.tier).partitions().get(0).problem()).isNull();

        backup.cluster.brokers.all().stream()
                .filter(broker -> !broker.isRunning())
                .forEach(SimBroker::start);
        backup.cluster.run(2_000);
        elect(backup.tier);
        backup.cluster.run(4_000);
        assertThat(backup.saved().objects()).isNotEmpty().doesNotContain(foreign);
        assertThat(backup.objectKeys()).contains(foreign.copyKey());
    }

    @ParameterizedTest
    @CsvSource({"backup.enable,true", "backup.enable,false", "remote.storage.enable,true"})
    void theLagSurvivesAnElection(String setting, boolean isReadable) {
        TierCluster tier = saved(setting);
        // A new leader saves the manifest at once.
        elect(tier);
        tier.cluster.run(5_000);
        tier.store.refusePuts();
        tier.store.fail(isReadable ? 0 : 1);
        tier.write(1);
        tier.cluster.run(10_000);
        assertThat(alerts(tier)).contains("BACKUP_FAILING saved-0");
        elect(tier);
        assertThat(status(tier).partitions().get(0).lagMs()).isBetween(8_000L, 16_000L);
    }

    /** The store is as a restored file copy finds it. */
    @Test
    void aSavedStateThatIsNewerThanTheMetadataIsKept() {
        TierCluster tier = saved("backup.enable");
        String folder = folders(tier).stream()
                .filter(each -> each.contains("/-cluster."))
                .findAny()
                .orElseThrow();
        tier.cluster.brokers.all().forEach(SimBroker::kill);
        byte[] newer = tier.store.objects().remove(tier.store.objects().ceilingKey(folder));
        tier.store.objects().put(folder + new Revision(1, 1_000_000), newer);
        tier.cluster.brokers.all().forEach(SimBroker::start);
        tier.cluster.run(5_000);
        assertThat(tier.store.objects().subMap(folder, folder + "~").values())
                .hasSize(2)
                .first()
                .isEqualTo(newer);
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup.enable", "remote.storage.enable"})
    void aCorruptListIsSavedAgainWithAllRecords(String setting) throws IOException {
        TierCluster tier = saved(setting);
        Origin origin = new Origin(
                tier.cluster.brokers.broker(1).broker().image().clusterId(),
                tier.replica(1).id().topicId(),
                0);
        long end = tier.log().logEndOffset();
        tier.cluster.brokers.all().forEach(SimBroker::kill);
        for (String folder : List.of(Generations.folder(origin), Backups.manifestFolder(origin))) {
            tier.store.objects().subMap(folder, folder + "~").values().forEach(list -> list[list.length / 2] ^= 1);
        }
        RestorePoints points = new RestorePoints(tier.store);
        assertThat(points.saved(origin).problems()).isNotEmpty();

        tier.cluster.brokers.all().forEach(SimBroker::start);
        tier.cluster.run(8_000);
        RestorePoint point = points.saved(origin);
        assertThat(point.problems()).isEmpty();
        assertThat(point.startOffset()).isZero();
        assertThat(point.endOffset()).isEqualTo(end);
        assertThat(points.missing(point)).isEmpty();
    }

    /** As when a successor has saved its manifest, and this leader has yet to hear of it. */
    @Test
    void expiredObjectsStayWhileTheStoreHasANewerManifest() throws IOException {
        TierCluster tier = saved("remote.storage.enable");
        Manifest manifest = tier.log().manifest();
        RemoteObject first = manifest.objects().get(0);
        Revision newer = new Revision(tier.replica(tier.leader()).term() + 1, 0);
        new Backups(tier.store).savePartition(first.origin(), newer, new SavedPartition(0, manifest));

        tier.allowDeletion();
        trim(tier, first.endOffset());
        tier.cluster.run(5_000);
        assertThat(tier.log().tiering().expiredObjects()).containsExactly(first);
        assertThat(tier.store.objects()).containsKey(first.key());

        tier.store.objects().remove(Backups.manifestFolder(first.origin()) + newer);
        tier.await(() -> tier.log().tiering().expiredObjects().isEmpty());
    }
}
