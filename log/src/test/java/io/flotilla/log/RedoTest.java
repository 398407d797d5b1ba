package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.LogListener;
import io.flotilla.log.model.Losses;
import io.flotilla.log.redo.RedoJournal;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Small appends are durable once the redo journal is synced, whatever becomes of the segments that were not. */
class RedoTest {
    private final LogFixture fixture = new LogFixture();
    private static final Path LAST_STOP = LogFixture.ROOT.resolve("last-stop");

    private final List<Path> synced = new ArrayList<>();

    private void countSyncs() {
        synced.clear();
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.SYNC) {
                synced.add(path);
            }
        });
    }

    private void append(int count, int term) {
        for (int i = 0; i < count; i++) {
            fixture.log.append(Batches.records(Compression.NONE, 100, i), term, 0);
            fixture.tasks.runAll();
        }
    }

    /** The power goes, and the disk has kept nothing that was not synced. */
    private void losePower() throws IOException {
        fixture.disk.setFaults((operation, path) -> {});
        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());
        fixture.open();
    }

    /** Opens a log beside the fixture's. */
    private PartitionLog openOther(int partition) throws IOException {
        return open(partition, Losses.REFUSED);
    }

    private PartitionLog open(int partition, Losses losses) throws IOException {
        LogId id = new LogId("topic", new UUID(7, 8), partition);
        OpenResult opened = fixture.directory.logs().open(id, new byte[] {42}, LogFixture.SMALL, 0, losses);
        PartitionLog log = ((OpenResult.Opened) opened).log();
        log.start(fixture.tasks.loop, new LogListener() {
            @Override
            public void durable(long lastIndex) {}

            @Override
            public void failed(LogFailure cause) {}
        });
        return log;
    }

    @Test
    void logsThatHaveALittleToWriteShareOneSync() throws IOException {
        fixture.open();
        List<PartitionLog> logs = new ArrayList<>();
        for (int partition = 1; partition <= 20; partition++) {
            logs.add(openOther(partition));
        }
        append(1, 1);
        countSyncs();
        logs.forEach(log -> log.append(Batches.records(Compression.NONE, 100, 1), 1, 0));
        fixture.log.append(Batches.records(Compression.NONE, 100, 1), 1, 0);
        fixture.tasks.runAll();
        assertThat(synced).containsOnly(RedoJournal.file(LogFixture.ROOT, 0));
        assertThat(synced.size()).as("the log that is first goes alone").isLessThanOrEqualTo(2);
        assertThat(fixture.durable).containsExactly(1L, 2L);
        logs.forEach(PartitionLog::close);
        fixture.close();
    }

    @Test
    void whatWasAcknowledgedIsThereAfterAPowerLoss() throws IOException {
        fixture.open();
        countSyncs();
        append(4, 1);
        assertThat(synced).allMatch(RedoJournal.file(LogFixture.ROOT, 0)::equals);
        assertThat(fixture.durable).containsExactly(1L, 2L, 3L, 4L);
        losePower();
        assertThat(fixture.log.lastIndex()).isEqualTo(4);
        losePower();
        assertThat(fixture.log.lastIndex())
                .as("the journal is not needed twice")
                .isEqualTo(4);
        // Of which two are in a segment of their own.
        append(3, 1);
        losePower();
        assertThat(fixture.log.lastIndex()).isEqualTo(7);
    }

    /** One that turns read-only takes no note of its failure, and may be mounted again while the system goes on. */
    @Test
    void aDiskThatWasAwayIsTakenForOneThatHasLostPower() throws IOException {
        fixture.hasPeers = true;
        fixture.open();
        append(1, 1);
        PartitionLog other = openOther(1);
        other.append(Batches.records(Compression.NONE, 100, 1), 1, 0);
        fixture.tasks.runAll();
        fixture.kill();
        byte[] lastStop = SmallFiles.read(fixture.disk, LAST_STOP);
        String boot = fixture.disk.bootId();
        fixture.disk.powerLoss(Seeds.nothingKept());
        SmallFiles.replace(
                fixture.disk,
                LAST_STOP,
                new String(lastStop, StandardCharsets.UTF_8).replace(boot, fixture.disk.bootId()));
        // Sectors that were not synced, of which only the last is there.
        try (FileHandle segment = fixture.disk.open(SegmentFiles.log(fixture.path(), 0), FileSystem.Access.WRITE)) {
            segment.write(new ByteBuffer[] {ByteBuffer.wrap(new byte[] {1})}, 1, 1500);
        }
        fixture.open();
        assertThat(fixture.log.lastIndex()).isEqualTo(1);
        assertThat(fixture.log.flags().isForgetful()).isFalse();
        fixture.close();
    }

    @Test
    void whatIsLargeIsSyncedWhereItBelongs() throws IOException {
        fixture.config = LogConfig.DEFAULT;
        fixture.open();
        append(1, 1);
        countSyncs();
        fixture.log.append(Batches.records(Compression.NONE, 40_000, 1), 1, 0);
        fixture.tasks.runAll();
        assertThat(synced).containsExactly(SegmentFiles.log(fixture.path(), 0));
        losePower();
        assertThat(fixture.log.lastIndex()).isEqualTo(2);
    }

    /** A large append waits for the sync of all that was small before it. */
    @Test
    void smallAppendsDoNotPileUpInASegmentWithoutASync() throws IOException {
        fixture.config = LogConfig.DEFAULT;
        fixture.open();
        append(1, 1);
        countSyncs();
        Path segment = SegmentFiles.log(fixture.path(), 0);
        int bytes = 0;
        while (!synced.contains(segment) && bytes < 1_000_000) {
            fixture.log.append(Batches.records(Compression.NONE, 10_000, 1), 1, 0);
            fixture.tasks.runAll();
            bytes += 10_000;
        }
        assertThat(bytes).isBetween(100_000, 300_000);
        fixture.close();
    }

    @Test
    void whatWasCutDoesNotComeBack() throws IOException {
        fixture.config = LogConfig.DEFAULT;
        fixture.open();
        append(3, 1);
        fixture.log.truncateFrom(2);
        fixture.tasks.runAll();
        losePower();
        assertThat(fixture.log.lastIndex()).isEqualTo(1);
        append(1, 1);
        fixture.log.truncateFrom(2);
        fixture.log.append(Batches.leaderChange(1, 2), 2, 0);
        // Synced where it belongs: nothing newer of the journal stands in its place.
        fixture.log.append(Batches.records(Compression.NONE, 40_000, 1), 2, 0);
        fixture.tasks.runAll();
        losePower();
        assertThat(fixture.log.lastIndex()).isEqualTo(3);
        assertThat(fixture.log.lastTerm()).isEqualTo(2);
    }

    /** The log is opened again while the process goes on, so nothing else voids the journal. */
    @Test
    void whatCouldNotBeReadAndWasCutDoesNotComeBack() throws IOException {
        fixture.hasPeers = true;
        fixture.config = LogConfig.DEFAULT;
        fixture.open();
        append(2, 1);
        fixture.disk.spoil(SegmentFiles.log(fixture.path(), 0), 0);
        append(1, 1);
        fixture.await(fixture.log.close());
        PartitionLog again = open(0, Losses.FETCHED);
        assertThat(again.lastIndex()).isZero();
        again.append(Batches.leaderChange(1, 2), 2, 0);
        again.append(Batches.records(Compression.NONE, 40_000, 1), 2, 0);
        fixture.tasks.runAll();
        losePower();
        assertThat(fixture.log.lastIndex()).isEqualTo(2);
        assertThat(fixture.log.lastTerm()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLogThatIsMadeAnewIsNotFilledFromItsPredecessors(boolean discarded) throws IOException {
        fixture.open();
        append(3, 1);
        fixture.await(discarded ? fixture.log.discard() : fixture.log.close());
        fixture.directory.logs().delete(LogFixture.ID);
        OpenResult anew =
                fixture.directory.logs().open(LogFixture.ID, new byte[] {42}, LogFixture.SMALL, 0, Losses.FETCHED);
        assertThat(anew).isInstanceOf(OpenResult.Opened.class);
        losePower();
        assertThat(fixture.log.lastIndex()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void appendsThatSwitchBetweenJournalAndSegmentSurviveACrashAtEveryWrite(boolean powerLost) throws IOException {
        int appends = 20;
        long reported = 0;
        for (int changes = 0; reported < appends; changes++) {
            LogFixture crashing = new LogFixture();
            crashing.rules = LogRules.SWITCHING;
            crashing.config = LogConfig.DEFAULT;
            crashing.redoBytes = 4096;
            crashing.open();
            crashing.tasks.runAll();
            failAfter(crashing, changes);
            for (int i = 0; i < appends && crashing.failure == null; i++) {
                crashing.log.append(Batches.records(Compression.NONE, 300, i), 1, 0);
                crashing.tasks.runAll();
            }
            reported = crashing.log.durableIndex();
            crashing.kill();
            crashing.disk.setFaults((operation, path) -> {});
            if (powerLost) {
                crashing.disk.powerLoss(changes % 2 == 0 ? Seeds.nothingKept() : Seeds.random(changes));
            }
            assertThat(crashing.open().lastIndex()).isBetween(reported, reported + 1);
            crashing.close();
        }
        Path segment = SegmentFiles.log(fixture.path(), 0);
        assertThat(synced).containsSequence(segment, segment).contains(RedoJournal.file(LogFixture.ROOT, 1));
    }

    /** Lets so many changes reach the disk, and notes the syncs among them. */
    private void failAfter(LogFixture crashing, int changes) {
        int[] left = {changes};
        synced.clear();
        crashing.disk.setFaults((operation, path) -> {
            if (operation.isChange() && left[0]-- <= 0) {
                crashing.disk.killProcess();
                throw new IOException("killed");
            } else if (operation == Operation.SYNC) {
                synced.add(path);
            }
        });
    }

    @Test
    void aLogThatIsReplacedDuringAStopIsNotFilledFromItsPredecessor() throws IOException {
        fixture.open();
        append(3, 1);
        fixture.directory.prepareToClose();
        fixture.await(fixture.log.close());
        fixture.directory.logs().setAside(LogFixture.ID, "replaced");
        fixture.directory.logs().open(LogFixture.ID, new byte[] {42}, LogFixture.SMALL, 0, Losses.FETCHED);
        losePower();
        assertThat(fixture.log.lastIndex()).isZero();
    }

    @Test
    void lapsFollowEachOtherWithoutLoss() throws IOException {
        fixture.config = LogConfig.DEFAULT;
        fixture.redoBytes = 8192;
        fixture.open();
        int appended = 0;
        // Four times round, and back to the start with the power gone at each point of it.
        for (int more = 0; more < 40; more++) {
            append(more, 1);
            appended += more;
            losePower();
            assertThat(fixture.log.lastIndex()).isEqualTo(appended);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void damageOfTheJournalMakesReplicasForgetfulIfThePowerWent(boolean powerLost) throws IOException {
        fixture.hasPeers = true;
        fixture.open();
        append(3, 1);
        fixture.kill();
        if (powerLost) {
            fixture.disk.powerLoss(new Random(1));
        }
        fixture.disk.flip(RedoJournal.file(LogFixture.ROOT, 0), 512 + 40, 1);
        fixture.open();
        assertThat(fixture.log.flags().isForgetful()).isEqualTo(powerLost);
        fixture.close();
    }

    /** Seven appends fill a lap; of the first lap the last frame, or everything, is gone. */
    @ParameterizedTest
    @ValueSource(ints = {7 * 512, 0})
    void whatIsLostFromTheEndOfTheLapBeforeMakesReplicasForgetful(int from) throws IOException {
        fixture.hasPeers = true;
        fixture.config = LogConfig.DEFAULT;
        fixture.redoBytes = 8192;
        fixture.open();
        append(9, 1);
        fixture.kill();
        fixture.disk.powerLoss(new Random(1));
        try (FileHandle journal = fixture.disk.open(RedoJournal.file(LogFixture.ROOT, 0), FileSystem.Access.WRITE)) {
            journal.truncate(from);
        }
        fixture.open();
        assertThat(fixture.log.flags().isForgetful()).isTrue();
        fixture.close();
    }

    private void openWithRequiredJournal() throws IOException {
        fixture.hasPeers = true;
        fixture.open();
        fixture.tasks.runAll();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void aJournalFileThatWasNeverUsedIsNoLoss(int appends) throws IOException {
        openWithRequiredJournal();
        append(appends, 1);
        losePower();
        assertThat(fixture.log.lastIndex()).isEqualTo(appends);
        assertThat(fixture.log.flags().isForgetful()).isFalse();
    }

    @Test
    void damageOfTheJournalLosesNothingThatAKilledProcessWrote() throws IOException {
        fixture.config = LogConfig.DEFAULT;
        fixture.open();
        append(1, 1);
        fixture.kill();
        fixture.disk.flip(RedoJournal.file(LogFixture.ROOT, 0), 512 + 40, 1);
        // As far as it comes before the power goes as well: to the journal, but not to the log.
        fixture.directory =
                LogDirectory.open(fixture.disk, LogFixture.ROOT, LogFixture.IDENTITY, fixture.tasks.background);
        fixture.log = null;
        fixture.directory.abandon();
        fixture.tasks.clear();
        fixture.disk.killProcess();
        fixture.disk.powerLoss(Seeds.nothingKept());
        fixture.open();
        assertThat(fixture.log.lastIndex()).isEqualTo(1);
    }

    /** By entries that are synced where they belong, and not in the journal. */
    private void replaceAllButTheFirst() {
        fixture.log.truncateFrom(2);
        fixture.log.append(Batches.leaderChange(1, 2), 2, 0);
        fixture.log.append(Batches.records(Compression.NONE, 40_000, 1), 2, 0);
        fixture.tasks.runAll();
    }

    /** Seven appends fill a lap. The start begins another in place of the second, and the first is still there. */
    @Test
    void whatIsCutAfterAStartDoesNotComeBackFromTheLapsBeforeIt() throws IOException {
        fixture.config = LogConfig.DEFAULT;
        fixture.redoBytes = 8192;
        fixture.open();
        append(8, 1);
        fixture.kill();
        fixture.open();
        replaceAllButTheFirst();
        losePower();
        assertThat(fixture.log.lastIndex()).isEqualTo(3);
        assertThat(fixture.log.lastTerm()).isEqualTo(2);
    }

    /** Seven appends fill a lap, so that what says that they were cut is in the same lap, or in the next. */
    @ParameterizedTest
    @ValueSource(ints = {3, 8})
    void whatWasCutDoesNotComeBackIfTheJournalIsDamagedWhereItSaysSo(int appends) throws IOException {
        fixture.config = LogConfig.DEFAULT;
        fixture.redoBytes = 8192;
        fixture.open();
        append(appends, 1);
        replaceAllButTheFirst();
        fixture.kill();
        int barrier = (1 + appends % 7) * 512;
        fixture.disk.flip(RedoJournal.file(LogFixture.ROOT, appends / 7), barrier + 40, 1);
        fixture.open();
        assertThat(fixture.log.lastIndex()).isEqualTo(3);
        assertThat(fixture.log.lastTerm()).isEqualTo(2);
        fixture.close();
    }

    @Test
    void whatWasCutDoesNotComeBackIfTheLapThatEndedWithSayingSoHasLostItsEnd() throws IOException {
        fixture.config = LogConfig.DEFAULT;
        fixture.redoBytes = 8192;
        fixture.open();
        append(6, 1);
        fixture.log.truncateFrom(2);
        fixture.log.append(Batches.leaderChange(1, 2), 2, 0);
        fixture.tasks.runAll();
        // With these the next lap begins.
        append(2, 2);
        fixture.log.append(Batches.records(Compression.NONE, 40_000, 1), 2, 0);
        fixture.tasks.runAll();
        fixture.kill();
        try (FileHandle journal = fixture.disk.open(RedoJournal.file(LogFixture.ROOT, 0), FileSystem.Access.WRITE)) {
            journal.truncate(7 * 512);
        }
        fixture.open();
        assertThat(fixture.log.lastIndex()).isEqualTo(5);
        assertThat(fixture.log.lastTerm()).isEqualTo(2);
        fixture.close();
    }

    @Test
    void aGapBeforeWhatTheJournalHoldsMakesTheReplicaForgetful() throws IOException {
        fixture.hasPeers = true;
        fixture.config = LogConfig.DEFAULT;
        fixture.open();
        fixture.log.append(Batches.records(Compression.NONE, 40_000, 1), 1, 0);
        fixture.tasks.runAll();
        append(1, 1);
        fixture.kill();
        fixture.disk.powerLoss(new Random(1));
        try (FileHandle segment = fixture.disk.open(SegmentFiles.log(fixture.path(), 0), FileSystem.Access.WRITE)) {
            segment.truncate(0);
        }
        fixture.open();
        assertThat(fixture.log.flags().isForgetful()).isTrue();
        fixture.close();
    }
}
