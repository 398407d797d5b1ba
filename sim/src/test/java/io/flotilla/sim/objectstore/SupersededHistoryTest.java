package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.backup.Superseded;
import io.flotilla.broker.objectstore.generation.Generations;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.generation.SupersededHistory;
import io.flotilla.broker.objectstore.undo.UndoList;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.remote.ObjectStore.StorageClass;
import io.flotilla.log.remote.Origin;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.HeapAllocator;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeBackupRequest;
import io.flotilla.wire.message.DescribeBackupResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.RescueTopicRequest;
import io.flotilla.wire.message.RescueTopicResponse;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores snapshots of one moment, which the brokers cannot detect, and checks what the object store keeps. */
@Tag("ci")
class SupersededHistoryTest {
    private static final String TIERED = "remote.storage.enable";
    private static final String COPIED = "backup.enable";

    private final Map<String, String> properties = new HashMap<>(TierWorkload.PROPERTIES);
    private CalmCluster cluster;
    private SimObjectStore store;
    private Origin origin;

    @ParameterizedTest
    @ValueSource(strings = {TIERED, COPIED})
    void eachRestoreKeepsItsHistoryAndUploadsContinue(String setting) {
        properties.put("feature.auto.upgrade.enable", "true");
        List<MemoryFileSystem> snapshot = begin(setting);
        List<String> written = new ArrayList<>();
        store.afterPut(written::add);
        restart();
        write("first");
        restore(snapshot);
        write("second");
        restore(snapshot);
        write("third");
        write("fourth");

        assertThat(saved(Superseded.NONE)).containsExactly("old", "third", "fourth");
        assertThat(times().stream().map(this::saved))
                .containsExactly(List.of("old", "first"), List.of("old", "second"));
        assertThat(saved(Superseded.LAST)).containsExactly("old", "second");
        assertThat(forgottenMs()).isGreaterThanOrEqualTo(times().getLast());
        assertThat(alerts())
                .filteredOn(alert -> alert.partition().equals("t-0"))
                .map(DescribeBackupResponse.Alert::supersededMs)
                .isEqualTo(times());
        assertThat(rescue(times().get(0)).partitions())
                .singleElement()
                .extracting(RescueTopicResponse.Partition::endOffset)
                .isEqualTo(2L);
        assertThat(written)
                .filteredOn(key -> key.contains("/-cluster."))
                .isNotEmpty()
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(strings = {TIERED, COPIED})
    void aRestartSupersedesNothing(String setting) {
        properties.put("feature.auto.upgrade.enable", "true");
        begin(setting);
        restart();
        write("new");
        restart();

        assertThat(saved(Superseded.NONE)).containsExactly("old", "new");
        assertThat(store.objects().keySet()).noneMatch(key -> key.contains("superseded"));
        assertThat(forgottenMs()).isZero();
        assertThat(alerts()).isEmpty();
        assertThat(rescue(Superseded.LAST).errorMessage()).contains("no such superseded history");
    }

    @ParameterizedTest
    @ValueSource(strings = {TIERED, COPIED})
    void aNewLeaderContinuesAlthoughEverythingIsArchived(String setting) {
        begin(setting);
        cluster.run(3_000);
        Set<String> archived = archiveEverything();
        restart();
        write("new");

        assertThat(alerts()).extracting(DescribeBackupResponse.Alert::kind).isSubsetOf("STORE_LOST_OBJECTS");
        store.bucket().transition(archived, StorageClass.COLD);
        assertThat(saved(Superseded.NONE)).containsExactly("old", "new");
        assertThat(store.objects().keySet()).noneMatch(key -> key.contains("superseded"));
    }

    @ParameterizedTest
    @ValueSource(strings = {TIERED, COPIED})
    void theArchivedObjectsOfASupersededHistoryStay(String setting) {
        List<MemoryFileSystem> snapshot = begin(setting);
        write("lost");
        cluster.run(3_000);
        List<String> records = archiveEverything().stream()
                .filter(key -> key.endsWith(".records"))
                .toList();
        restore(snapshot);
        write("new");
        cluster.run(30_000);

        assertThat(store.objects().keySet()).containsAll(records);
    }

    private Set<String> archiveEverything() {
        Set<String> keys = Set.copyOf(store.objects().keySet());
        store.bucket().transition(keys, StorageClass.ARCHIVED);
        return keys;
    }

    @Test
    void aRestoredClusterRecoversTheObjectsThatItsFutureHasMerged() {
        properties.put("remote.storage.object.bytes", "65536");
        begin(TIERED);
        configure(TierWorkload.TIERED);
        write("a");
        write("b");
        write("c");
        cluster.runUntil(() -> leader().log().localStartOffset() >= 2);
        List<MemoryFileSystem> snapshot = snapshots();
        String replaced = leader().log().manifest().objects().get(1).key();
        for (int i = 0; i < 13; i++) {
            write("lost");
        }
        cluster.run(5_000);
        assertThat(store.objects()).doesNotContainKey(replaced);

        restore(snapshot);
        write("d");
        assertThat(saved(Superseded.NONE)).containsExactly("old", "a", "b", "c", "d");
    }

    @Test
    void uploadsThatNoSavedManifestNamesAreRestoredToo() {
        List<MemoryFileSystem> snapshot = begin(TIERED);
        String folder = Backups.manifestFolder(origin);
        Map<String, byte[]> manifests = new HashMap<>(store.objects().subMap(folder, folder + "~"));
        write("lost");
        brokers().forEach(SimBroker::kill);
        store.expire(key -> key.startsWith(folder));
        store.objects().putAll(manifests);
        restore(snapshot);

        assertThat(saved(Superseded.LAST)).containsExactly("old", "lost");
    }

    @ParameterizedTest
    @CsvSource({TIERED + ",true", TIERED + ",false", COPIED + ",true", COPIED + ",false"})
    void aRestoreKeepsAHistoryWithoutAReadableList(String setting, boolean isCorrupt) {
        List<MemoryFileSystem> snapshot = begin(setting);
        write("lost");
        write("lost too");
        loseLists(isCorrupt);
        restore(snapshot);
        write("new");

        assertThat(saved(Superseded.NONE)).containsExactly("old", "new");
        assertThat(times().stream().map(this::saved)).containsExactly(List.of("old", "lost", "lost too"));
        assertThat(rescue(times().get(0)).partitions())
                .extracting(RescueTopicResponse.Partition::endOffset)
                .containsExactly(3L);
    }

    @ParameterizedTest
    @ValueSource(strings = {TIERED, COPIED})
    void aCorruptListAloneSupersedesNothing(String setting) {
        begin(setting);
        loseLists(true);
        restart();
        write("new");

        assertThat(saved(Superseded.NONE)).containsExactly("old", "new");
        assertThat(times()).isEmpty();
    }

    @Test
    void anUnlistedCopyKeepsEvenTheObjectsThatItsRebuiltListSkips() {
        List<MemoryFileSystem> snapshot = begin(COPIED);
        write("lost");
        loseLists(true);
        String first = store.objects().ceilingKey(origin.copyPrefix());
        byte[] bytes = store.objects().get(first);
        bytes[bytes.length - 1] ^= 1;
        restore(snapshot);
        write("new");

        assertThat(saved(Superseded.LAST)).containsExactly("lost");
        assertThat(store.objects()).containsKey(first);
    }

    private void loseLists(boolean isCorrupt) {
        brokers().forEach(SimBroker::kill);
        for (String folder : List.of(Generations.folder(origin), Backups.manifestFolder(origin))) {
            if (isCorrupt) {
                store.objects().subMap(folder, folder + "~").values().forEach(list -> list[list.length / 2] ^= 1);
            } else {
                store.expire(key -> key.startsWith(folder));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {TIERED, COPIED})
    void theOriginalVolumeFindsItsObjectsAfterATrimOfTheRestoredOne(String setting) {
        List<MemoryFileSystem> snapshot = begin(setting);
        write("original");
        List<MemoryFileSystem> original = snapshots();
        restore(snapshot);
        write("trimmed");
        Replica leader = leader();
        leader.loop().execute(() -> leader.retention().deleteBelow(2, Long.MAX_VALUE / 2, result -> {}));
        write("undone");
        assertThat(saved(Superseded.NONE)).containsExactly("undone");

        restore(original);
        write("later");
        assertThat(saved(Superseded.NONE)).containsExactly("old", "original", "later");
        assertThat(saved(Superseded.LAST)).containsExactly("undone");
    }

    @ParameterizedTest
    @CsvSource({TIERED + ",delete", COPIED + ",delete", COPIED + ",compact"})
    void historiesWithTheSameTermsAndOffsetsStayApart(String setting, String cleanupPolicy) {
        List<MemoryFileSystem> snapshot = begin(Map.of(setting, "true", "cleanup.policy", cleanupPolicy));
        restart();
        write("original");
        List<MemoryFileSystem> original = snapshots();
        restore(snapshot);
        write("undone");
        restore(original);
        write("later");

        assertThat(saved(Superseded.NONE)).containsExactly("old", "original", "later");
        assertThat(saved(Superseded.LAST)).containsExactly("old", "undone");
    }

    @Test
    void aCopyThatCompactionHasMadeIncomparableIsNotContinued() {
        properties.put("log.cleaner.backoff.ms", "500");
        properties.put("log.cleaner.delete.retention.ms", "86400000");
        properties.put("backup.generation.max.age.ms", "86400000");
        List<MemoryFileSystem> snapshot = begin(Map.of(
                COPIED, "true", "cleanup.policy", "compact", "segment.ms", "300", "min.cleanable.dirty.ratio", "0"));
        restart();
        write("twice");
        write("twice");
        write("last");
        cluster.runUntil(() -> leader().log().backup().isCompactedFrom(1));
        List<MemoryFileSystem> original = snapshots();
        restore(snapshot);
        write("undone");
        write("also undone");
        restore(original);
        write("later");

        assertThat(saved(Superseded.NONE)).containsExactly("old", "twice", "last", "later");
    }

    @ParameterizedTest
    @ValueSource(strings = {TIERED, COPIED})
    void aHistoryExpiresWithTheRetentionAndLeavesSharedObjects(String setting) throws Exception {
        List<MemoryFileSystem> snapshot = begin(setting);
        write("lost");
        restore(snapshot);
        long timeMs = times().get(0);
        SupersededHistory history = SupersededHistory.read(store, origin, timeMs);
        SupersededHistory.delete(store, origin, timeMs);
        history.save(store, origin, timeMs - TimeUnit.DAYS.toMillis(2));
        write("new");
        assertThat(saved(Superseded.LAST)).containsExactly("old", "lost");

        configure(Map.of("retention.ms", "3600000"));
        cluster.runUntil(() -> times().isEmpty());
        RestorePoint lost = history.point();
        assertThat(store.objects()).doesNotContainKey(lost.key(lost.objects().get(1)));
        assertThat(saved(Superseded.NONE)).containsExactly("old", "new");
    }

    @Test
    void aCopyInTheLayoutOfFormat7StillRestoresAfterSweeps() {
        List<MemoryFileSystem> snapshot = begin(COPIED);
        write("lost");
        restore(snapshot);
        write("new");

        convertHistories((timeMs, old) -> Map.entry(
                Origin.topicPrefix(origin.clusterId(), origin.topicId()) + "superseded/0/"
                        + new Revision(old.copy().lastUploadTerm(), 0) + "/" + Revision.ONLY,
                Folders.encode(old.copy()::write)));

        assertThat(times()).isEmpty();
        assertThat(saved(Superseded.LAST)).containsExactly("old", "lost");
        assertThat(saved(Superseded.NONE)).containsExactly("old", "new", "swept");
    }

    @Test
    void aHistoryThatExpiredWhileTheBrokersWereDownLeavesSharedObjects() throws Exception {
        List<MemoryFileSystem> snapshot = begin(Map.of(TIERED, "true", "retention.ms", "3600000"));
        write("lost");
        restore(snapshot);
        write("new");
        long timeMs = times().get(0);
        SupersededHistory history = SupersededHistory.read(store, origin, timeMs);
        SupersededHistory.delete(store, origin, timeMs);
        history.save(store, origin, timeMs - TimeUnit.DAYS.toMillis(2));

        restart();
        cluster.runUntil(() -> times().isEmpty());
        assertThat(saved(Superseded.NONE)).containsExactly("old", "new");
    }

    @Test
    void manifestsInTheLayoutOfFormat7StillRestoreAfterSweeps() {
        begin(TIERED);
        cluster.reassign("t", 1, 2, 3);
        loseInARecovery("lost");
        write("new");
        loseInARecovery("lost too");
        write("newest");

        convertHistories((timeMs, old) -> Map.entry(
                Backups.manifestFolder(origin)
                        + String.format(Locale.ROOT, "-superseded.%013d-%s", timeMs, Revision.ONLY),
                Folders.encode(old.tiered()::write)));

        assertThat(saved(Superseded.NONE)).containsExactly("old", "new", "newest", "swept");
        assertThat(times().stream().map(this::saved))
                .containsExactly(List.of("old", "lost"), List.of("old", "new", "lost too"));
        assertThat(alerts()).anyMatch(alert -> times().contains(alert.supersededMs()));
    }

    private void loseInARecovery(String key) {
        List<MemoryFileSystem> snapshots = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            cluster.run(16_000); // Far enough apart for an automatic recovery.
            snapshots.add(cluster.broker(id).disk().snapshot());
        }
        write(key);
        restore(snapshots);
    }

    @Test
    void aTopicThatIsNewerThanTheSnapshotIsReportedAndTheStateKept() throws Exception {
        List<MemoryFileSystem> snapshot = begin(COPIED);
        cluster.createTopic("newer", 1);
        configure("newer", Map.of(COPIED, "true"));
        cluster.run(2_000);
        restore(snapshot);

        assertThat(alerts())
                .anyMatch(alert -> alert.kind().equals("TOPIC_ONLY_IN_STORE")
                        && alert.message().contains("topic restore newer"));
        long timeMs = alerts().stream()
                .mapToLong(DescribeBackupResponse.Alert::supersededMs)
                .max()
                .orElseThrow();
        var backupId = cluster.image(1).backupId();
        assertThat(new Backups(store, timeMs)
                        .cluster(origin.clusterId(), backupId)
                        .topics())
                .anyMatch(topic -> topic.name().equals("newer"));
        assertThat(new Backups(store).cluster(origin.clusterId(), backupId).topics())
                .noneMatch(topic -> topic.name().equals("newer"));
    }

    /** Returns a snapshot with one record. */
    private List<MemoryFileSystem> begin(String setting) {
        return begin(Map.of(setting, "true"));
    }

    private List<MemoryFileSystem> begin(Map<String, String> settings) {
        properties.put("remote.storage.backup.interval.ms", "500");
        properties.put("remote.storage.delete.delay.ms", "0");
        properties.putIfAbsent("feature.auto.upgrade.enable", "false");
        cluster = new CalmCluster(properties);
        store = cluster.addObjectStore();
        cluster.start(3);
        cluster.createTopic("t", 1);
        configure(settings);
        origin = new Origin(cluster.image(1).clusterId(), leader().id().topicId(), 0);
        write("old");
        return snapshots();
    }

    /** Replaces each superseded history with the object that an older release wrote for it. Then a new leader uploads and sweeps. */
    private void convertHistories(BiFunction<Long, RestorePoint, Map.Entry<String, byte[]>> oldLayout) {
        for (long timeMs : times()) {
            RestorePoint old = store.inspect(
                    objects -> SupersededHistory.read(objects, origin, timeMs).point());
            Map.Entry<String, byte[]> object = oldLayout.apply(timeMs, old);
            store.objects().put(object.getKey(), object.getValue());
        }
        store.expire(key -> key.startsWith(SupersededHistory.folder(origin)));
        restart();
        write("swept");
    }

    private void configure(Map<String, String> settings) {
        configure("t", settings);
    }

    private void configure(String topic, Map<String, String> settings) {
        assertThat(cluster.ask(
                        TierWorkload.setting(topic, settings),
                        IncrementalAlterConfigsResponse.class,
                        answer -> answer.responses().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
    }

    private Stream<SimBroker> brokers() {
        return Stream.of(1, 2, 3).map(cluster::broker);
    }

    private List<MemoryFileSystem> snapshots() {
        return brokers().map(broker -> broker.disk().snapshot()).toList();
    }

    private void restart() {
        restore(snapshots());
    }

    private void restore(List<MemoryFileSystem> snapshot) {
        brokers().forEach(SimBroker::kill);
        brokers().forEach(broker -> broker.disk().restore(snapshot.get(broker.id() - 1)));
        brokers().forEach(SimBroker::start);
        cluster.runUntil(() -> brokers().allMatch(SimBroker::isReady));
        cluster.run(3_000);
    }

    private Replica leader() {
        cluster.runUntil(() -> cluster.leaderOf("t-0") != 0);
        return cluster.broker(cluster.leaderOf("t-0")).broker().replicas().all().stream()
                .filter(replica -> replica.name().equals("t-0"))
                .findAny()
                .orElseThrow();
    }

    /** Writes a record, and leaves time for its upload and for a sweep. */
    private void write(String key) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(HeapAllocator.INSTANCE)) {
            ByteBuf text = Unpooled.copiedBuffer(key, StandardCharsets.UTF_8);
            builder.append(cluster.broker(1).process().millis(), text, null, List.of());
            cluster.await(CompletableFuture.completedFuture(builder.build())
                    .thenComposeAsync(leader()::append, leader().loop()));
        }
        cluster.run(5_000);
    }

    private RescueTopicResponse rescue(long supersededMs) {
        var request = new RescueTopicRequest(
                "t",
                origin.clusterId(),
                origin.topicId(),
                "rescued",
                false,
                (short) -1,
                false,
                -1,
                -1,
                supersededMs,
                0,
                false);
        return cluster.await(cluster.call(1, request, 0, RescueTopicResponse.class, response -> response));
    }

    private List<Long> times() {
        return store.inspect(objects -> SupersededHistory.times(objects, origin));
    }

    /** The keys of the records that a restore brings back, which must be whole. */
    private List<String> saved(long supersededMs) {
        List<String> keys = new ArrayList<>();
        RestorePoints points = new RestorePoints(store);
        List<String> problems = store.inspect(objects -> points.read(
                points.find(origin, supersededMs),
                batch -> Records.list(batch, 1 << 20).forEach(record -> keys.add(record.keyText()))));
        assertThat(problems).isEmpty();
        return keys;
    }

    private List<DescribeBackupResponse.Alert> alerts() {
        var request = DescribeBackupRequest.builder().build();
        return brokers()
                .flatMap(broker -> cluster
                        .await(cluster.call(
                                broker.id(), request, 0, DescribeBackupResponse.class, DescribeBackupResponse::alerts))
                        .stream())
                .toList();
    }

    /** Cuts up to this time name offsets that other records may have now. */
    private long forgottenMs() {
        return store.inspect(objects -> UndoList.read(objects, origin)).forgottenMs();
    }
}
