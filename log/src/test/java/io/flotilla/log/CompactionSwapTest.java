package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.compact.CompactionPlan;
import io.flotilla.log.compact.Compactor;
import io.flotilla.log.compact.Retention;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.dir.LogMove;
import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.model.DamagedSpot;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.model.RepairResult;
import io.flotilla.log.model.SegmentInfo;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compacted segments take the place of others while the log is read, shortened, or stopped. */
class CompactionSwapTest extends CompactedLog {
    @Test
    void aSwapWaitsUntilFilesCanBeOpened() throws IOException {
        append("a", "1");
        append("a", "2");
        roll();
        append("a", "3");
        roll();
        int files = 0;
        boolean hasWaited;
        do {
            append("a", "more " + files);
            roll();
            hasWaited = compactOpeningAtMost(files++);
        } while (hasWaited);
        assertThat(files).isGreaterThan(1);
        assertThat(records()).filteredOn(record -> record.startsWith("a=")).hasSize(1);
        assertThat(fixture.failure).isNull();
    }

    /** Compacts; while each segment is swapped in, only few files can be opened. Whether one had to wait for that. */
    private boolean compactOpeningAtMost(int files) throws IOException {
        boolean hasWaited = false;
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            Compactor.Progress next = compactor.step(1 << 20);
            for (; next instanceof Compactor.Progress.Compacted compacted; next = compactor.step(1 << 20)) {
                fixture.openAtMost(files);
                CompletableFuture<Boolean> swapped = fixture.log.compaction().swap(compacted.segment());
                fixture.tasks.runAll();
                hasWaited |= !swapped.isDone();
                fixture.openFreely();
                assertThat(swapped).isCompletedWithValue(true);
            }
            fixture.log.compaction().cleaned((Compactor.Progress.Done) next);
            fixture.tasks.runAll();
        }
        return hasWaited;
    }

    @Test
    void readsThatASwapOvertakesAreDoneAgain() throws IOException {
        for (int i = 0; i < 5; i++) {
            append("a", "value " + i);
        }
        roll();
        append("a", "newest");
        roll();
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            Compactor.Progress.Compacted first = (Compactor.Progress.Compacted) compactor.step(1 << 20);
            var swapped = fixture.log.compaction().swap(first.segment());
            // The swap is done, and the loop does not know yet.
            fixture.tasks.runBackground();
            var read = fixture.log.readEntries(3, 6, 1 << 20);
            var search = fixture.log.findByTimestamp(0, 6);
            fixture.tasks.runBackground();
            ReadResult result = fixture.await(read);
            assertThat(result).isInstanceOf(ReadResult.Batches.class);
            assertThat(spans(((ReadResult.Batches) result).bytes())).containsExactly("2..4", "5..5");
            ((ReadResult.Batches) result).bytes().release();
            assertThat(fixture.await(search).offset()).isEqualTo(5);
            assertThat(swapped).isCompletedWithValue(true);
        }
    }

    @Test
    void aLogIsCopiedToItsEndAlthoughASwapOvertakesThat() throws IOException {
        for (int i = 0; i < 5; i++) {
            append("a", "value " + i);
        }
        roll();
        append("a", "newest");
        roll();
        LogDirectory to = LogDirectory.open(
                fixture.disk,
                Path.of("/other"),
                new MetaProperties("cluster", 1, new UUID(5, 6)),
                fixture.tasks.background);
        LogMove move = new LogMove(LogFixture.ID, fixture.directory, to);
        move.begin();
        SettledParts parts = new SettledParts(fixture.log);
        List<SettledParts.Part> before = parts.look();
        compact(EVERYWHERE);

        assertThat(move.copy(before)).isZero();
        assertThat(move.copy(parts.look())).isPositive();
        while (move.left(parts.all()) > 0) {
            assertThat(move.copy(parts.look())).isPositive();
        }
        move.cancel();
        to.abandon();
    }

    @Test
    void segmentsThatRetentionTookMeanwhileAreNotSwappedIn() throws IOException {
        append("a", "1");
        append("a", "2");
        roll();
        append("a", "three");
        roll();
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            Compactor.Progress.Compacted first = (Compactor.Progress.Compacted) compactor.step(1 << 20);
            fixture.log.retention().advanceLogStart(2);
            assertThat(fixture.await(fixture.log.compaction().swap(first.segment())))
                    .isFalse();
        }
        fixture.tasks.runAll();
        assertThat(records()).containsExactly("a=three");
        fixture.closeAndReopen();
        assertThat(records()).containsExactly("a=three");
    }

    @Test
    void retentionDuringASwapTakesNothingThatWasMergedIntoAnOldSegment() throws IOException {
        append("a", "1");
        append("a", "2");
        roll();
        append("a", "three");
        roll();
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            Compactor.Progress.Compacted merged = (Compactor.Progress.Compacted) compactor.step(1 << 20);
            var swapped = fixture.log.compaction().swap(merged.segment());
            fixture.log.retention().advanceLogStart(2);
            assertThat(fixture.log.logStartOffset()).isEqualTo(2);
            assertThat(fixture.await(swapped)).isTrue();
        }
        assertThat(records(3)).containsExactly("a=three");
        fixture.closeAndReopen();
        assertThat(fixture.log.logStartOffset()).isEqualTo(2);
        assertThat(records(3)).containsExactly("a=three");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatRetentionTakesDuringASwapGoesAfterIt(boolean closedMeanwhile) throws IOException {
        append("a", "1");
        append("b", "x".repeat(600));
        roll();
        append("a", "x".repeat(600));
        roll();
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            Compactor.Progress.Compacted first = (Compactor.Progress.Compacted) compactor.step(1 << 20);
            assertThat(first.segment().replaced()).containsExactly(0L);
            fixture.log.compaction().swap(first.segment());
            fixture.log.retention().advanceLogStart(2);
            assertThat(fixture.log.segments()).hasSize(3);
            if (closedMeanwhile) {
                fixture.closeAndReopen();
            }
            fixture.tasks.runAll();
        }
        assertThat(fixture.log.segments()).hasSize(2);
        assertThat(fixture.disk.exists(fixture.path().resolve("00000000000000000000.log")))
                .isFalse();
    }

    @Test
    void nothingGoesForACompactedSegmentThatIsGone() throws IOException {
        append("a", "1");
        roll();
        append("b", "2");
        roll();
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            Compactor.Progress.Compacted merged = (Compactor.Progress.Compacted) compactor.step(1 << 20);
            assertThat(merged.segment().replaced()).containsExactly(0L, 1L);
            fixture.log.compaction().swap(merged.segment());
            // As when the disk fails under another log, and the compaction is given up while this one is being written.
        }
        fixture.tasks.runAll();
        assertThat(fixture.failure).isNotNull();
        fixture.closeAndReopen();
        assertThat(records()).containsExactly("a=1", "b=2");
    }

    @Test
    void aSegmentThatTheSnapshotHasAsTheOneWrittenToIsNotCompactedBeforeAnother() throws IOException {
        append("a", "1");
        append("a", "2");
        fixture.log.committed(fixture.log.lastIndex());
        fixture.closeAndReopen();
        fixture.now += fixture.config.segmentMs();
        fixture.log.tick(fixture.now);
        fixture.tasks.runAll();
        fixture.kill();
        fixture.open();
        assertThat(fixture.log.segments()).hasSize(2);
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            Compactor.Progress.Compacted compacted = (Compactor.Progress.Compacted) compactor.step(1 << 20);
            fixture.log.compaction().swap(compacted.segment());
            fixture.tasks.runBackground();
            fixture.kill();
        }
        fixture.open();
        assertThat(records()).containsExactly("0..0", "a=2");
    }

    /** Recovery recognizes a merged segment by its size, and a snapshot from before the last swap lists an earlier size. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCrashDuringAMergeThatRestoresAnEarlierSizeLeavesNoOverlap(boolean restartsFirst) throws IOException {
        append("a", "x".repeat(661));
        roll();
        append("a", "y".repeat(600));
        roll();
        long firstSize = fixture.log.segments().get(0).sizeInBytes();
        append("b", "uncommitted, so the snapshot of the first swap waits");
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            fixture.await(swapNext(compactor));
        }
        if (restartsFirst) {
            fixture.kill();
            fixture.open();
        }

        CompactionPlan plan = plan(0, EVERYWHERE);
        if (plan == null) {
            fixture.log.committed(fixture.log.lastIndex());
            plan = plan(0, EVERYWHERE);
        }
        try (Compactor compactor = new Compactor(fixture.disk, plan)) {
            swapNext(compactor);
            killBeforeTheMergedSegmentIsRemoved();
        }
        fixture.open();
        assertThat(fixture.log.segments().get(0).sizeInBytes()).isEqualTo(firstSize);
        assertThat(fixture.log.segments()).extracting(SegmentInfo::baseOffset).containsExactly(0L, 2L);
    }

    @Test
    void aCrashDuringAMergeThatWouldKeepTheFirstSizeLosesNoRecord() throws IOException {
        append("a", "x".repeat(100 + RecordBatch.HEADER_BYTES));
        roll();
        append("a", "y".repeat(100));
        roll();
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            swapNext(compactor);
            killBeforeTheMergedSegmentIsRemoved();
        }
        fixture.open();
        append("b", "1");
        roll();
        compact(EVERYWHERE);

        assertThat(records()).containsExactly("0..0", "a=" + "y".repeat(100), "b=1");
    }

    private CompletableFuture<Boolean> swapNext(Compactor compactor) throws IOException {
        return fixture.log.compaction().swap(((Compactor.Progress.Compacted) compactor.step(1 << 20)).segment());
    }

    private void killBeforeTheMergedSegmentIsRemoved() {
        fixture.disk.setFaults((operation, path) -> {
            if (path.endsWith("00000000000000000001.log")) {
                throw new IOException("killed");
            }
        });
        fixture.tasks.runBackground();
        fixture.kill();
        fixture.disk.setFaults(Faults.none());
    }

    @Test
    void aRaftEntrysTimeDoesNotCountInASegmentThatACrashKeptFromTheSnapshot() throws IOException {
        // The entry's timestamp is 5.
        fixture.log.append(Batches.leaderChange(1, 1), 1, fixture.now);
        fixture.log.append(record("a", "replaced", 1), 1, fixture.now);
        fixture.log.append(record("a", "newest", 3), 1, fixture.now);
        roll();
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            swapNext(compactor);
            fixture.tasks.runBackground();
            fixture.kill();
        }
        fixture.open();
        assertThat(records()).containsExactly("0..0", "a=newest");
        assertThat(fixture.await(fixture.log.findMaxTimestamp(2)).offset()).isEqualTo(1);
    }

    @Test
    void aSegmentWithoutRecordsIsOldAlsoIfACrashKeptItFromTheSnapshot() throws IOException {
        for (int i = 0; i < 2; i++) {
            append("a", "x".repeat(600));
            roll();
        }
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            Compactor.Progress.Compacted first = (Compactor.Progress.Compacted) compactor.step(1 << 20);
            fixture.log.compaction().swap(first.segment());
            fixture.tasks.runBackground();
            fixture.kill();
        }
        fixture.open();
        assertThat(records()).startsWith("0..0");
        assertThat(Retention.logStart(fixture.log.segments(), RETENTION_MS, Retention.UNLIMITED, fixture.now, 2))
                .isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCompactedSegmentIsAsYoungAsItsRecordsAlsoIfACrashKeptItFromTheSnapshot(boolean crashes) throws IOException {
        long written = fixture.now;
        append("a", "1");
        append("a", "2");
        roll();
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            swapNext(compactor);
            fixture.tasks.runBackground();
            if (crashes) {
                fixture.kill();
                fixture.open();
            }
            fixture.tasks.runAll();
        }

        List<SegmentInfo> segments = fixture.log.segments();
        long expiry = written + RETENTION_MS;
        assertThat(Retention.logStart(segments, RETENTION_MS, Retention.UNLIMITED, expiry, 2))
                .isZero();
        assertThat(Retention.logStart(segments, RETENTION_MS, Retention.UNLIMITED, expiry + 1, 2))
                .isEqualTo(2);
    }

    @Test
    void aCompactedSegmentDoesNotReplaceAnotherThatHasTakenItsName() throws IOException {
        append("a", "1");
        append("a", "2");
        roll();
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            Compactor.Progress.Compacted compacted = (Compactor.Progress.Compacted) compactor.step(1 << 20);
            LogFixture leader = new LogFixture();
            fixture.log.installSnapshot(leader.open().snapshotForInstall().bytes());
            append("b", "1");
            roll();

            assertThat(fixture.await(fixture.log.compaction().swap(compacted.segment())))
                    .isFalse();
        }
        assertThat(fixture.failure).isNull();
        assertThat(records()).containsExactly("b=1");
    }

    @Test
    void aPeersBatchesAreNotWrittenIntoACompactedSegment() throws IOException {
        append("a", "1");
        append("a", "2");
        roll();
        compact(EVERYWHERE);
        List<String> compacted = records();

        DamagedSpot spot = new DamagedSpot(0, 0, Long.MAX_VALUE, 1, 0, 1, 2);
        ByteBuf peers = record("a", "1", fixture.now);
        assertThat(fixture.await(fixture.log.repairs().repair(spot, peers)))
                .isInstanceOfSatisfying(
                        RepairResult.Refused.class,
                        refused -> assertThat(refused.toString()).contains("compacted"));
        assertThat(peers.refCnt()).isZero();
        assertThat(records()).isEqualTo(compacted);
    }

    @Test
    void aMoveCopiesNoUncommittedBytesThatTookThePlaceOfTruncatedOnes() {
        append("a", "x".repeat(200));
        fixture.tasks.runAll();
        SettledParts parts = new SettledParts(fixture.log);
        assertThat(parts.look()).isEmpty();
        assertThat(parts.look()).as("still not committed").isEmpty();

        fixture.log.truncateFrom(1);
        append("a", "committed");
        append("a", "x".repeat(200));
        fixture.tasks.runAll();
        fixture.log.committed(1);
        assertThat(parts.look()).isEmpty();

        fixture.log.committed(2);
        assertThat(parts.look()).extracting(SettledParts.Part::bytes).containsExactly(fixture.log.sizeInBytes());
    }

    @Test
    void aReadThatEndsInTheMiddleOfASwapIsDoneAgain() throws IOException {
        append("a", "1");
        append("a", "2");
        roll();
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            fixture.tasks.runAll();
            // The next read starts at the file position where this one ended.
            fixture.fetch(0, 2, 1).bytes().release();
            CompletableFuture<ReadResult> read = fixture.log.fetch(1, 2, 1 << 20, true);
            List<Runnable> reading = fixture.tasks.takeBackground();
            swapNext(compactor);
            fixture.disk.setFaults((operation, path) -> {
                if (operation == Operation.SYNC_DIRECTORY) {
                    fixture.disk.setFaults(Faults.none());
                    reading.forEach(Runnable::run);
                    fixture.tasks.runLoop();
                }
            });

            assertThat(fixture.await(read)).isInstanceOfSatisfying(ReadResult.Batches.class, batches -> {
                assertThat(spans(batches.bytes())).containsExactly("1..1");
                batches.bytes().release();
            });
        }
    }

    @Test
    void aPeersBatchesAreNotWrittenIntoASegmentThatIsBeingSwappedIn() throws IOException {
        append("a", "1");
        append("a", "2");
        roll();
        ByteBuf peers = fixture.entries(1, 1, 1 << 20).bytes();
        try (Compactor compactor = new Compactor(fixture.disk, plan(0, EVERYWHERE))) {
            swapNext(compactor);
            DamagedSpot spot = new DamagedSpot(0, 0, fixture.log.sizeInBytes(), 1, 0, 1, 2);
            assertThat(fixture.await(fixture.log.repairs().repair(spot, peers)))
                    .isInstanceOf(RepairResult.Refused.class);
        }
        assertThat(records()).containsExactly("0..0", "a=2");
    }

    @Test
    void aCompactedSegmentOfAnUnopenedLogIsNotOfferedForRepair() throws IOException {
        append("a", "1");
        append("a", "2");
        roll();
        compact(EVERYWHERE);
        LogFixture crashed = new LogFixture(fixture.disk.copy());
        crashed.hasPeers = true;
        crashed.disk.killProcess();
        crashed.disk.delete(SegmentFiles.log(crashed.path(), 0));

        assertThat(crashed.tryOpen())
                .isInstanceOfSatisfying(
                        OpenResult.Damaged.class,
                        damaged -> assertThat(damaged.spot()).isNull());
    }

    /** The older snapshot ends in the middle of a segment whose batches have moved since. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotFromBeforeACompactionCostsNoRecord(boolean newerAreGone) throws IOException {
        // As large as an empty batch and the next record, so the snapshot seems to end between two batches.
        append("a", "x".repeat(61));
        fixture.log.committed(1);
        fixture.closeAndReopen();
        Path older = SegmentFiles.snapshot(fixture.path(), 1);
        byte[] olderBytes = SmallFiles.read(fixture.disk, older);
        append("b", "1");
        append("a", "2");
        roll();
        compact(EVERYWHERE);
        fixture.close();
        Path newer = SegmentFiles.snapshot(fixture.path(), 3);
        fixture.disk.flip(newer, 20, 1);
        if (newerAreGone) {
            fixture.disk.delete(newer);
        }
        SmallFiles.replace(fixture.disk, older, ByteBuffer.wrap(olderBytes));

        fixture.open();
        assertThat(records()).containsExactly("0..0", "b=1", "a=2");
    }
}
