package io.flotilla.sim.objectstore;

import static io.flotilla.sim.objectstore.SavedLog.COPIED;
import static io.flotilla.sim.objectstore.SavedLog.ERASURE_MS;
import static io.flotilla.sim.objectstore.SavedLog.SWEEP_MS;
import static io.flotilla.sim.objectstore.SavedLog.TIERED;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.generation.SupersededHistory;
import io.flotilla.broker.objectstore.undo.DeletedRange;
import io.flotilla.broker.objectstore.undo.UndoList;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore.StorageClass;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import io.flotilla.wire.message.VerifyBackupResponse;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Trimmed records leave the store, also from objects with live records, and not before their time. */
@Tag("ci")
class ErasureTest {
    private static final int DELAY_MS = 20_000;
    private static final Map<String, String> WITH_UNDO =
            Map.of("remote.storage.delete.delay.ms", String.valueOf(DELAY_MS));
    private static final Map<String, String> MERGING = Map.of("remote.storage.merge.objects", "4");

    @ParameterizedTest
    @ValueSource(strings = {TIERED, COPIED})
    void aTrimWithinAMergedObjectAndABatchErasesJustTheRecordsBelowIt(String setting) {
        SavedLog log = new SavedLog(setting, MERGING);
        log.write(5, 2);
        log.cluster.run(ERASURE_MS);
        assertThat(log.saved().objects()).hasSize(2);

        log.trim(5);
        assertThat(log.reasons()).contains("IN_USE");
        log.cluster.run(ERASURE_MS);
        for (int offset = 0; offset < 10; offset++) {
            assertThat(log.holders(offset)).as("record %d", offset).hasSize(offset < 5 ? 0 : 1);
        }
        assertThat(log.savedOffsets()).containsExactly(5L, 6L, 7L, 8L, 9L);
        assertThat(log.reasons()).isEmpty();

        log.trim(7);
        log.cluster.run(ERASURE_MS);
        assertThat(log.holders(6)).isEmpty();
        assertThat(log.savedOffsets()).containsExactly(7L, 8L, 9L);
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void noClientReadsTheTrimmedPartOfABatch(boolean fromStore, boolean committedOnly) {
        SavedLog log = new SavedLog(TIERED, Map.of("remote.storage.sweep.interval.ms", "604800000"));
        log.configure(fromStore ? TierWorkload.TIERED : Map.of(TIERED, "true"));
        // Large enough to be sent from the file.
        log.write(1, 2_000);
        log.cluster.run(1_000);
        log.write(1, 2);
        log.trim(3);
        log.restart(log.snapshot());
        log.cluster.runUntil(() -> log.leader().highWatermark() == 2_002
                && (!fromStore || log.leader().log().localStartOffset() >= 2_000));

        assertThat(fetch(log, 3, committedOnly)).startsWith(3L, 4L).contains(1_999L);
        assertThat(fetch(log, 700, committedOnly)).startsWith(3L);
        assertThat(fetch(log, 2_000, committedOnly)).containsExactly(2_000L, 2_001L);
        log.write(1, 4);
        log.trim(2_004);
        assertThat(fetch(log, 2_004, committedOnly)).containsExactly(2_004L, 2_005L);
    }

    private static List<Long> fetch(SavedLog log, long offset, boolean committedOnly) {
        Replica leader = log.leader();
        ReadResult result = log.cluster.await(CompletableFuture.completedFuture(leader.reads())
                .thenComposeAsync(
                        reads -> committedOnly
                                ? reads.readStable(offset, 1 << 20, true)
                                : reads.read(offset, 1 << 20, true),
                        leader.loop()));
        if (result instanceof ReadResult.Downloading downloading) {
            log.cluster.runUntil(downloading.done()::isDone);
            return fetch(log, offset, committedOnly);
        }
        ByteBuf bytes =
                result instanceof ReadResult.Tiered tiered ? tiered.bytes() : ((ReadResult.Batches) result).bytes();
        BatchCursor cursor = new BatchCursor().wrap(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(bytes)));
        bytes.release();
        List<Long> offsets = new ArrayList<>();
        while (cursor.next() == BatchCursor.Step.BATCH) {
            assertThat(cursor.batch().isCrcValid()).isTrue();
            Records.list(cursor.batch(), 1 << 20).forEach(record -> offsets.add(record.offset()));
        }
        return offsets;
    }

    @Test
    void noTieredUploadHasTheTrimmedPartOfABatch() {
        SavedLog log = new SavedLog(COPIED, Map.of("remote.storage.sweep.interval.ms", "604800000"));
        log.write(1, 4);
        log.trim(2);
        List<String> leaked = new ArrayList<>();
        log.store.afterPut(key -> log.holders(1).stream().filter(key::equals).forEach(leaked::add));

        log.configure(Map.of(TIERED, "true"));
        log.cluster.runUntil(() -> log.leader().log().manifest().endOffset() == 4);
        String uploaded = log.leader().log().manifest().objects().get(0).key();
        log.store.expire(uploaded::equals);
        log.restart(log.snapshot());
        log.cluster.runUntil(() -> log.holders(2).stream().anyMatch(key -> key.startsWith(log.origin.prefix())));
        log.cluster.run(1_000);

        assertThat(leaked).isEmpty();
        assertThat(log.savedOffsets()).containsExactly(2L, 3L);
    }

    @ParameterizedTest
    @ValueSource(strings = {TIERED, COPIED})
    void noObjectIsRewrittenTwiceOrWithoutDeletedRecords(String setting) {
        SavedLog log = new SavedLog(setting, Map.of());
        log.write(3, 2);
        List<String> uploads = new ArrayList<>();
        log.store.afterPut(key -> ObjectName.ofKey(key).ifPresent(name -> uploads.add(key)));
        log.trim(2);
        log.cluster.run(ERASURE_MS);
        assertThat(uploads).isEmpty();

        log.trim(3);
        log.cluster.run(ERASURE_MS);
        log.restart(log.snapshot());
        log.cluster.run(ERASURE_MS);
        assertThat(uploads).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {TIERED, COPIED})
    void theRecordsStayUntilTheTimeThatVerifyNames(String setting) {
        SavedLog log = new SavedLog(setting, WITH_UNDO);
        log.write(2, 4);
        log.trim(2);
        long trimmedMs = log.cluster.broker(1).process().millis();
        VerifyBackupResponse.Remnant remnant = log.verify(true).remnants().get(0);
        assertThat(remnant.reason()).isEqualTo("UNDO_WINDOW");
        assertThat(log.holders(0)).containsExactly(remnant.key());

        log.cluster.runUntil(() -> log.holders(0).isEmpty());
        assertThat(log.cluster.broker(1).process().millis()).isBetween(trimmedMs + DELAY_MS, remnant.untilMs());
        assertThat(log.reasons()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {TIERED, COPIED})
    void aTrimCanBeUndoneAfterTheRewrite(String setting) {
        SavedLog log = new SavedLog(setting, WITH_UNDO);
        log.write(2, 4);
        log.trim(2);
        log.cluster.run(ERASURE_MS);
        assertThat(log.saved().objects().get(0).name().isErasedBelow(2)).isTrue();

        Replica rescued = log.rescue(true);
        assertThat(rescued.logStartOffset()).isZero();
        log.cluster.run(DELAY_MS);
        Origin origin = new Origin(log.origin.clusterId(), rescued.id().topicId(), 0);
        List<Integer> counts = new ArrayList<>();
        log.store.inspect(objects -> new RestorePoints(objects)
                .read(new RestorePoints(objects).saved(origin), batch -> counts.add(batch.recordCount())));
        assertThat(counts).containsExactly(4, 4);
    }

    @Test
    void aNewGenerationUploadsNoTrimmedRecordOfItsFirstBatch() {
        SavedLog log = new SavedLog(COPIED, Map.of());
        log.write(2, 4);
        log.trim(2);
        log.cluster.run(ERASURE_MS);
        List<String> holders = new ArrayList<>();
        log.store.afterPut(key -> holders.addAll(log.holders(0)));

        log.store.expire(log.holders(2)::contains);
        log.cluster.run(2 * ERASURE_MS);

        assertThat(holders).isEmpty();
        assertThat(log.savedOffsets()).containsExactly(2L, 3L, 4L, 5L, 6L, 7L);
    }

    @Test
    void aGenerationThatBeginsErasedStillKeepsItsPredecessorForUndoingCompaction() {
        SavedLog log = new SavedLog(COPIED, WITH_UNDO);
        log.configure(Map.of("cleanup.policy", "compact,delete", "segment.ms", "1", "min.cleanable.dirty.ratio", "0"));
        log.write(3, 4);
        log.trim(2);
        log.cluster.runUntil(() -> log.leader().log().backup().isCompactedFrom(2));
        RemoteObject first = log.saved().objects().get(0);

        log.store.expire(log.holders(11)::contains);
        log.cluster.runUntil(() -> log.saved().objects().get(0).uploadedMs() > first.uploadedMs());

        assertThat(log.store
                        .inspect(objects -> UndoList.read(objects, log.origin))
                        .ranges())
                .extracting(DeletedRange::cause)
                .contains(DeletedRange.Cause.COMPACTION);
    }

    @ParameterizedTest(name = "{0}, emptied={1}")
    @CsvSource({TIERED + ", true", COPIED + ", true", TIERED + ", false", COPIED + ", false"})
    void anArchivedUndoListStopsNoBackup(String setting, boolean emptied) {
        SavedLog log = new SavedLog(setting, WITH_UNDO);
        log.write(3, 2);
        log.trim(2);
        log.cluster.run(emptied ? DELAY_MS + 5_000 : 1_000);
        String folder = UndoList.folder(log.origin);
        log.store
                .bucket()
                .transition(
                        List.copyOf(
                                log.store.objects().subMap(folder, folder + "~").keySet()),
                        StorageClass.ARCHIVED);
        if (emptied) {
            log.restart(log.snapshot());
        }

        log.trim(4);
        log.write(1, 2);
        log.cluster.run(1_000);

        assertThat(log.savedOffsets()).containsExactly(4L, 5L, 6L, 7L);
        assertThat(log.holders(2)).as("the trim can be undone").isNotEmpty();
    }

    @Test
    void aRewrittenCopyRestoresALogThatStartsWithinABatch() {
        SavedLog log = new SavedLog(COPIED, MERGING);
        log.write(5, 2);
        log.trim(5);
        log.cluster.run(ERASURE_MS);

        Replica restored = log.rescue(false);
        assertThat(BackupCluster.records(restored, log.cluster::runUntil))
                .extracting(record -> record.substring(0, 1))
                .containsExactly("5", "6", "7", "8", "9");
    }

    @Test
    void aLoanKeepsTheObjectUntilTheBorrowerTrimsToo() {
        SavedLog log = new SavedLog(TIERED, Map.of());
        log.write(1, 4);
        Replica borrower = log.rescue(false);
        log.trim(2);
        log.cluster.run(ERASURE_MS);
        assertThat(log.holders(0)).hasSize(1);
        assertThat(log.reasons()).containsExactly("LOAN");

        log.trim(borrower, 2);
        log.cluster.run(ERASURE_MS);
        assertThat(log.holders(0)).isEmpty();
        assertThat(log.holders(2)).hasSize(2);
    }

    @Test
    void noRewriteBeginsBeforeTheUndoListHasTheRecords() {
        SavedLog log = new SavedLog(TIERED, WITH_UNDO);
        log.write(1, 4);
        List<RemoteObject> before = log.saved().objects();
        String corrupt = UndoList.folder(log.origin) + Revision.ONLY;
        log.store.objects().put(corrupt, new byte[20]);
        log.trim(2);
        log.cluster.run(ERASURE_MS);
        assertThat(log.leader().log().manifest().objects()).isEqualTo(before);

        log.store.expire(corrupt::equals);
        log.cluster.runUntil(() -> log.saved().objects().get(0).name().isErasedBelow(2));
        assertThat(log.reasons()).containsExactly("UNDO_WINDOW");
    }

    @Test
    void pausedCleanupHoldsTheRewriteBack() {
        SavedLog log = new SavedLog(COPIED, Map.of());
        log.write(1, 4);
        log.pauseCleanup(true);
        log.trim(2);
        log.cluster.run(ERASURE_MS);
        assertThat(log.reasons()).containsExactly("REWRITES_OFF");

        log.pauseCleanup(false);
        log.cluster.runUntil(() -> log.holders(0).isEmpty());
    }

    @Test
    void aTopicWhoseUploadsAreOffGetsNoRewrite() {
        SavedLog log = new SavedLog(TIERED, Map.of());
        log.write(1, 4);
        log.configure(Map.of("remote.log.copy.disable", "true"));
        log.trim(2);
        log.cluster.run(ERASURE_MS);
        assertThat(log.holders(2)).isEqualTo(log.holders(0));
        assertThat(log.reasons()).containsExactly("REWRITES_OFF");
    }

    @Test
    void theSavedManifestKeepsTheOldObjectUntilASaveSucceeds() {
        SavedLog log = new SavedLog(TIERED, Map.of("remote.storage.delete.delay.ms", "4000"));
        log.write(1, 4);
        log.store.afterPut(key -> ObjectName.ofKey(key).ifPresent(name -> log.store.refusePuts()));
        log.trim(2);
        log.cluster.run(2 * ERASURE_MS);
        assertThat(log.leader().log().manifest().objects())
                .isNotEqualTo(log.saved().objects());
        assertThat(log.savedOffsets()).contains(2L, 3L);
    }

    @Test
    void anObjectThatIsLostBeforeItsRewriteIsRebuiltUnderItsKey() {
        SavedLog log = new SavedLog(TIERED, Map.of());
        log.write(1, 4);
        String key = log.holders(0).get(0);
        byte[] bytes = log.store.objects().get(key);
        log.pauseCleanup(true);
        log.trim(2);
        log.store.expire(key::equals);
        log.cluster.runUntil(() -> log.store.objects().containsKey(key));
        assertThat(log.store.objects().get(key)).isEqualTo(bytes);
    }

    @Test
    void aLostRewriteIsSavedAgainFromTheDisk() {
        SavedLog log = new SavedLog(TIERED, Map.of());
        log.write(1, 4);
        log.trim(2);
        log.cluster.run(ERASURE_MS);
        log.store.expire(log.holders(2)::contains);
        log.cluster.run(2 * ERASURE_MS);
        assertThat(log.savedOffsets()).containsExactly(2L, 3L);
        assertThat(log.holders(0)).isEmpty();
    }

    @ParameterizedTest(name = "the snapshot has {0} objects")
    @ValueSource(ints = {4, 5})
    void olderVolumesFindTheirLiveRecordsInTheRewrite(int objects) {
        SavedLog log = new SavedLog(TIERED, MERGING);
        log.configure(Map.of("segment.ms", "1", "local.retention.bytes", "1"));
        log.write(objects, 2);
        log.cluster.runUntil(() -> log.leader().log().localStartOffset() >= 6);
        log.cluster.run(SWEEP_MS);
        MemoryFileSystem snapshot = log.snapshot();
        log.write(5 - objects, 2);
        log.cluster.run(SWEEP_MS);
        log.trim(5);
        log.cluster.run(ERASURE_MS);
        assertThat(log.holders(4)).isEmpty();

        log.restart(snapshot);
        log.cluster.run(ERASURE_MS);
        log.trim(5);
        log.cluster.run(SWEEP_MS);
        assertThat(log.savedOffsets()).startsWith(5L, 6L, 7L);
        assertThat(log.complaints()).contains("HISTORY_SUPERSEDED");
    }

    @ParameterizedTest(name = "trim before the sweep: {0}")
    @ValueSource(booleans = {false, true})
    void objectsThatAMergeReplacesAfterARecoveryGoAndLostOnesStay(boolean trimsAtOnce) throws IOException {
        SavedLog log = new SavedLog(TIERED, MERGING);
        log.configure(Map.of("segment.ms", "1"));
        log.write(4, 1);
        int oldTerm = log.leader().term();
        recoverWithout(log, 3);
        List<String> lost = log.holders(3);
        // An upload that no superseded history names, as before format version 8.
        String unnamed = log.origin.prefix() + new ObjectName(2, 4, oldTerm, 1);
        log.store.objects().put(unnamed, new byte[1]);
        log.write(2, 1);
        log.cluster.runUntil(() -> log.saved().objects().size() == 2);
        assertThat(log.store.objects()).containsKeys(lost.get(0), unnamed);
        log.store.inspect(objects -> SupersededHistory.delete(
                objects,
                log.origin,
                SupersededHistory.times(objects, log.origin).get(0)));

        if (trimsAtOnce) {
            log.trim(5);
            log.restart(log.snapshot());
        }
        log.cluster.run(ERASURE_MS);
        assertThat(log.holders(1)).hasSize(trimsAtOnce ? 0 : 1);
        assertThat(log.store.objects()).containsKeys(lost.get(0), unnamed);
    }

    @Test
    void aSupersededHistoryKeepsItsObjectsThroughAMergeAndATrim() throws IOException {
        SavedLog log = new SavedLog(TIERED, MERGING);
        log.configure(Map.of("segment.ms", "1"));
        log.write(4, 1);
        List<String> old = log.saved().objects().stream().map(RemoteObject::key).toList();
        recoverWithout(log, 3);
        log.write(2, 1);
        log.cluster.run(SWEEP_MS);
        log.trim(5);
        log.cluster.run(ERASURE_MS);
        assertThat(log.store.objects().keySet()).containsAll(old);
        assertThat(log.reasons())
                .isSubsetOf("SUPERSEDED_HISTORY", "OTHER_HISTORY")
                .isNotEmpty();
    }

    /** Forces a recovery that loses the last segment, which begins at an offset. */
    private static void recoverWithout(SavedLog log, long offset) throws IOException {
        SimBroker broker = log.cluster.broker(1);
        Path segment = SegmentFiles.log(log.leader().directory().path().resolve("t-0"), offset);
        broker.kill();
        broker.disk().files().delete(segment);
        broker.start();
        log.cluster.run(5_000);
        var force = new ForceReplicaRequest(log.origin.topicId(), 0, -1, -1, 0);
        assertThat(log.cluster.await(
                        log.cluster.call(1, force, 0, ForceReplicaResponse.class, ForceReplicaResponse::errorMessage)))
                .isNull();
        log.cluster.run(5_000);
    }
}
