package io.flotilla.sim.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.generation.Generations;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.fs.FileSystem.Access;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.remote.Origin;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.ScriptedCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.objectstore.BackupCluster;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeBrokerStatusRequest;
import io.flotilla.wire.message.DescribeBrokerStatusResponse;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.message.ReplicaCodes;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What follows once brokers have found that their volumes were restored: who continues, and what is copied. */
@Tag("ci")
class RestoredClusterTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final String METADATA = "__cluster_metadata";
    private static final Map<String, String> COMPACTED = Map.of(
            "cleanup.policy", "compact",
            "segment.ms", "300",
            "delete.retention.ms", "100",
            "min.cleanable.dirty.ratio", "0.01");

    private final Map<Integer, MemoryFileSystem> snapshots = new HashMap<>();
    private CalmCluster cluster = new CalmCluster(Map.of("log.cleaner.backoff.ms", "400"));

    @Test
    void allBrokersContinueFromTheNewestSnapshotInATermThatNobodyHasUsed() {
        begin(3);
        long end = snapshotInTurn(1, 3, 2);
        writeForSeconds(2);
        int lostTerm = leader("t").term();

        restoreAndStart(1, 2, 3);

        assertThat(awaitInSync("t", 3)).isEqualTo(end);
        awaitReady(3);
        assertThat(RecoveryTerms.isRecoveryBetween(lostTerm, leader("t").term()))
                .isTrue();
        assertThat(recovered(3)).isEqualTo(2);
        assertThat(status(1).cleanupPaused()).isTrue();
        assertThat(List.of(1, 2, 3))
                .allMatch(id -> strays(id).isEmpty() && !replica(id, "t").isRolledBack());
    }

    @Test
    void oneRestoredBrokerNeedsNoRecovery() {
        begin(3);
        snapshot(2);
        long end = writeForSeconds(4);

        restoreAndStart(2);

        assertThat(awaitInSync("t", 3)).isEqualTo(end);
        assertThat(recovered(3)).isZero();
        assertThat(status(1).cleanupPaused()).isFalse();
    }

    @Test
    void twoRestoredBrokersLoseNothingThatTheThirdHas() {
        begin(3);
        snapshotInTurn(1, 2);
        long end = writeForSeconds(4);
        cluster.run(500);

        restoreAndStart(1, 2);

        assertThat(awaitInSync("t", 3)).isEqualTo(end);
    }

    @Test
    void nothingChangesWhileAReplicaIsMissing() {
        begin(3);
        long end = snapshotInTurn(1, 2, 3);
        restore(1, 2, 3);

        start(1, 2);
        cluster.run(15_000);
        assertThat(cluster.leaderOf(METADATA + "-0")).isZero();

        start(3);
        assertThat(awaitInSync("t", 3)).isEqualTo(end);
    }

    @Test
    void anElectionAmongOlderSnapshotsLeavesTheChoiceOfHistoryToAnOperator() {
        begin(3);
        snapshot(1);
        snapshot(2);
        long end = snapshotInTurn(3);
        restore(1, 2, 3);
        start(1, 2);
        put("t", "key", "after the restore");
        IntStream.of(1, 2).forEach(id -> cluster.broker(id).kill());

        start(3, 1, 2);
        cluster.run(15_000);
        assertThat(cluster.leaderOf("t-0")).isZero();

        cluster.recover(3, replica(3, "t"));
        assertThat(awaitInSync("t", 3)).isEqualTo(end);
        assertThat(List.of(1, 2)).allMatch(id -> strays(id).stream().anyMatch(name -> name.startsWith("t-0")));
    }

    @Test
    void afterAnUndetectedRestoreTheNewestReplicaKeepsItsRecordsAsideAndRejoins() {
        cluster.start(3);
        cluster.createTopic("t", 3, 1, 2);
        writeForSeconds(3);
        snapshot(1);
        snapshot(2);
        IntStream.range(0, 3).forEach(i -> put("t", "key", "only in the newest snapshot"));
        IntStream.of(1, 2).forEach(id -> cluster.broker(id).kill());
        cluster.broker(3).stopAtOnce();
        cluster.runUntil(() -> !cluster.broker(3).isRunning());
        restoreAndStart(1, 2);
        long end = writeForSeconds(1);

        start(3);

        assertThat(awaitInSync("t", 3)).isEqualTo(end);
        assertThat(recovered(3)).isZero();
        assertThat(strays(3)).anyMatch(name -> name.startsWith("t-0"));
    }

    @Test
    void olderSnapshotsRepeatNoTermOfTheNewest() {
        begin(3);
        snapshot(1);
        snapshot(2);
        SimBroker former = cluster.broker(cluster.leaderOf("t-0"));
        former.stop();
        cluster.runUntil(() -> !former.isRunning());
        former.start();
        put("t", "key", "original");
        cluster.run(1_000);
        writeForSeconds(5);
        snapshot(3);
        restore(1, 2, 3);
        start(1, 2);
        IntStream.range(0, 20).forEach(i -> put("t", "key", "restored"));

        supervise(25);

        awaitInSync("t", 3);
        assertThat(records(3)).isEqualTo(records(1)).isEqualTo(records(2));
        assertThat(records(3))
                .filteredOn(record -> record.contains("=restored"))
                .hasSize(20);
    }

    @Test
    void theOriginalsOfTwoReplicasThatReturnOneByOneAreNotTruncated() {
        cluster.start(3);
        cluster.createTopic("t", 1, 2);
        snapshotInTurn(1, 2, 3);
        long end = writeForSeconds(4);
        Map<Integer, MemoryFileSystem> originals = new HashMap<>();
        IntStream.of(1, 2, 3)
                .forEach(id -> originals.put(id, cluster.broker(id).disk().snapshot()));
        restoreAndStart(1, 2, 3);
        awaitInSync("t", 2);
        awaitReady(3);
        writeForSeconds(4);
        snapshots.putAll(originals);

        for (int id = 1; id <= 3; id++) {
            restore(id);
            supervise(10);
        }

        assertThat(List.of(1, 2))
                .allMatch(id -> replica(id, "t").logEndOffset() == end
                        || strays(id).stream().anyMatch(name -> name.startsWith("t-0")));
    }

    @Test
    void originalVolumesThatReturnOneByOneUndoTheRestore() {
        long end = restoreByMistake(true);

        for (int id = 1; id <= 3; id++) {
            restoreAndStart(id);
            for (int second = 0; second < 8; second++) {
                cluster.run(1_000);
                start(1, 2, 3); // The originals show broker 3 that it was rolled back too, so it exits.
            }
        }

        assertThat(awaitInSync("t", 3)).isEqualTo(end);
        assertThat(awaitInSync("young", 3)).isEqualTo(1);
        assertThat(List.of(1, 2, 3)).allMatch(id -> strays(id).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOriginalVolumeWaitsBesideALeaderUntilAnOperatorChooses(boolean choosesOriginal) {
        long originalEnd = restoreByMistake(false);
        restoreAndStart(3);
        long recoveredEnd = writeForSeconds(8);
        Replica original = replica(3, "t");
        assertThat(original.logEndOffset()).isEqualTo(originalEnd);
        assertThat(strays(3)).isEmpty();

        if (choosesOriginal) {
            cluster.recover(3, original, leader("t").term());
        } else {
            var request = new ForceReplicaRequest(original.id().topicId(), 0, ReplicaCodes.YIELD_TERM, 0, 0);
            cluster.await(cluster.call(3, request, 0, ForceReplicaResponse.class, Function.identity()));
        }

        assertThat(awaitInSync("t", 3)).isEqualTo(choosesOriginal ? originalEnd : recoveredEnd);
        assertThat(strays(choosesOriginal ? 2 : 3)).anyMatch(name -> name.startsWith("t-0"));
    }

    @Test
    void aPartitionWaitsForItsMissingReplicaThroughRestartsOfTheOthers() {
        cluster.start(6);
        cluster.createTopic("t", 4, 5, 6);
        writeForSeconds(3);
        snapshotInTurn(4, 5);
        long end = writeForSeconds(4);
        cluster.run(500);
        cluster.broker(6).kill();

        restore(4, 5);
        for (int round = 0; round < 2; round++) {
            start(4, 5);
            cluster.run(8_000);
            assertThat(cluster.leaderOf("t-0")).isZero();
            IntStream.of(4, 5).forEach(id -> cluster.broker(id).losePower());
        }

        start(4, 5, 6);
        assertThat(awaitInSync("t", 3)).isEqualTo(end);
    }

    @Test
    void anEmptyDiskBesideASnapshotWaitsForTheOldDisk() {
        cluster.start(6);
        cluster.createTopic("t", 4, 5, 6);
        snapshotInTurn(4);
        writeForSeconds(4);
        cluster.broker(6).kill();
        long end = writeForSeconds(1);
        cluster.broker(5).kill();
        cluster.broker(5).disk().restore(new MemoryFileSystem());

        restore(4);
        start(4, 5, 6);
        cluster.run(15_000);

        assertThat(cluster.leaderOf("t-0")).isZero();
        assertThat(replica(4, "t").isRolledBack()).isTrue();
        assertThat(replica(6, "t").logEndOffset()).isLessThan(end);
    }

    @Test
    void topicsThatOnlyTheNewestSnapshotKnowsContinue() {
        begin(3);
        snapshotInTurn(1, 2);
        cluster.createTopic("young", 1, 2, 3);
        cluster.createTopic("sole", 1);
        put("young", "key", "value");
        put("sole", "key", "value");
        snapshotInTurn(3);

        restoreAndStart(1, 2, 3);

        assertThat(awaitInSync("young", 3)).isEqualTo(1);
        assertThat(awaitInSync("sole", 1)).isZero();
    }

    @Test
    void aMoveBetweenTheSnapshotsDeletesNoLastCopy() {
        begin(3);
        cluster.createTopic("moved", 1);
        put("moved", "key", "value");
        snapshotInTurn(1, 2);
        cluster.reassign("moved", 2);
        snapshotInTurn(3);

        restoreAndStart(1, 2, 3);
        awaitInSync("t", 3);
        cluster.run(5_000);

        assertThat(cluster.leaderOf("moved-0")).isZero();
        assertThat(strays(1)).anyMatch(name -> name.startsWith("moved-0"));
    }

    @Test
    void theMetadataContinuesFromALearnerWithTheNewestSnapshot() {
        begin(4);
        snapshotInTurn(1, 2, 3);
        cluster.createTopic("young", 4);
        put("young", "key", "value");
        snapshotInTurn(4);

        restoreAndStart(1, 2, 3, 4);

        assertThat(awaitInSync("young", 1)).isEqualTo(1);
        awaitReady(4);
        cluster.runUntil(
                () -> leader(METADATA).quorum().configuration().voters().size() == 3);
    }

    /** The first snapshots predate the learner, and the others do not show that its registration was committed. */
    @ParameterizedTest
    @CsvSource({"0,4", "0,3", "2,4", "2,3"})
    void theMetadataContinuesFromSnapshotsSoonAfterALearnersRegistration(int earlySnapshots, int newest) {
        begin(3);
        snapshotInTurn(IntStream.rangeClosed(1, earlySnapshots).toArray());
        cluster.runUntil(cluster.add(CalmCluster.VOTERS)::isReady);
        long thirdEnd = snapshotInTurn(IntStream.rangeClosed(earlySnapshots + 1, 4)
                .filter(id -> id != newest)
                .toArray());
        long newestEnd = snapshotInTurn(newest);

        restoreAndStart(1, 2, 3, 4);

        awaitReady(4);
        assertThat(awaitInSync("t", 3)).isEqualTo(newest == 3 ? newestEnd : thirdEnd);
    }

    @Test
    void aSnapshotThatLosesRecordsAfterItsRestoreWaitsForAnOperator() {
        cluster.start(6);
        cluster.createTopic("t", 4, 5, 6);
        long end = snapshotInTurn(4, 5, 6);
        writeForSeconds(4);
        restore(4, 5, 6);
        start(5, 6);
        cluster.run(5_000);
        assertThat(replica(6, "t").isRolledBack()).isTrue();

        stopAndCorruptLastBatch(6, "t");
        start(4, 6);
        cluster.run(15_000);
        assertThat(replica(6, "t").logEndOffset()).isLessThan(end);
        assertThat(cluster.leaderOf("t-0")).isZero();

        restoreAndStart(6);
        assertThat(awaitInSync("t", 3)).isEqualTo(end);
    }

    @Test
    void aSnapshotThatLosesMetadataAfterItsRestoreWaitsForAnOperator() {
        begin(3);
        snapshotInTurn(1);
        writeForSeconds(4);
        configure(Map.of("retention.ms", "-1"));
        cluster.runUntil(() -> replica(2, METADATA).quorum().status().durableIndex()
                == leader(METADATA).quorum().status().lastIndex());
        snapshot(2); // Its last entry is beyond its commit mark.
        long end = snapshotInTurn(3);
        restore(1, 2, 3);
        start(2, 3);
        cluster.run(5_000);
        long metadataEnd = replica(2, METADATA).logEndOffset();
        assertThat(replica(2, METADATA).isRolledBack()).isTrue();

        stopAndCorruptLastBatch(2, METADATA);
        start(1, 2);
        cluster.run(15_000);
        assertThat(cluster.leaderOf(METADATA + "-0")).isZero();
        assertThat(replica(2, METADATA).logEndOffset()).isLessThan(metadataEnd);

        restoreAndStart(2);
        assertThat(awaitInSync("t", 3)).isEqualTo(end);
    }

    /** The batch is below the commit mark, so a peer's copy repairs it and nothing is lost. */
    @Test
    void aSnapshotWithRepairableCorruptionNeedsNoOperator() {
        begin(3);
        long end = snapshotInTurn(1, 2, 3);
        restore(1, 2, 3);
        start(2, 3);
        cluster.run(5_000);

        stopAndCorruptLastBatch(2, METADATA);
        start(1, 2);

        assertThat(awaitInSync("t", 3)).isEqualTo(end);
    }

    @Test
    void snapshotsWithoutACounterNeedNoOperator() throws IOException {
        begin(3);
        long end = snapshotInTurn(1, 2, 3);
        restore(1, 2, 3);
        for (int id : List.of(1, 2)) {
            cluster.broker(id).disk().files().delete(Path.of("/data", "counter"));
        }

        start(1, 2, 3);

        assertThat(awaitInSync("t", 3)).isEqualTo(end);
    }

    @ParameterizedTest
    @CsvSource({"__cluster_metadata,2,true", "__cluster_metadata,40,false", "t,2,false", "t,15,true"})
    void aPowerLossDuringTheRecoveryLosesNothingMore(String topic, int afterMs, boolean ofAll) {
        begin(3);
        long end = snapshotInTurn(1, 2, 3);
        int term = leader(topic).term();
        restoreAndStart(1, 2, 3);
        cluster.runUntil(() -> replica(3, topic) != null
                && RecoveryTerms.isRecoveryBetween(term, replica(3, topic).term()));
        cluster.run(afterMs);

        int[] struck = ofAll ? new int[] {1, 2, 3} : new int[] {3};
        IntStream.of(struck).forEach(id -> cluster.broker(id).losePower());
        start(struck);

        assertThat(awaitInSync("t", 3)).isEqualTo(end);
        awaitReady(3);
    }

    @Test
    void noRecordIsAcknowledgedOnOneDisk() {
        begin(3);
        snapshotInTurn(1, 2, 3);
        restoreAndStart(1, 2, 3);
        cluster.runUntil(() -> cluster.leaderOf("t-0") == 3);
        IntStream.of(1, 2).forEach(id -> cluster.broker(id).kill());

        assertThat(produce(3)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);

        start(1, 2);
        awaitInSync("t", 3);
        assertThat(produce(cluster.leaderOf("t-0"))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void tieredObjectsThatAreNewerThanTheSnapshotsStayAndUploadsContinue() {
        cluster = new CalmCluster(TierWorkload.PROPERTIES);
        var store = cluster.addObjectStore();
        begin(3);
        configure(TierWorkload.TIERED);
        long end = snapshotInTurn(1, 2, 3);
        writeForSeconds(4);
        List<String> objects = store.objects().keySet().stream()
                .filter(key -> key.endsWith(".records"))
                .toList();
        assertThat(leader("t").log().manifest().endOffset()).isGreaterThan(end);

        restoreAndStart(1, 2, 3);
        assertThat(awaitInSync("t", 3)).isEqualTo(end);
        long newEnd = writeForSeconds(8);

        cluster.runUntil(() -> leader("t").log().manifest().endOffset() == newEnd);
        assertThat(store.objects().keySet()).containsAll(objects);
        assertThat(List.of(1, 2)).allMatch(id -> strays(id).isEmpty());
    }

    @Test
    void aBackupThatIsNewerThanTheSnapshotsStaysBesideTheNewOne() {
        cluster = new CalmCluster(TierWorkload.PROPERTIES);
        var store = cluster.addObjectStore();
        begin(3);
        configure(Map.of("backup.enable", "true"));
        snapshotInTurn(1, 2, 3);
        writeForSeconds(4);
        cluster.run(2_000);
        Origin origin =
                new Origin(cluster.image(1).clusterId(), leader("t").id().topicId(), 0);
        List<String> objects = store.inspect(bucket -> new Generations(bucket, origin).objectKeys());
        assertThat(objects).isNotEmpty();

        restoreAndStart(1, 2, 3);
        awaitInSync("t", 3);
        long end = writeForSeconds(8);

        cluster.runUntil(() -> store.inspect(bucket -> new Generations(bucket, origin).newest())
                        .orElseThrow()
                        .generation()
                        .endOffset()
                == end);
        assertThat(store.objects().keySet())
                .containsAll(objects)
                .anyMatch(key -> key.contains("/superseded-histories/"));
    }

    @Test
    void aCompactedLogContinuesFromItsSnapshot() {
        begin(3);
        configure(Map.of("cleanup.policy", "compact"));
        writeForSeconds(2);
        snapshot(2);
        long end = writeForSeconds(4);

        restore(2);
        start(2);
        cluster.runUntil(() -> cluster.broker(2).broker() != null && replica(2, "t") != null);
        Replica restored = replica(2, "t");
        assertThat(restored.isRolledBack()).isTrue();

        assertThat(awaitInSync("t", 3)).isEqualTo(end);
        assertThat(replica(2, "t")).isSameAs(restored);
        assertThat(strays(2)).isEmpty();
    }

    @Test
    void aCompactedLogThatMissedAPurgedTombstoneIsReplacedInItsOwnSpace() {
        begin(3);
        configure(COMPACTED);
        put("t", "deleted", "old");
        writeForSeconds(2);
        snapshot(2);
        writeForSeconds(4);
        put("t", "deleted", null);
        for (int i = 0; IntStream.of(1, 3).anyMatch(this::hasDeletedKey); i++) {
            assertThat(i).isLessThan(60);
            writeForSeconds(1);
        }

        restoreAndStart(2);
        awaitInSync("t", 3);

        assertThat(hasDeletedKey(2)).isFalse();
        assertThat(strays(2)).isEmpty();
    }

    private void begin(int brokers) {
        cluster.start(brokers);
        cluster.createTopic("t", 1, 2, 3);
        writeForSeconds(3);
    }

    /** Restores all brokers, and leaves their original volumes in {@link #snapshots}. Returns the originals' end offset. */
    private long restoreByMistake(boolean losesTopic) {
        begin(3);
        snapshotInTurn(1, 2, 3);
        if (losesTopic) {
            cluster.createTopic("young", 1, 2, 3);
            put("young", "key", "value");
        }
        long end = writeForSeconds(2);
        Map<Integer, MemoryFileSystem> originals = new HashMap<>();
        IntStream.of(1, 2, 3)
                .forEach(id -> originals.put(id, cluster.broker(id).disk().snapshot()));
        restoreAndStart(1, 2, 3);
        awaitInSync("t", 3);
        awaitReady(3);
        writeForSeconds(4);
        snapshots.putAll(originals);
        return end;
    }

    private void configure(Map<String, String> settings) {
        assertThat(cluster.ask(
                        TierWorkload.setting("t", settings),
                        IncrementalAlterConfigsResponse.class,
                        answer -> answer.responses().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
    }

    /** Takes snapshots so far apart that each shows the earlier ones to be old. Returns the end offset in the last one. */
    private long snapshotInTurn(int... ids) {
        long end = 0;
        for (int id : ids) {
            end = writeForSeconds(4);
            // Idle brokers advance their counters every 10 s.
            cluster.run(12_000);
            snapshot(id);
        }
        return end;
    }

    private void snapshot(int id) {
        snapshots.put(id, cluster.broker(id).disk().snapshot());
    }

    private void restoreAndStart(int... ids) {
        restore(ids);
        start(ids);
        cluster.run(500);
    }

    private void restore(int... ids) {
        for (int id : ids) {
            cluster.broker(id).kill();
            cluster.broker(id).disk().restore(snapshots.get(id));
        }
    }

    private void stopAndCorruptLastBatch(int id, String topic) {
        SimBroker broker = cluster.broker(id);
        broker.stopAtOnce();
        cluster.runUntil(() -> !broker.isRunning());
        broker.disk().edit(files -> {
            Path segment = files.files(Path.of("/data", topic + "-0")).stream()
                    .filter(file -> file.toString().endsWith(".log"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
            try (var file = files.open(segment, Access.READ)) {
                files.flip(segment, file.size() - 2, 0xFF);
            }
        });
    }

    private void start(int... ids) {
        IntStream.of(ids).forEach(id -> cluster.broker(id).start());
    }

    /** Starts three brokers, and restarts those that exit or ask for it. */
    private void supervise(int seconds) {
        for (int id = 1; id <= 3; id++) {
            SimBroker broker = cluster.broker(id);
            broker.observe(() -> {
                if (broker.isRunning() && ScriptedCluster.asksForRestart(broker)) {
                    broker.stop();
                }
            });
        }
        for (int second = 0; second < seconds; second++) {
            start(1, 2, 3);
            cluster.run(1_000);
        }
    }

    private List<String> records(int broker) {
        return BackupCluster.records(replica(broker, "t"), cluster::runUntil);
    }

    private void awaitReady(int brokers) {
        IntStream.rangeClosed(1, brokers).forEach(id -> cluster.runUntil(cluster.broker(id)::isReady));
    }

    /** Returns the end offset. */
    private long awaitInSync(String topic, int replicas) {
        cluster.run(2_000);
        cluster.runUntil(() -> cluster.leaderOf(topic + "-0") != 0
                && leader(topic).group().core().inSyncReplicas().size() == replicas);
        return leader(topic).logEndOffset();
    }

    /** Returns the end offset. */
    private long writeForSeconds(int seconds) {
        for (int i = 0; i < 2 * seconds; i++) {
            put("t", "key", "value");
            cluster.run(500);
        }
        return leader("t").logEndOffset();
    }

    private void put(String topic, String key, String value) {
        Replica leader = leader(topic);
        ByteBuf batch = batch(cluster.leaderOf(topic + "-0"), key, value);
        cluster.await(CompletableFuture.completedFuture(batch).thenComposeAsync(leader::append, leader.loop()));
    }

    private ErrorCode produce(int broker) {
        var topic = ProduceRequest.Topic.builder()
                .name("t")
                .partitionData(List.of(new ProduceRequest.Partition(0, batch(broker, "key", "value"))))
                .build();
        var request = ProduceRequest.builder()
                .acks((short) 1)
                .timeoutMs(1_000)
                .topicData(List.of(topic))
                .build();
        return ErrorCode.of(cluster.await(cluster.call(
                broker,
                request,
                9,
                ProduceResponse.class,
                answer -> answer.responses().get(0).partitionResponses().get(0).errorCode())));
    }

    private ByteBuf batch(int broker, String key, String value) {
        try (RecordBatchBuilder batch = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            batch.append(cluster.broker(broker).process().millis(), key, value);
            return batch.build();
        }
    }

    private boolean hasDeletedKey(int broker) {
        return records(broker).stream().anyMatch(record -> record.contains(" deleted="));
    }

    private int recovered(int brokers) {
        return IntStream.rangeClosed(1, brokers)
                .map(id -> status(id).recoveredAfterRestore())
                .sum();
    }

    private DescribeBrokerStatusResponse status(int broker) {
        var request = DescribeBrokerStatusRequest.builder().build();
        return cluster.await(cluster.call(broker, request, 0, DescribeBrokerStatusResponse.class, Function.identity()));
    }

    private List<String> strays(int broker) {
        try {
            return cluster.broker(broker).disk().files().list(Path.of("/data")).stream()
                    .filter(name -> name.endsWith("-stray"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Replica leader(String topic) {
        cluster.runUntil(() -> cluster.leaderOf(topic + "-0") != 0);
        return replica(cluster.leaderOf(topic + "-0"), topic);
    }

    private Replica replica(int broker, String topic) {
        return cluster.broker(broker).broker().replicas().all().stream()
                .filter(replica -> replica.name().equals(topic + "-0"))
                .findFirst()
                .orElse(null);
    }
}
