package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.CutFolder;
import io.flotilla.broker.objectstore.backup.FolderWriter;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.generation.Generations;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.txn.TransactionCluster;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.KeyedRecords;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.CheckRestoreRequest;
import io.flotilla.wire.message.CheckRestoreResponse;
import io.flotilla.wire.message.DeleteRecordsRequest;
import io.flotilla.wire.message.DeleteRecordsResponse;
import io.flotilla.wire.message.DescribeSavedTopicRequest;
import io.flotilla.wire.message.DescribeSavedTopicResponse;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.RestoreTopicResponse;
import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.message.SavedOffsets;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import io.flotilla.wire.record.TransactionMarker;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores one partition at cuts that the tests choose. Each transaction has three records and a marker. */
class RestoreAtCutTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final String TOPIC = KeyedRecords.TRANSACTIONAL_TOPIC;

    private TierCluster source;
    private BackupCluster keyed;
    private Origin origin;
    private UUID backupId;
    private SavedCut.Builder cut;
    private CalmCluster cluster;
    private SimObjectStore store;

    private void startSource(boolean tiered) {
        keyed = new BackupCluster(Variant.RIGHT);
        source = keyed.tier;
        origin = keyed.origin;
        source.set(Map.of("cleanup.policy", "delete", "segment.ms", "600000"));
        source.set(Map.of("remote.storage.enable", String.valueOf(tiered)));
        source.allowDeletion();
        backupId = source.cluster.brokers.broker(1).broker().image().backupId();
    }

    private void commit() {
        source.cluster.write(source.partition);
        endWithCommit();
    }

    private void endWithCommit() {
        source.cluster.commit();
        source.await(() -> source.log().lastStableOffset() == source.log().logEndOffset());
    }

    private void takeCut(boolean transactional) {
        PartitionLog log = source.log();
        takeCut(new SavedCut.Partition(
                log.logStartOffset(), log.lastStableOffset(), log.logEndOffset(), log.lastTerm(), transactional));
    }

    private void takeCut(SavedCut.Partition... partitions) {
        cut = SavedCut.builder()
                .takenMs(source.cluster.brokers.broker(1).process().millis())
                .freshUntilMs(Long.MAX_VALUE)
                .keptUntilMs(Long.MAX_VALUE)
                .topics(List.of(new SavedCut.Topic(origin.topicId(), true, List.of(partitions))));
    }

    private RestorePoint saved() {
        return source.store.inspect(objects -> new RestorePoints(objects).saved(origin));
    }

    private void awaitBackup() {
        source.await(() -> saved().endOffset() == source.log().logEndOffset()
                && saved().startOffset() == source.log().logStartOffset()
                && source.store
                        .inspect(objects -> new Backups(objects).topic(origin.clusterId(), origin.topicId()))
                        .isPresent());
    }

    /** Trims uploaded records. A tiered partition then saves its list at once. */
    private void trim(long offset) {
        source.await(() -> Math.max(saved().endOffset(), source.log().manifest().endOffset())
                == source.log().logEndOffset());
        var request = DeleteRecordsRequest.builder()
                .topics(List.of(
                        new DeleteRecordsRequest.Topic(TOPIC, List.of(new DeleteRecordsRequest.Partition(0, offset)))))
                .timeoutMs(3_000)
                .build();
        source.cluster.call(source.leader(), request, DeleteRecordsResponse.class);
        awaitBackup();
    }

    /** Starts another cluster with a copy of the bucket, in which the test's cut replaces the source's own. */
    private void loseSource() {
        awaitBackup();
        cluster = new CalmCluster(TierWorkload.PROPERTIES);
        store = cluster.addObjectStore();
        source.store.objects().forEach((key, bytes) -> store.objects().put(key, bytes.clone()));
        saveCut();
        cluster.start(3);
        cluster.run(1_000);
    }

    private void saveCut() {
        String folder = CutFolder.prefix(origin.clusterId(), backupId);
        store.objects().keySet().removeIf(key -> key.startsWith(folder));
        if (cut != null) {
            store.inspect(objects -> {
                CutFolder.save(objects, new FolderWriter(0), folder, new Revision(1, 1), cut.build());
                return folder;
            });
        }
    }

    private DescribeSavedTopicResponse check() {
        var request = DescribeSavedTopicRequest.builder()
                .clusterId(origin.clusterId())
                .topicId(origin.topicId())
                .checkCut(true)
                .build();
        DescribeSavedTopicResponse response =
                cluster.await(cluster.call(3, request, 0, DescribeSavedTopicResponse.class, Function.identity()));
        assertThat(response.errorMessage()).isNull();
        return response;
    }

    private RestoreTopicResponse restore(boolean newestRecords) {
        var request = RestoreTopicRequest.builder()
                .name(TOPIC)
                .clusterId(origin.clusterId())
                .topicId(origin.topicId())
                .atCut(!newestRecords)
                .build();
        RestoreTopicResponse response =
                cluster.await(cluster.call(3, request, 0, RestoreTopicResponse.class, Function.identity()));
        assertThat(response.errorMessage()).isNull();
        assertThat(response.partitions().get(0).problems()).isEmpty();
        return response;
    }

    /** Restores by default, and returns the offsets of the records that a {@code read_committed} consumer gets. */
    private List<Long> restoreAndRead() {
        assertThat(check().cutProblem()).isEmpty();
        return read(restore(false).partitions().get(0));
    }

    private List<Long> read(RestoreTopicResponse.Partition partition) {
        cluster.runUntil(() -> cluster.leaderOf(BackupCluster.PARTITION) != 0);
        cluster.run(500);
        List<Long> committed = new ArrayList<>();
        long[] next = {partition.startOffset()};
        for (int fetches = 0; next[0] < partition.endOffset(); fetches++) {
            assertThat(fetches).isLessThan(200);
            var request = FetchRequest.builder()
                    .maxBytes(1 << 20)
                    .maxWaitMs(200)
                    .minBytes(1)
                    .isolationLevel((byte) 1)
                    .topics(PlainRequests.fetch(cluster.image(3).topic(TOPIC).id(), source.partition, next[0])
                            .topics())
                    .build();
            next[0] = cluster.await(cluster.call(
                    cluster.leaderOf(BackupCluster.PARTITION),
                    request,
                    13,
                    FetchResponse.class,
                    response -> addCommitted(PlainRequests.fetched(response), next[0], committed)));
        }
        return committed;
    }

    /** Returns the next offset to fetch. */
    private static long addCommitted(FetchResponse.Partition fetched, long from, List<Long> committed) {
        long next = from;
        var aborts = new ArrayList<>(fetched.abortedTransactions() == null ? List.of() : fetched.abortedTransactions());
        Set<Long> aborting = new HashSet<>();
        BatchCursor cursor = new BatchCursor().wrap(fetched.records());
        while (cursor.next() == BatchCursor.Step.BATCH) {
            RecordBatch batch = cursor.batch();
            var begun = aborts.stream()
                    .filter(abort -> abort.firstOffset() < batch.nextOffset())
                    .toList();
            begun.forEach(abort -> aborting.add(abort.producerId()));
            aborts.removeAll(begun);
            if (TransactionMarker.is(batch) && !TransactionMarker.parse(batch).commit()) {
                aborting.remove(batch.producerId());
            } else if (!batch.isControl() && !aborting.contains(batch.producerId())) {
                Records.list(batch, 1 << 20).stream()
                        .filter(record -> record.offset() >= from)
                        .forEach(record -> committed.add(record.offset()));
            }
            next = batch.nextOffset();
        }
        return next;
    }

    @ParameterizedTest(name = "tiered: {0}")
    @ValueSource(booleans = {false, true})
    void endsWithinAnObjectAndAbortsWhatIsOpenThere(boolean tiered) {
        startSource(tiered);
        source.store.fail(1);
        commit();
        commit();
        source.cluster.write(source.partition);
        takeCut(true);
        keyed.put("plain", "after the cut");
        endWithCommit();
        commit();
        source.store.heal();
        if (tiered) {
            trim(1);
        }
        loseSource();
        assertThat(saved().isCopy()).isNotEqualTo(tiered);
        assertThat(saved().objects()).noneMatch(object -> object.endOffset() == 11);

        RestoreTopicResponse restored = restore(false);

        assertThat(restored.givenUp())
                .as("the open transaction, the plain record and the last transaction")
                .isEqualTo(7);
        assertThat(restored.givenUpEstimated()).isFalse();
        assertThat(read(restored.partitions().get(0))).containsExactly(0L, 1L, 2L, 4L, 5L, 6L);
    }

    @Test
    void estimatesTheGivenUpRecordsOfManyObjects() {
        startSource(false);
        commit();
        takeCut(true);
        for (int i = 0; i < 20; i++) {
            commit();
            awaitBackup();
        }
        loseSource();

        RestoreTopicResponse restored = restore(false);

        assertThat(restored.givenUp()).isBetween(55L, 65L);
        assertThat(restored.givenUpEstimated()).isTrue();
    }

    @ParameterizedTest(name = "tiered: {0}")
    @ValueSource(booleans = {false, true})
    void bringsBackWhatWasTrimmedAfterTheCutAndNothingOlder(boolean tiered) {
        startSource(tiered);
        commit();
        commit();
        trim(4);
        commit();
        takeCut(true);
        commit();
        trim(16);
        loseSource();

        assertThat(restoreAndRead()).containsExactly(4L, 5L, 6L, 8L, 9L, 10L);
    }

    @Test
    void aTransactionThatIsOpenWhereTwoGenerationsOverlapStaysUncommitted() {
        startSource(false);
        var longDelay = ConfigRequests.allBrokers(Map.of("remote.storage.delete.delay.ms", "600000"));
        source.cluster.call(1, longDelay, IncrementalAlterConfigsResponse.class);
        source.store.fail(1);
        commit();
        source.cluster.write(source.partition);
        keyed.put("plain", "before the cut");
        takeCut(true);
        endWithCommit();
        source.store.heal();
        trim(4);
        source.cluster.run(500);
        List<RemoteObject> first = saved().objects();
        assertThat(first.get(0).endOffset()).isEqualTo(7);
        source.store.expire(first.get(1).copyKey()::equals);
        source.await(() -> saved().objects().get(0).endOffset() > 7);
        loseSource();

        assertThat(restoreAndRead()).containsExactly(0L, 1L, 2L, 7L);
    }

    @Test
    void theRestoredClusterSavesItsOwnRecordsAtTheOffsetsThatTheCutGaveUp() {
        startSource(false);
        source.store.fail(1);
        commit();
        takeCut(true);
        commit();
        source.store.heal();
        loseSource();
        assertThat(restoreAndRead()).containsExactly(0L, 1L, 2L);

        Replica leader = TransactionCluster.replica(
                cluster.broker(cluster.leaderOf(BackupCluster.PARTITION)), BackupCluster.PARTITION);
        cluster.append(leader);
        cluster.run(2_000);

        Origin own = new Origin(
                cluster.image(3).clusterId(), cluster.image(3).topic(TOPIC).id(), 0);
        RestorePoint saved = store.inspect(objects -> new RestorePoints(objects).find(own));
        assertThat(saved.endOffset()).isEqualTo(5);
        assertThat(saved.objects()).allMatch(object -> object.origin().equals(own));
    }

    @Test
    void keepsAValueThatCompactionRemovedForALaterOne() {
        startSource(false);
        source.set(Map.of("cleanup.policy", "compact", "segment.ms", "300"));
        keyed.put("key", "old".repeat(500));
        commit();
        takeCut(true);
        awaitBackup();
        var first = saved().objects().get(0);
        keyed.put("key", "new");
        commit();
        for (int i = 0; saved().objects().get(0).equals(first); i++) {
            assertThat(i).isLessThan(100);
            keyed.put("filler", "x".repeat(500));
            source.cluster.run(200);
        }
        assertThat(keyed.records()).noneMatch(record -> record.startsWith("0 "));
        loseSource();

        assertThat(restoreAndRead()).containsExactly(0L, 1L, 2L, 3L);
    }

    @Test
    void findsTheFirstTransactionsAfterCompactionHasLeftOnlyAnAbortMarker() {
        startSource(false);
        source.set(Map.of("cleanup.policy", "compact", "segment.ms", "300", "delete.retention.ms", "100"));
        takeCut(false);
        commit();
        source.cluster.write(source.partition);
        source.cluster.abort();
        for (int i = 0; savedTransactionalBatches() != 1; i++) {
            assertThat(i).isLessThan(100);
            keyed.put("filler", "x".repeat(500));
            source.cluster.run(200);
        }
        loseSource();

        assertThat(restoreAndRead()).isEmpty();
    }

    /** Counts markers too. */
    private int savedTransactionalBatches() {
        int[] count = {0};
        source.store.inspect(objects -> new RestorePoints(objects)
                .read(saved(), batch -> count[0] += batch.isTransactional() && batch.recordCount() > 0 ? 1 : 0));
        return count[0];
    }

    @Test
    void theCheckNamesACompactedTopicWhoseUndoListMayHaveExpired() {
        startSource(false);
        source.set(Map.of("cleanup.policy", "compact"));
        commit();
        takeCut(true);
        commit();
        source.cluster.run(3_000);
        loseSource();
        assertThat(unfit()).isEmpty();

        cut.keptUntilMs(1);
        assertThat(unfit()).contains("compaction may have removed");
    }

    @Test
    void keepsAllRecordsIfNoTransactionFollowedTheCut() {
        startSource(false);
        commit();
        takeCut(true);
        keyed.put("plain", "after the cut");
        loseSource();

        assertThat(restoreAndRead()).containsExactly(0L, 1L, 2L, 4L);
    }

    @ParameterizedTest(name = "tiered: {0}")
    @ValueSource(booleans = {false, true})
    void aPlainPartitionGetsItsTrimmedRecordsBackAndKeepsItsNewest(boolean tiered) {
        startSource(tiered);

        keyed.put("plain", "trimmed before the cut");
        trim(1);
        keyed.put("plain", "trimmed after the cut");
        takeCut(false);
        keyed.put("plain", "written after the cut");
        trim(2);
        loseSource();

        assertThat(restoreAndRead()).containsExactly(1L, 2L);
    }

    @ParameterizedTest(name = "tiered: {0}")
    @ValueSource(booleans = {false, true})
    void findsTheFirstTransactionsAlthoughATrimHasDeletedThem(boolean tiered) {
        startSource(tiered);
        keyed.put("plain", "before the cut");
        takeCut(false);
        commit();
        trim(5);
        loseSource();

        assertThat(restoreAndRead()).containsExactly(0L);
    }

    @ParameterizedTest(name = "saved at position {0}")
    @CsvSource({"9, 3", "10, 1"})
    void aGroupThatHasMovedBackSinceTheCutStaysThere(long position, long expected) {
        startSource(false);
        commit();
        takeCut(true);
        String folder = Origin.clusterPrefix(origin.clusterId()) + "-offsets/coordinator.0/";
        cut.offsets(List.of(new SavedCut.Offset("group", origin.topicId(), 0, 3, "", false)))
                .positions(List.of(new SavedCut.Position(folder, 10)));
        loseSource();
        var lower = new SavedOffsets.Offset("group", origin.topicId(), 0, 1, "", 0, "");
        store.inspect(objects -> {
            OffsetFolders.save(
                    objects,
                    new FolderWriter(0),
                    folder,
                    new Revision(1, position),
                    new SavedOffsets(List.of(lower), 1, true, true, position, List.of()));
            return folder;
        });

        assertThat(restore(false).offsets()).singleElement().returns(expected, RestoreTopicResponse.Offset::offset);
    }

    @Test
    void aLaterRestoreKeepsTheCutOfAnEarlierOneAlthoughTheSourceHasANewerCut() {
        startSource(false);
        commit();
        takeCut(true);
        commit();
        loseSource();
        SavedCut first = cut.build();
        assertThat(restore(false).cutMs()).isEqualTo(first.takenMs());

        cut.takenMs(first.takenMs() + 1);
        saveCut();
        startRestore();

        assertThat(restore(false).cutMs()).isEqualTo(first.takenMs());
    }

    @Test
    void theCheckNamesATopicThatWasItselfRestoredAfterTheCut() {
        startSource(false);
        commit();
        takeCut();
        loseSource();
        assertThat(unfit()).isEmpty();

        store.inspect(objects -> {
            new RestorePoints(objects).saveBase(origin, saved());
            return origin;
        });
        assertThat(unfit()).contains("itself restored after the cut");
    }

    @Test
    void aPartitionThatIsNewerThanTheCutHasNoTransactions() {
        startSource(false);
        takeCut();
        commit();
        loseSource();

        assertThat(restoreAndRead()).isEmpty();
    }

    @Test
    void groupsTakeTheOffsetsOfTheCut() {
        startSource(false);
        commit();
        takeCut(true);
        cut.offsets(List.of(new SavedCut.Offset("deleted", origin.topicId(), 0, 2, "then", false)));
        commit();
        loseSource();

        assertThat(restore(false).offsets())
                .containsExactly(
                        new RestoreTopicResponse.Offset("deleted", 0, 2, "then", false, 0, 0, List.of(), null));
    }

    @Test
    void theCheckNamesWhatCouldSplitOrIsMuchOlderThanTheBackup() {
        startSource(false);
        commit();
        commit();
        loseSource();
        assertThat(check().hasCut()).isFalse();
        assertThat(check().cutProblem()).isEqualTo("topic " + TOPIC + " has transactions");

        takeCut(new SavedCut.Partition(0, 4, 4, 1, true));
        assertThat(unfit()).isEmpty();
        cut.freshUntilMs(1);
        assertThat(unfit()).contains("gives up 3 records");

        takeCut(new SavedCut.Partition(0, 8, 8, 1, true));
        cut.freshUntilMs(1);
        assertThat(unfit()).as("an old cut that gives up nothing").isEmpty();

        takeCut(new SavedCut.Partition(0, 12, 12, 1, true));
        assertThat(unfit()).contains("lacks offsets 8 to 11");

        cut.topics(List.of(new SavedCut.Topic(origin.topicId(), false, List.of())));
        assertThat(unfit()).contains("does not cover it");

        takeCut(new SavedCut.Partition(0, 4, 4, 1, true));
        saveCut();
        assertThat(read(restore(true).partitions().get(0))).containsExactly(0L, 1L, 2L, 4L, 5L, 6L);
    }

    /** Makes the broker read the cut again. */
    private void startRestore() {
        var first = CheckRestoreRequest.builder().clusterId(origin.clusterId()).build();
        cluster.await(cluster.call(3, first, 0, CheckRestoreResponse.class, Function.identity()));
    }

    private String unfit() {
        saveCut();
        startRestore();
        assertThat(check().hasCut()).isTrue();
        return check().cutProblem();
    }

    @Test
    void aForcedRecoveryOutdatesTheCut() {
        startSource(false);
        commit();
        takeCut(true);
        loseSource();
        var recovered =
                new SavedGeneration(RecoveryTerms.next(1, 0), 1, saved().copy().generation());
        store.inspect(objects -> {
            new Generations(objects, origin).save(recovered, new Revision(recovered.term(), 1));
            return recovered;
        });

        assertThat(unfit()).contains("a forced recovery");
    }

    @Test
    void aBackupWithoutTransactionsNeedsNoCut() {
        startSource(false);
        keyed.put("plain", "value");
        loseSource();

        assertThat(restoreAndRead()).containsExactly(0L);
    }
}
