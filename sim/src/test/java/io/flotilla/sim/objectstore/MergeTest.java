package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.generation.Generations;
import io.flotilla.broker.objectstore.generation.MergedSources;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ObjectMerger;
import io.flotilla.log.remote.format.ObjectReader;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.HeapAllocator;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeBackupRequest;
import io.flotilla.wire.message.DescribeBackupResponse;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.RescueTopicRequest;
import io.flotilla.wire.message.RescueTopicResponse;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.Records;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Merges of small objects in a cluster, for tiered topics and for backups. */
@Tag("ci")
class MergeTest {
    private static final String TIERED = "remote.storage.enable";
    private static final String COPIED = "backup.enable";
    private static final int SWEEP_MS = 10_000;

    private final List<String> written = new ArrayList<>();
    private final Map<String, String> properties = new HashMap<>(TierWorkload.PROPERTIES);
    private int sweepMs = SWEEP_MS;
    private CalmCluster cluster;
    private SimObjectStore store;
    private Origin origin;

    @ParameterizedTest
    @ValueSource(strings = {TIERED, COPIED})
    void anUploadCostsAsMuchAtTenTimesTheAge(String setting) {
        begin(setting);
        long[] listBytes = {0};
        store.afterPut(key ->
                listBytes[0] += key.endsWith(".records") ? 0 : store.objects().get(key).length);
        write(30);
        listBytes[0] = 0;
        write(30);
        long young = listBytes[0];
        write(390);
        listBytes[0] = 0;
        write(30);

        assertThat(listBytes[0]).isLessThan(2 * young);
        assertThat(read(saved())).isEqualTo(written);
        cluster.run(3 * SWEEP_MS);
        assertThat(store.objects().keySet())
                .filteredOn(key -> key.endsWith(".records"))
                .hasSameSizeAs(saved().objects())
                .hasSizeLessThan(20);
    }

    @ParameterizedTest
    @ValueSource(strings = {TIERED, COPIED})
    void aRestoreUnderWayKeepsItsObjectsForASweepIntervalAlsoAfterARestart(String setting) {
        begin(setting);
        write(4);
        RestorePoint underWay = saved();
        List<String> expected = List.copyOf(written);
        write(1);
        cluster.run(500);
        assertThat(saved().objects()).hasSize(2);

        cluster.run(SWEEP_MS - 2_000);
        assertThat(read(underWay)).isEqualTo(expected);
        cluster.broker(1).kill();
        cluster.broker(1).start();
        cluster.run(SWEEP_MS);
        assertThat(read(underWay)).isEqualTo(expected);
        cluster.run(3 * SWEEP_MS);
        assertThat(store.objects())
                .doesNotContainKey(underWay.key(underWay.objects().get(1)));
    }

    @ParameterizedTest
    @ValueSource(strings = {TIERED, COPIED})
    void oldObjectsAreMergedOnceMergesAreSwitchedOn(String setting) {
        properties.put("remote.storage.merge.objects", "1");
        begin(setting);
        write(40);
        assertThat(saved().objects()).hasSize(40);

        restartWithMerges();
        cluster.run(2_000);
        assertThat(saved().objects()).hasSize(2);
        assertThat(read(saved())).isEqualTo(written);
    }

    @Test
    void aCorruptObjectStaysAndItsNeighborsAreMerged() {
        properties.put("remote.storage.merge.objects", "1");
        begin(TIERED);
        write(8);
        RemoteObject corrupt = saved().objects().get(4);
        store.objects().get(corrupt.key())[20] ^= 1;

        restartWithMerges();
        cluster.run(3_000);
        assertThat(saved().objects()).contains(corrupt).hasSize(6);
    }

    @Test
    void aLostMergedObjectIsRebuiltFromTheDisk() {
        begin(TIERED);
        write(5);
        cluster.run(3 * SWEEP_MS);
        String key = saved().objects().get(1).key();
        byte[] merged = store.objects().get(key);

        store.expire(key::equals);
        cluster.run(2 * SWEEP_MS);
        assertThat(store.objects().get(key)).isEqualTo(merged);
    }

    @ParameterizedTest(name = "merge.objects={0}")
    @ValueSource(strings = {"1", "4"})
    void aForcedRecoveryWithinAMergedObjectKeepsTheHistory(String mergeObjects) throws IOException {
        properties.put("remote.storage.merge.objects", mergeObjects);
        begin(TIERED);
        configure(Map.of("segment.ms", "1", "local.retention.bytes", "1"));
        write(3);
        cluster.runUntil(() -> leader().log().localStartOffset() == 2);
        configure(Map.of("local.retention.bytes", "1000000"));
        write(4);
        cluster.run(3 * SWEEP_MS);
        assertThat(saved().objects()).hasSize(mergeObjects.equals("1") ? 7 : 4);

        SimBroker broker = cluster.broker(1);
        Path segment = SegmentFiles.log(leader().directory().path().resolve("t-0"), 3);
        broker.kill();
        broker.disk().files().delete(segment);
        broker.start();
        cluster.run(5_000);
        var force = new ForceReplicaRequest(origin.topicId(), 0, -1, -1, 0);
        assertThat(cluster.await(
                        cluster.call(1, force, 0, ForceReplicaResponse.class, ForceReplicaResponse::errorMessage)))
                .isNull();
        cluster.run(5_000);
        written.subList(3, 7).clear();
        assertThat(leader().log().logStartOffset()).isZero();
        write(1);
        cluster.run(3 * SWEEP_MS);

        assertThat(read(saved())).isEqualTo(written);
        assertThat(saved().objects()).isEqualTo(leader().log().manifest().objects());
    }

    /** As in a rehearsal, where production merges and deletes the objects. Without the merged object, the same read finds a loss. */
    @ParameterizedTest(name = "merged={0}")
    @ValueSource(booleans = {true, false})
    void aReadThatMissesAnObjectStartsTheSearchBeforeAnyLossIsReported(boolean merged) {
        sweepMs = 1_000 * SWEEP_MS;
        properties.put("remote.storage.merge.objects", "1");
        begin(TIERED);
        configure(Map.of("segment.ms", "1", "local.retention.bytes", "1"));
        write(5);
        cluster.runUntil(() -> leader().log().localStartOffset() == 4);
        List<RemoteObject> replaced = saved().objects().subList(1, 4);
        if (merged) {
            mergeElsewhere(replaced);
        }
        store.expire(key -> replaced.stream().anyMatch(object -> object.key().equals(key)));

        Replica leader = leader();
        leader.loop().execute(() -> {
            var _ = leader.reads().read(1, 1, true);
        });
        cluster.run(5_000);

        var status = cluster.await(cluster.call(
                1, DescribeBackupRequest.builder().build(), 0, DescribeBackupResponse.class, answer -> answer));
        if (merged) {
            assertThat(status.alerts()).isEmpty();
            assertThat(read(saved())).isEqualTo(written);
        } else {
            assertThat(status.alerts())
                    .extracting(DescribeBackupResponse.Alert::kind)
                    .contains("TIERED_RECORDS_LOST", "STORE_LOST_OBJECTS");
        }
    }

    private void mergeElsewhere(List<RemoteObject> run) {
        ObjectMerger merger = new ObjectMerger(run.get(0).baseOffset(), 1 << 10, 1 << 20);
        store.inspect(objects -> {
            for (RemoteObject object : run) {
                merger.add(new ObjectReader(objects).whole(origin, object.name(), object.size()), object.endOffset());
            }
            ObjectMerger.Merged merged = merger.finish(origin, run.get(0).term(), 7, 0);
            objects.put(merged.object().key(), merged.content());
            return merged;
        });
    }

    @Test
    void aDownloadFindsDeletedObjectsInTheMergedOne() {
        begin(COPIED);
        write(4);
        byte[] list = store.objects().ceilingEntry(Generations.folder(origin)).getValue();
        RestorePoint underWay = saved();
        write(1);
        cluster.run(3 * SWEEP_MS);
        assertThat(store.objects())
                .doesNotContainKey(underWay.key(underWay.objects().get(1)));

        // As if the restore had read the list before the merge.
        store.afterPut(
                key -> store.objects().compute(key, (same, bytes) -> key.contains("/base-generation/") ? list : bytes));
        var request = new RescueTopicRequest(
                "t", origin.clusterId(), origin.topicId(), "r", false, (short) 1, false, -1, -1, 0, 0, false);
        assertThat(cluster.ask(request, RescueTopicResponse.class, RescueTopicResponse::errorCode))
                .isEqualTo(ErrorCode.NONE);
        cluster.runUntil(() -> cluster.leaderOf("r-0") != 0);
        cluster.run(2_000);

        origin = new Origin(origin.clusterId(), cluster.image(1).topic("r").id(), 0);
        assertThat(saved().objects()).allMatch(object -> object.origin().equals(origin));
        assertThat(read(saved())).isEqualTo(written.subList(0, 4));
    }

    @Test
    void aMergedObjectWithOtherRecordsReplacesNoMissingOne() {
        begin(COPIED);
        write(4);
        RestorePoint point = saved();
        write(1);
        cluster.run(1_000);
        RemoteObject own = point.objects().get(2);
        RemoteObject other =
                new RemoteObject(origin, 2, 3, own.term(), 0, own.size(), own.indexBytes(), own.maxTimestamp() + 1, 0);

        assertThat(store.<Boolean>inspect(objects -> new MergedSources(objects, point).holds(own)))
                .isTrue();
        assertThat(store.<Boolean>inspect(objects -> new MergedSources(objects, point).holds(other)))
                .isFalse();
    }

    @Test
    void aTrimOfManyObjectsReadsTheUndoListOnlyAFewTimes() {
        properties.put("remote.storage.merge.objects", "1");
        properties.put("remote.storage.delete.delay.ms", String.valueOf(4 * SWEEP_MS));
        begin(TIERED);
        int trimmed = ObjectStore.MAX_KEYS + 1;
        write(trimmed + 1);
        List<String> reads = new ArrayList<>();
        store.beforeGet(reads::add);
        Replica leader = leader();
        long lastIndex = leader.log().lastIndex();
        leader.loop().execute(() -> leader.retention().deleteBelow(trimmed, Long.MAX_VALUE / 2, result -> {}));
        cluster.run(3 * SWEEP_MS);

        assertThat(reads).filteredOn(key -> key.contains("/undo/")).hasSizeLessThan(10);
        assertThat(leader.log().lastIndex())
                .as("one entry trims, one forgets the objects")
                .isEqualTo(lastIndex + 2);
        assertThat(store.objects().subMap(origin.prefix(), origin.prefix() + "~"))
                .hasSize(trimmed + 1);
        cluster.run(2 * SWEEP_MS);
        assertThat(store.objects().subMap(origin.prefix(), origin.prefix() + "~"))
                .hasSize(1);
    }

    private void configure(Map<String, String> settings) {
        assertThat(cluster.ask(
                        TierWorkload.setting("t", settings),
                        IncrementalAlterConfigsResponse.class,
                        answer -> answer.responses().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
        cluster.run(500);
    }

    private void begin(String setting) {
        properties.put("remote.storage.upload.interval.ms", "50");
        properties.put("remote.storage.backup.interval.ms", "50");
        properties.put("remote.storage.sweep.interval.ms", String.valueOf(sweepMs));
        properties.put("remote.storage.object.bytes", "1000000");
        properties.putIfAbsent("remote.storage.merge.objects", "4");
        properties.put("feature.auto.upgrade.enable", "false");
        cluster = new CalmCluster(properties);
        store = cluster.addObjectStore();
        cluster.start(3);
        cluster.createTopic("t", 1);
        configure(Map.of(setting, "true"));
        origin = new Origin(cluster.image(1).clusterId(), leader().id().topicId(), 0);
        cluster.run(1_000);
    }

    private void restartWithMerges() {
        List<SimBroker> brokers = Stream.of(1, 2, 3).map(cluster::broker).toList();
        brokers.forEach(SimBroker::kill);
        brokers.forEach(broker -> broker.setProperty("remote.storage.merge.objects", "4"));
        brokers.forEach(SimBroker::start);
        cluster.runUntil(() -> brokers.stream().allMatch(SimBroker::isReady));
    }

    private Replica leader() {
        return cluster.broker(1).broker().replicas().all().stream()
                .filter(replica -> replica.name().equals("t-0"))
                .findAny()
                .orElseThrow();
    }

    /** Writes records, each into an object of its own. */
    private void write(int records) {
        for (int i = 0; i < records; i++) {
            String key = "%04d".formatted(written.size());
            written.add(key);
            try (RecordBatchBuilder builder = new RecordBatchBuilder(HeapAllocator.INSTANCE)) {
                builder.append(
                        cluster.broker(1).process().millis(),
                        Unpooled.copiedBuffer(key, StandardCharsets.UTF_8),
                        null,
                        List.of());
                cluster.await(CompletableFuture.completedFuture(builder.build())
                        .thenComposeAsync(leader()::append, leader().loop()));
            }
            cluster.runUntil(() -> saved().endOffset() == written.size());
        }
    }

    private RestorePoint saved() {
        return store.inspect(objects -> new RestorePoints(objects).saved(origin));
    }

    /** The keys of the records of a restore, which must be whole. */
    private List<String> read(RestorePoint point) {
        List<String> keys = new ArrayList<>();
        List<String> problems = store.inspect(objects -> new RestorePoints(objects)
                .read(point, batch -> Records.list(batch, 1 << 20).forEach(record -> keys.add(record.keyText()))));
        assertThat(problems).isEmpty();
        return keys;
    }
}
