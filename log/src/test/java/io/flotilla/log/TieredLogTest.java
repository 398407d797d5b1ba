package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.index.EpochEnd;
import io.flotilla.log.inspect.Dump;
import io.flotilla.log.inspect.Fact;
import io.flotilla.log.inspect.Problem;
import io.flotilla.log.inspect.Verifier;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.model.Losses;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.model.SegmentInfo;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ManifestChange;
import io.flotilla.log.remote.ManifestCodec;
import io.flotilla.log.remote.ManifestState;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.PreparedObject;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.RaftEntryBatch;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The manifest as a part of the log: 60 records in three terms, and segments of about seven. */
class TieredLogTest {
    private static final Origin ORIGIN = new Origin("cluster", LogFixture.ID.topicId(), 0);

    private final LogFixture leader = new LogFixture();

    @BeforeEach
    void fill() throws IOException {
        leader.open();
        leader.fill(60, 20);
    }

    private long append(ManifestChange change) {
        return leader.log.append(
                RaftEntryBatch.build(
                        UnpooledByteBufAllocator.DEFAULT,
                        0,
                        0,
                        5,
                        RaftEntryBatch.Type.MANIFEST,
                        ManifestCodec.encode(change)),
                leader.log.lastTerm(),
                0);
    }

    private static void commitAll(LogFixture replica) {
        replica.tasks.runAll();
        replica.log.committed(replica.log.lastIndex());
        replica.tasks.runAll();
    }

    private long appendUpload() throws IOException {
        PreparedObject prepared = leader.log
                .tiering()
                .nextUpload(ORIGIN, leader.log.lastTerm(), 7, 1_500, 0)
                .prepare();
        return append(new ManifestChange.Uploaded(prepared.object(), prepared.epochs(), leader.log.logStartOffset()));
    }

    /** Uploads everything, and drops the segments below offset 50. */
    private Manifest tier() throws IOException {
        while (leader.log.tiering().canUpload()) {
            appendUpload();
            commitAll(leader);
        }
        append(new ManifestChange.LocalStart(50));
        commitAll(leader);
        return leader.log.manifest();
    }

    private LogFixture installedFollower() throws IOException {
        LogFixture follower = new LogFixture();
        follower.open();
        follower.log.installSnapshot(leader.log.snapshotForInstall().bytes());
        follower.tasks.runAll();
        return follower;
    }

    private static List<EpochEnd> epochEnds(PartitionLog log) {
        return IntStream.rangeClosed(0, 4).mapToObj(log::endOffsetForEpoch).toList();
    }

    /** The search for offset 63 starts at the batch before it, whose offset 62 becomes 63. */
    @Test
    void anUploadNeverTakesABatchWhoseCorruptOffsetIsTheWantedOne() throws IOException {
        leader.config = LogFixture.SMALL.toBuilder().segmentBytes(1 << 20).build();
        leader.closeAndReopen();
        long position = 0;
        for (int offset = 60; offset <= 62; offset++) {
            position = leader.log.state().active().size();
            leader.log.append(Batches.zeros(100), 3, 0);
        }
        commitAll(leader);
        tier();
        leader.log.append(Batches.zeros(100), 3, 0);
        commitAll(leader);
        leader.disk.flip(SegmentFiles.log(leader.path(), 60), position + Long.BYTES - 1, 1);

        assertThatThrownBy(() ->
                        leader.log.tiering().nextUpload(ORIGIN, 3, 7, 100, 0).prepare())
                .isInstanceOf(DamagedLogException.class);
    }

    @Test
    void onlyCommittedEntriesCountAndTruncationTakesTheOthersBack() throws IOException {
        long index = appendUpload();
        append(new ManifestChange.LocalStart(10));
        leader.tasks.runAll();
        assertThat(leader.log.manifest()).isEqualTo(Manifest.EMPTY);

        leader.log.truncateFrom(index);
        leader.log.append(Batches.leaderChange(2, 4), 4, 0);
        leader.log.append(Batches.records(Compression.NONE, 10, 1), 4, 0);
        commitAll(leader);
        assertThat(leader.closeAndReopen().manifest()).isEqualTo(Manifest.EMPTY);
        assertThat(leader.log.localStartOffset()).isZero();
    }

    @Test
    void aDeletedSegmentThatTheStoreHoldsCostsNoRecord() throws IOException {
        appendUpload();
        commitAll(leader);
        leader.close();
        leader.disk.delete(SegmentFiles.log(leader.path(), 0));

        assertThat(leader.open().logStartOffset()).isZero();
        assertThat(leader.log.localStartOffset()).isPositive();
    }

    @Test
    void aReplicaThatMayTrimGivesUpNoSegmentsThatFollowItsObjects() throws IOException {
        appendUpload();
        commitAll(leader);
        leader.close();
        for (long base = 0; base < 40; base++) {
            leader.disk.delete(SegmentFiles.log(leader.path(), base));
        }
        leader.losses = Losses.TRIMMED;

        assertThat(leader.tryOpen()).isInstanceOf(OpenResult.Damaged.class);
    }

    @Test
    void deletedSegmentsThatTheStoreLacksDoNotExpireItsObjects() throws IOException {
        appendUpload();
        commitAll(leader);
        leader.close();
        for (long base = 0; base < 40; base++) {
            leader.disk.delete(SegmentFiles.log(leader.path(), base));
        }

        assertThat(leader.tryOpen())
                .isInstanceOfSatisfying(
                        OpenResult.Damaged.class,
                        damaged -> assertThat(damaged.damage().reason()).contains("object store"));
    }

    /** KAFKA-15351. */
    @Test
    void theLocalStartIsNotTheLogStartAlsoAfterACrash() throws IOException {
        List<EpochEnd> epochs = epochEnds(leader.log);
        Manifest manifest = tier();
        leader.kill();
        leader.open();

        assertThat(leader.log.manifest()).isEqualTo(manifest);
        assertThat(leader.log.logStartOffset()).isZero();
        assertThat(leader.log.localStartOffset()).isBetween(41L, 50L);
        assertThat(leader.await(leader.log.fetch(0, 60, 1_000, true))).isInstanceOf(ReadResult.OutOfRange.class);
        assertThat(epochEnds(leader.log)).isEqualTo(epochs);
    }

    @Test
    void dumpShowsEntriesAndManifestAndVerifyAcceptsThem() throws IOException {
        Manifest manifest = tier();
        leader.close();
        List<Fact> facts = new ArrayList<>();
        new Dump(leader.disk, false, (dumped, record) -> false, facts::add).directory(LogFixture.ROOT);

        assertThat(facts).extracting(fact -> fact.fields().get("change")).contains("uploaded", "local-start");
        assertThat(facts)
                .filteredOn(fact -> fact.kind().equals("remote-object"))
                .extracting(fact -> fact.fields().get("object"))
                .contains(manifest.objects().get(0).key());
        List<Problem> problems = new ArrayList<>();
        new Verifier(leader.disk, problems::add).verify(LogFixture.ROOT);
        assertThat(problems).isEmpty();
    }

    @Test
    void recoveryFromAnOlderSnapshotKeepsTheLogStartAndTheManifest() throws IOException {
        Manifest manifest = tier();
        leader.kill();
        corruptNewestSnapshot();
        leader.open();

        assertThat(leader.log.manifest()).isEqualTo(manifest);
        assertThat(leader.log.logStartOffset()).isZero();
    }

    /** Without the manifest's entries, recovery would raise the log start over records that the store still holds. */
    @Test
    void recoveryFromAnOlderSnapshotDoesNotCutTheEntriesThatReleasedSegments() throws IOException {
        leader.redoBytes = 0; // The journal would restore the end.
        leader.closeAndReopen();
        tier();
        leader.kill();
        corruptNewestSnapshot();
        List<Long> segments = SegmentFiles.numbers(leader.files, leader.path(), SegmentFiles.LOG);
        Path last = SegmentFiles.log(leader.path(), segments.get(segments.size() - 1));
        try (FileHandle file = leader.files.open(last, FileSystem.Access.WRITE)) {
            file.truncate(file.size() - 1);
        }

        assertThat(leader.tryOpen()).isInstanceOf(OpenResult.Damaged.class);
    }

    private void corruptNewestSnapshot() throws IOException {
        List<Long> snapshots = SegmentFiles.numbers(leader.files, leader.path(), SegmentFiles.SNAPSHOT);
        SmallFiles.replace(
                leader.files,
                SegmentFiles.snapshot(leader.path(), snapshots.get(snapshots.size() - 1)),
                ByteBuffer.allocate(20));
    }

    @Test
    void aFollowerGetsTheManifestWithTheSnapshotAndSkipsItsEntries() throws IOException {
        tier();
        LogFixture follower = installedFollower();
        assertThat(follower.log.manifest()).isEqualTo(leader.log.manifest());

        while (follower.log.lastIndex() < leader.log.lastIndex()) {
            follower.log.appendReplicated(
                    leader.entries(follower.log.lastIndex() + 1, leader.log.lastIndex(), 1)
                            .bytes(),
                    0,
                    true);
            commitAll(follower);
            assertThat(follower.log.manifest()).isEqualTo(leader.log.manifest());
        }
        assertThat(epochEnds(follower.closeAndReopen())).isEqualTo(epochEnds(leader.log));
    }

    /** Replicas of a formerly compacted log have merged different batches, so an object may end within an empty batch of the next leader. */
    @Test
    void anUploadContinuesWithinAnEmptyBatch() throws IOException {
        ByteBuf empty = Unpooled.buffer();
        EmptyBatch.writePart(new RecordBatch().wrap(leader.fetch(59, 60, 1).bytes(), 0), 60, 70, empty);
        leader.log.appendReplicated(empty, 0, true);
        leader.log.append(Batches.records(Compression.NONE, 10, 1), 3, 0);
        append(new ManifestChange.Uploaded(new RemoteObject(ORIGIN, 0, 65, 2, 1, 100, 10, 1, 1), List.of(), 0));
        commitAll(leader);

        PreparedObject next =
                leader.log.tiering().nextUpload(ORIGIN, 3, 7, 1_500, 0).prepare();
        RecordBatch first =
                new RecordBatch().wrap(Unpooled.wrappedBuffer(next.open().readAllBytes()), 0);
        assertThat(next.object().name()).isEqualTo(new ObjectName(65, 71, 3, 7));
        assertThat(first.isCrcValid()).isTrue();
        assertThat(first.baseOffset()).isEqualTo(65);
        assertThat(first.nextOffset()).isEqualTo(70);
    }

    @Test
    void aLogThatAForcedRecoveryCutsHasTheManifestThatANewReplicaReplays() throws IOException {
        appendUpload();
        for (int i = 0; i < 20; i++) {
            leader.log.append(Batches.records(Compression.NONE, 60, i), 3, 0);
        }
        commitAll(leader);
        Manifest beforeTheCut = leader.log.manifest();
        appendUpload();
        commitAll(leader);
        long lost = leader.log.state().active().baseOffset();
        leader.close();
        leader.disk.delete(SegmentFiles.log(leader.path(), lost));
        leader.acceptsLosses = true;
        leader.open();
        leader.log.append(Batches.leaderChange(1, 1_003), 1_003, 0);
        commitAll(leader);

        assertThat(leader.log.manifest()).isEqualTo(beforeTheCut);
    }

    @Test
    void onlyAMergedObjectThatTheSegmentsLackLeavesAPlaceholder() {
        long merged = ObjectName.mergedNonce(7);

        assertThat(recoverAtOffset30(merged, 20).objects())
                .extracting(RemoteObject::endOffset, RemoteObject::isPlaceholder)
                .containsExactly(tuple(10L, false), tuple(30L, true));
        assertThat(recoverAtOffset30(merged, 10).endOffset()).isEqualTo(10);
        // The entries that earlier releases wrote after such a recovery continue an empty manifest.
        assertThat(recoverAtOffset30(7, 20).objects()).isEmpty();
    }

    /** The second object has the offsets from 10 to 39. */
    private static Manifest recoverAtOffset30(long nonce, long firstLocalOffset) {
        List<RemoteObject> objects = List.of(
                new RemoteObject(ORIGIN, 0, 10, 1, 7, 500, 90, 0, 0),
                new RemoteObject(ORIGIN, 10, 40, 1, nonce, 500, 90, 0, 0));
        ManifestState state = new ManifestState(new Manifest(50, 1, objects, List.of(), 40, firstLocalOffset));
        state.openTerm(35, 1_001, 30, firstLocalOffset);
        state.commit(35);
        return state.committed();
    }

    @Test
    void aSurvivorThatIsBehindItsManifestNeverServesOldObjectsForNewRecords() throws IOException {
        tier();
        LogFixture survivor = installedFollower();
        long end = survivor.log.logEndOffset();
        survivor.log.append(Batches.leaderChange(2, 1_003), 1_003, 0);
        commitAll(survivor);

        Manifest manifest = survivor.closeAndReopen().manifest();
        assertThat(manifest.endOffset()).isLessThanOrEqualTo(end);
        assertThat(manifest.index()).isEqualTo(survivor.log.lastIndex());
        assertThat(survivor.log.tiering().expiredObjects()).isEmpty();
        assertThat(survivor.log.tiering().uploadOffset()).isEqualTo(end);
    }

    /** The manifest must also forget the first object, or retention would delete the only copy of its records. */
    @Test
    void aSurvivorWhoseSegmentsNoObjectReachesStartsAtItsFirstSegmentAndExpiresNothing() throws IOException {
        append(new ManifestChange.Uploaded(new RemoteObject(ORIGIN, 0, 10, 3, 7, 100, 10, 1, 1), List.of(), 0));
        append(new ManifestChange.Uploaded(new RemoteObject(ORIGIN, 10, 60, 3, 7, 100, 10, 1, 1), List.of(), 0));
        append(new ManifestChange.LocalStart(50));
        commitAll(leader);
        LogFixture survivor = installedFollower();
        long firstLocal = survivor.log.localStartOffset();
        assertThat(survivor.log.logStartOffset()).isZero();

        survivor.log.append(Batches.leaderChange(2, 1_003), 1_003, 0);
        commitAll(survivor);
        assertThat(survivor.log.logStartOffset()).isEqualTo(firstLocal);
        survivor.closeAndReopen();
        assertThat(survivor.log.logStartOffset()).isEqualTo(firstLocal).isGreaterThan(10);
        assertThat(survivor.log.manifest().objects()).isEmpty();
        assertThat(survivor.log.tiering().expiredObjects()).isEmpty();
    }

    @Test
    void aReplicaUploadsNothingWhileItsSegmentsDoNotContinueItsManifest() throws IOException {
        appendUpload();
        leader.close();
        leader.disk.delete(SegmentFiles.log(leader.path(), 0));
        LogTiering tiering = leader.open().tiering();

        assertThat(tiering.uploadOffset()).isLessThan(leader.log.localStartOffset());
        assertThat(tiering.canUpload()).isFalse();
        commitAll(leader);
        assertThat(tiering.canUpload()).isTrue();
    }

    /** Objects are deleted once the entry is committed. */
    @Test
    void aLogStartIsSyncedBeforeItCountsAlsoWithWriteCaching() throws IOException {
        tier();
        leader.log.reconfigure(leader.config.toBuilder().writeCaching(true).build());
        leader.tasks.runAll();
        long index = leader.log.append(Batches.logStart(10), leader.log.lastTerm(), 0);
        leader.tasks.runAll();
        assertThat(leader.log.durableIndex()).isEqualTo(index);
        leader.kill();
        leader.disk.powerLoss(Seeds.nothingKept());

        assertThat(leader.open().lastIndex()).isEqualTo(index);
    }

    @Test
    void objectsExpireOnlyOnceTheLogStartIsCommitted() throws IOException {
        tier();
        leader.log.append(Batches.logStart(60), leader.log.lastTerm(), 0);
        leader.tasks.runAll();
        assertThat(leader.log.tiering().expiredObjects()).isEmpty();

        commitAll(leader);
        assertThat(leader.log.tiering().expiredObjects()).isNotEmpty();
    }

    @Test
    void anObjectCanBeUploadedAgainOnlyWhileTheSegmentsHaveAllOfIt() throws IOException {
        appendUpload();
        commitAll(leader);
        RemoteObject first = leader.log.manifest().from(0).get(0);
        assertThat(leader.log.tiering().holds(first)).isTrue();

        tier();
        assertThat(leader.log.tiering().holds(first)).isFalse();
    }

    /** Retention by size would otherwise delete records that are within its limit. */
    @Test
    void retentionCountsARecordOnceThatIsInAnObjectAndInASegment() throws IOException {
        appendUpload();
        commitAll(leader);

        long next = 0;
        for (SegmentInfo piece : leader.log.tiering().pieces()) {
            assertThat(piece.baseOffset()).isEqualTo(next).isLessThanOrEqualTo(piece.nextOffset());
            next = piece.nextOffset();
        }
        assertThat(next).isEqualTo(60);
    }
}
