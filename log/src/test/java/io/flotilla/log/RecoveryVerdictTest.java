package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.dir.DirectoryLogs;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.meta.HardState;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.meta.PartitionMetadata;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.Losses;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.segment.Snapshots;
import io.flotilla.log.verdict.LossEvidence;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a start does about files that have changed since the stop: it cuts, waits for a repair, or gives up the replica's vote. */
class RecoveryVerdictTest extends RecoveryFixture {
    private static final byte[] CONFIGURATION = {42};

    /** Fills the segments 0, 5, 10 and 15, and stops cleanly. */
    private void fillAndClose() throws IOException {
        fixture.open();
        fixture.log.committed(append(18));
        fixture.close();
    }

    private void vote() {
        fixture.await(fixture.directory.journal().save(LogFixture.ID.group(), new HardState(1, 1), fixture.tasks.loop));
    }

    @ParameterizedTest
    @EnumSource(names = {"FETCHED", "DEFERRED"})
    void aMissingOldestSegmentIsNotGivenUpWhileAPeerMayHaveIt(Losses losses) throws IOException {
        fillAndClose();
        fixture.disk.delete(segment(0));
        fixture.losses = losses;

        assertDamaged(segment(0), "is missing");
    }

    @Test
    void anOldestSegmentThatReturnsAfterItWasGivenUpIsNotDeleted() throws IOException {
        fillAndClose();
        Path away = fixture.path().resolve("away");
        fixture.disk.rename(segment(0), away);
        assertThat(fixture.open().logStartOffset()).isEqualTo(5);
        fixture.log.committed(append(1));
        fixture.close();
        byte[] returned = SmallFiles.read(fixture.disk, away);
        fixture.disk.rename(away, segment(0));

        fixture.open();
        assertThat(contents().values()).contains(returned);
    }

    @Test
    void aDeferredLossWaitsForARepairOnlyIfIntactRecordsFollowIt() throws IOException {
        fixture.losses = Losses.DEFERRED;
        fixture.open();
        append(3);
        fixture.kill();
        long batch = size(segment(0)) / 3;
        fixture.disk.flip(segment(0), batch + 100, 1);
        assertDamaged(segment(0), "CRC mismatch");

        fixture.disk.flip(segment(0), 2 * batch + 100, 1);
        assertThat(fixture.open().lastIndex()).isEqualTo(1);
        assertThat(fixture.log.flags().isForgetful()).isTrue();
    }

    @Test
    void aFullCheckStillRequiresAllThatTheSnapshotCovers() throws IOException {
        fixture.open();
        fixture.log.committed(append(3));
        fixture.log.roll();
        fixture.log.committed(3);
        fixture.tasks.runAll();
        fixture.kill();
        fixture.disk.delete(segment(3));
        truncate(segment(0), size(segment(0)) / 3);
        fixture.checksInFull = true;

        assertDamaged(segment(0), "though index 3 was durable and committed");
    }

    @Test
    void aClosedSegmentThatHasGrownIsNotTakenForACompactedOne() throws IOException {
        fillAndClose();
        write(segment(5), size(segment(5)), ByteBuffer.allocate(100));

        assertDamaged(segment(5), "were made durable");
    }

    @Test
    void aClosedSegmentOfAnotherTermIsNotTakenForACompactedOne() throws IOException {
        fillAndClose();
        ByteBuf other = Batches.records(Compression.NONE, 10, 1, 2, 3, 4, 5);
        new RecordBatch().wrap(other, 0).setPartitionLeaderEpoch(2);
        SmallFiles.replace(fixture.disk, segment(0), other.nioBuffer());
        other.release();

        assertDamaged(segment(0), "were made durable");
    }

    /** The bytes that were cut must not return behind entries that are appended later. */
    @Test
    void aCutAfterACleanStopIsDurable() throws IOException {
        fixture.hasPeers = true;
        fixture.open();
        append(3);
        fixture.close();
        long batch = size(segment(0)) / 3;
        fixture.disk.flip(segment(0), batch + 100, 1);
        assertThat(fixture.open().lastIndex()).isEqualTo(1);

        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());
        assertThat(size(segment(0))).isEqualTo(batch);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void uncommittedBatchesThatVanishAfterACleanStopAreMissed(int left) throws IOException {
        fixture.open();
        append(3);
        fixture.close();
        truncate(segment(0), size(segment(0)) / 3 * left);

        assertThat(fixture.open().flags().isIncomplete()).isEqualTo(left < 3);
    }

    @Test
    void aDirectoryThatClosesBeforeItsLogHasNotStoppedCleanly() throws IOException {
        fixture.open();
        append(3);
        fixture.await(fixture.directory.close());
        fixture.kill();
        truncate(segment(0), size(segment(0)) - 10);

        assertThat(fixture.open().lastIndex()).as("a torn write explains it").isEqualTo(2);
    }

    @Test
    void aReplicaThatHasVotedAndLostItsLogAbstains() throws IOException {
        fixture.hasPeers = true;
        fixture.open();
        vote();
        append(3);
        fixture.kill();
        SmallFiles.deleteDirectory(fixture.disk, fixture.path());

        assertThat(fixture.open().flags().isForgetful()).isTrue();
    }

    /** It might have held a replica that voted, and of which no file is left. */
    @Test
    void aDirectoryThatHasLostItsVotesGetsAnotherId() throws IOException {
        fillAndClose();
        fixture.disk.delete(LogFixture.ROOT.resolve(HardStateJournal.FILE));
        MetaProperties ifNew = new MetaProperties("cluster", 1, new UUID(3, 4));

        LogDirectory directory = LogDirectory.open(fixture.disk, LogFixture.ROOT, ifNew, fixture.tasks.background);
        assertThat(directory.identity().directoryId()).isEqualTo(ifNew.directoryId());
        directory.abandon();

        fixture.disk.powerLoss(Seeds.nothingKept());
        LogDirectory again =
                LogDirectory.open(fixture.disk, LogFixture.ROOT, LogFixture.IDENTITY, fixture.tasks.background);
        assertThat(again.identity().directoryId()).as("after a power loss").isEqualTo(ifNew.directoryId());
        again.abandon();
    }

    @Test
    void aKnownReplicaDoesNotAdoptTheLogOfAnotherTopicOfItsName() throws IOException {
        fillAndClose();
        fixture.open();
        fixture.await(fixture.log.close());
        LogId other = new LogId(LogFixture.ID.topic(), new UUID(5, 5), 0);
        fixture.await(fixture.directory.journal().save(other.group(), new HardState(1, 1), fixture.tasks.loop));

        assertThat(fixture.directory.logs().open(other, CONFIGURATION, fixture.config, 0, Losses.FETCHED))
                .isInstanceOf(OpenResult.Damaged.class);
    }

    @Test
    void aNewReplicaDoesNotAdoptALogThatOnlyItsNameIdentifies() throws IOException {
        fillAndClose();
        Path metadata = fixture.path().resolve(PartitionMetadata.FILE);
        fixture.disk.delete(metadata);

        assertDamaged(metadata, "only the directory's name identifies this log");
    }

    @Test
    void aRestoreReplacesNeitherALogThatIsHereNorOneThatWasLost() throws IOException {
        fillAndClose();
        fixture.open();
        vote();
        fixture.await(fixture.log.close());
        Map<String, byte[]> before = contents();
        DirectoryLogs logs = fixture.directory.logs();

        logs.create(LogFixture.ID, Snapshots.empty(CONFIGURATION));
        assertThat(contents().keySet()).isEqualTo(before.keySet());

        logs.setAside(LogFixture.ID, "corrupt");
        logs.create(LogFixture.ID, Snapshots.empty(CONFIGURATION));
        assertThat(logs.hasLost(LogFixture.ID)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aRestoredLogSurvivesAPowerLoss(long seed) throws IOException {
        fixture.open();
        fixture.await(fixture.log.close());
        fixture.directory.logs().delete(LogFixture.ID);
        fixture.directory.logs().create(LogFixture.ID, Snapshots.startingAt(CONFIGURATION, 7, 7, 7, 1, Manifest.EMPTY));
        fixture.kill();
        fixture.disk.powerLoss(Seeds.random(seed));

        assertThat(fixture.open().logEndOffset()).isEqualTo(7);
    }

    @Test
    void aKnownLogWithoutItsMetadataStillCountsAsPresent() throws IOException {
        fixture.open();
        vote();
        fixture.close();
        fixture.disk.delete(fixture.path().resolve(PartitionMetadata.FILE));

        LogDirectory directory =
                LogDirectory.open(fixture.disk, LogFixture.ROOT, LogFixture.IDENTITY, fixture.tasks.background);
        assertThat(directory.logs().contains(LogFixture.ID)).isTrue();
        directory.abandon();
    }

    @Test
    void aPowerLossCountsUntilTheLastLogOfTheDirectoryHasRecovered() throws IOException {
        LogId other = new LogId("other", new UUID(5, 5), 0);
        LogConfig cached = fixture.config.toBuilder().writeCaching(true).build();
        fixture.open();
        fixture.directory.logs().open(other, CONFIGURATION, cached, 0, Losses.FETCHED);
        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());
        fixture.open();
        fixture.kill();

        fixture.open();
        OpenResult result = fixture.directory.logs().open(other, CONFIGURATION, cached, 0, Losses.FETCHED);
        assertThat(((OpenResult.Opened) result).log().flags().isIncomplete()).isTrue();
    }

    /** Nobody else has these records. */
    @Test
    void whatAnOperatorGaveUpStaysInQuarantineAfterAPowerLoss() throws IOException {
        fixture.open();
        append(3);
        fixture.kill();
        fixture.disk.flip(segment(0), 100, 1);
        byte[] givenUp = SmallFiles.read(fixture.disk, segment(0));
        fixture.acceptsLosses = true;
        assertThat(fixture.open().lastIndex()).isZero();

        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());
        assertThat(contents().values()).contains(givenUp);
    }

    @Test
    void anOperatorsCopyOfASegmentIsNoPartOfTheLog() throws IOException {
        fillAndClose();
        SmallFiles.replace(fixture.disk, fixture.path().resolve("00000000000000000099.bak"), "copy");

        assertThat(fixture.open().lastIndex()).isEqualTo(18);
    }

    @Test
    void aLogThatGoesOnAfterARaftEntryWithoutItsNextSegmentKeepsItsOffsets() throws IOException {
        fixture.open();
        append(5);
        fixture.log.append(Batches.logStart(0), 1, 0);
        fixture.log.committed(append(8));
        fixture.close();
        fixture.disk.delete(segment(5));
        fixture.acceptsLosses = true;

        assertThat(fixture.open().logEndOffset()).isEqualTo(5);
        assertThat(fixture.log.lastIndex()).isEqualTo(6);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSoleReplicaMissesALogThatClosedRightAfterItsCommit(boolean reopens) throws IOException {
        fixture.open();
        fixture.log.committed(append(3));
        fixture.close();
        if (reopens) {
            fixture.open();
            fixture.kill();
        }
        SmallFiles.deleteDirectory(fixture.disk, fixture.path());

        assertThat(fixture.tryOpen()).isInstanceOf(OpenResult.Damaged.class);
    }

    @Test
    void aReplicaOfAnOutdatedDirectoryStillAbstainsAfterAPowerLoss() throws IOException {
        fixture.hasPeers = true;
        fixture.await(fixture.open().close());
        fixture.directory.logs().report(LogFixture.ID, LossEvidence.OUTDATED_DIRECTORY);
        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());

        assertThat(fixture.open().flags().isForgetful()).isTrue();
    }

    /** A replica that took itself for the only voter would elect itself. */
    @Test
    void aLogStillKnowsOfOtherVotersAfterAPowerLoss() throws IOException {
        fixture.open();
        fixture.directory.logs().setShared(LogFixture.ID);
        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());

        assertThat(fixture.open().flags().isShared()).isTrue();
    }

    /** A replay of the redo journal skips a log without it. */
    @Test
    void aLogThatOnceLostItsMetadataKeepsItsJournaledRecordsInALaterPowerLoss() throws IOException {
        fixture.redoBytes = 8 << 20;
        fixture.open();
        vote();
        fixture.close();
        fixture.disk.delete(fixture.path().resolve(PartitionMetadata.FILE));
        fixture.open();
        append(1);
        long last = append(1);
        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());

        assertThat(fixture.open().lastIndex()).isEqualTo(last);
    }

    @Test
    void aPowerLossStillCountsForALogThatCouldNotOpen() throws IOException {
        fixture.open();
        fixture.log.committed(append(12));
        fixture.close();
        fixture.open();
        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());
        fixture.disk.delete(segment(5));
        assertThat(fixture.tryOpen()).isInstanceOf(OpenResult.Damaged.class);
        fixture.kill();

        assertThat(LastStop.read(fixture.disk, LogFixture.ROOT)).isEqualTo(LastStop.POWER_LOST);
    }
}
