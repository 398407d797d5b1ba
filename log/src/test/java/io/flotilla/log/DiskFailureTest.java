package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.NoSpaceException;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.fs.TooManyOpenFilesException;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogFailedException;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.LogListener;
import io.flotilla.log.model.Losses;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A disk that fails is trusted no more: nothing is tried again, and nothing is forgotten of it. */
class DiskFailureTest {
    private final LogFixture fixture = new LogFixture();

    private void append() {
        fixture.log.append(Batches.records(Compression.NONE, 100, 1), 1, 0);
    }

    private void fail(Operation failing) {
        fixture.disk.setFaults((operation, path) -> {
            if (operation == failing) {
                throw new IOException("broken " + failing);
            }
        });
    }

    @ParameterizedTest
    @EnumSource(
            value = Operation.class,
            names = {"WRITE", "SYNC"})
    void aFailedWriteOrSyncIsNeverRetriedAndNeverReportedDurable(Operation failing) throws IOException {
        fixture.open();
        append();
        fail(failing);
        fixture.tasks.runAll();
        fixture.disk.setFaults((operation, path) -> {});
        assertThat(fixture.durable).isEmpty();
        assertThat(fixture.failure.kind()).isEqualTo(LogFailure.Kind.IO);
        assertThat(fixture.failure.message()).contains("broken");
        assertThat(fixture.directory.failure()).isEqualTo(fixture.failure);
        assertThatThrownBy(this::append).isInstanceOf(LogFailedException.class);
        assertThatThrownBy(() -> fixture.log.truncateFrom(1)).isInstanceOf(LogFailedException.class);
        fixture.tasks.runAll();
        assertThat(fixture.durable).isEmpty();
        fixture.close();
    }

    /** What waits for its turn when the disk fails under another log is dropped, while this log is being written. */
    @Test
    void nothingIsWrittenAfterSomethingThatWasDropped() throws IOException {
        fixture.config = LogFixture.SMALL.toBuilder().segmentBytes(100_000).build();
        fixture.open();
        fixture.log.append(Batches.records(Compression.NONE, 95_000, 1), 1, 0);
        // In a segment of its own.
        fixture.log.append(Batches.records(Compression.NONE, 10_000, 1), 1, 0);
        ByteBuf later = Batches.records(Compression.NONE, 40_000, 1);
        RecordBatch view = new RecordBatch().wrap(later, 0);
        view.setBaseOffset(2);
        view.setPartitionLeaderEpoch(1);
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.WRITE) {
                fixture.disk.setFaults(Faults.none());
                fixture.directory.fail("another log", new IOException("broken"));
                // Its loop has not heard of it yet.
                fixture.log.appendReplicated(later, 0, false);
            }
        });
        fixture.tasks.runAll();
        assertThat(fixture.durable).isEmpty();
        fixture.close();
        fixture.open();
        assertThat(fixture.log.lastIndex()).isEqualTo(1);
        assertThat(fixture.log.flags().isForgetful()).isFalse();
        fixture.close();
    }

    @Test
    void whatAFailedSyncHasNotCutIsCutAgain() throws IOException {
        fixture.redoBytes = 0;
        fixture.open();
        append();
        append();
        append();
        fixture.tasks.runAll();
        fail(Operation.SYNC);
        fixture.log.truncateFrom(2);
        fixture.tasks.runAll();
        fixture.disk.setFaults(Faults.none());
        fixture.kill();
        fixture.open();
        assertThat(fixture.log.lastIndex()).isEqualTo(1);
        fixture.log.append(Batches.records(Compression.NONE, 50, 1), 1, 0);
        fixture.tasks.runAll();
        fixture.kill();
        fixture.disk.powerLoss(Seeds.random(1));
        fixture.open();
        assertThat(fixture.log.lastIndex()).isEqualTo(2);
        fixture.close();
    }

    @Test
    void aDiskThatFailsForEverythingWhileALogIsOpenedTakesTheDirectory() throws IOException {
        LogId otherId = new LogId("other", LogFixture.ID.topicId(), 1);
        fixture.open();
        fixture.directory.logs().open(otherId, new byte[0], LogFixture.SMALL, 0, Losses.FETCHED);
        fixture.kill();
        fixture.open();
        fixture.disk.setFaults((operation, path) -> {
            throw new IOException("broken");
        });
        assertThatThrownBy(
                        () -> fixture.directory.logs().open(otherId, new byte[0], LogFixture.SMALL, 0, Losses.FETCHED))
                .hasMessage("broken");
        assertThat(fixture.directory.failure()).isNotNull();
        fixture.kill();
    }

    @Test
    void aLogThatCannotBeReadConcernsNoOther() throws IOException {
        fixture.hasPeers = true;
        fixture.open();
        append();
        fixture.tasks.runAll();
        fixture.log.committed(1);
        fixture.close();
        fixture.disk.spoil(SegmentFiles.log(fixture.path(), 0), 0);
        OpenResult.Damaged damaged = (OpenResult.Damaged) fixture.tryOpen();
        assertThat(damaged.spot().index()).isEqualTo(1);
        LogId otherId = new LogId("other", LogFixture.ID.topicId(), 1);
        assertThat(fixture.directory.logs().open(otherId, new byte[0], LogFixture.SMALL, 0, Losses.FETCHED))
                .isInstanceOf(OpenResult.Opened.class);
        assertThat(fixture.directory.failure()).isNull();
        fixture.kill();
    }

    /** The system reads what is there of a sector before it writes a part of it. */
    @ParameterizedTest
    @ValueSource(longs = {0, 8 << 20})
    void aLogWhoseEndCannotBeReadFailsAlone(long redoBytes) throws IOException {
        fixture.hasPeers = true;
        fixture.redoBytes = redoBytes;
        fixture.open();
        append();
        append();
        fixture.tasks.runAll();
        fixture.log.committed(2);
        fixture.directory.markCommitted();
        fixture.tasks.runAll();
        fixture.disk.spoil(SegmentFiles.log(fixture.path(), 0), 0);
        append();
        fixture.tasks.runAll();
        assertThat(fixture.durable).last().isEqualTo(2L);
        assertThat(fixture.failure.kind()).isEqualTo(LogFailure.Kind.UNREADABLE);
        assertThat(fixture.directory.failure()).isNull();
        fixture.await(fixture.log.close());
        OpenResult again = fixture.directory.logs().open(LogFixture.ID, new byte[0], fixture.config, 0, Losses.FETCHED);
        assertThat(((OpenResult.Damaged) again).spot().index()).isEqualTo(1);
        assertThat(fixture.directory.failure()).isNull();

        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());
        fixture.open();
        assertThat(fixture.log.flags().isForgetful())
                .as("what was acknowledged is still missed")
                .isTrue();
        fixture.kill();
    }

    @Test
    void aTruncationIntoAnUnreadableSectorFailsThatLogAlone() throws IOException {
        fixture.open();
        append();
        append();
        fixture.tasks.runAll();
        fixture.disk.spoil(SegmentFiles.log(fixture.path(), 0), 0);
        fixture.log.truncateFrom(2);
        fixture.tasks.runAll();
        assertThat(fixture.failure.kind()).isEqualTo(LogFailure.Kind.UNREADABLE);
        assertThat(fixture.directory.failure()).isNull();
        fixture.kill();
    }

    @Test
    void aFencedLogCanStillBeRead() throws IOException {
        fixture.open();
        append();
        fixture.tasks.runAll();
        append();
        fail(Operation.SYNC);
        fixture.tasks.runAll();
        ReadResult.Batches batches = fixture.entries(1, 1, 1000);
        assertThat(batches.bytes().isReadable()).isTrue();
        batches.bytes().release();
        fixture.close();
    }

    /** Opens another log of the directory, which tells this list what fails. */
    private PartitionLog openOther(List<LogFailure> heard) throws IOException {
        LogId id = new LogId("other", LogFixture.ID.topicId(), 1);
        OpenResult result = fixture.directory.logs().open(id, new byte[0], LogFixture.SMALL, 0, Losses.FETCHED);
        PartitionLog other = ((OpenResult.Opened) result).log();
        other.start(fixture.tasks.loop, new LogListener() {
            @Override
            public void durable(long lastIndex) {}

            @Override
            public void failed(LogFailure failure) {
                heard.add(failure);
            }
        });
        return other;
    }

    @Test
    void oneFailureReachesAllLogsOfTheDirectory() throws IOException {
        fixture.open();
        List<LogFailure> heard = new ArrayList<>();
        PartitionLog other = openOther(heard);
        append();
        fail(Operation.SYNC);
        fixture.tasks.runAll();
        assertThat(heard).containsExactly(fixture.failure).doesNotContainNull();
        CompletableFuture<Void> closed = other.close();
        fixture.tasks.runAll();
        assertThat(closed).isCompleted();
        fixture.close();
    }

    @Test
    void aLogOpenedOnAFencedDirectoryHearsOfIt() throws IOException {
        fixture.open();
        append();
        fail(Operation.SYNC);
        fixture.tasks.runAll();
        fixture.disk.setFaults(Faults.none());
        List<LogFailure> heard = new ArrayList<>();
        PartitionLog other = openOther(heard);
        fixture.tasks.runAll();
        assertThat(heard).isNotEmpty();
        other.close();
        fixture.close();
    }

    /**
     * Rebello et al., ATC 2020: afterwards the bytes can be read, count as written, and are not on disk. With the redo journal the
     * sync that fails is one of its replay, else one of the log's recovery.
     */
    @ParameterizedTest
    @ValueSource(longs = {0, 8 << 20})
    void aSyncThatFailsDuringAStartIsRememberedByTheNext(long redoBytes) throws IOException {
        fixture.redoBytes = redoBytes;
        fixture.config = LogConfig.DEFAULT;
        fixture.open();
        append();
        fixture.tasks.runAll();
        // Too large for the redo journal.
        fixture.log.append(Batches.records(Compression.NONE, 40_000, 1), 1, 0);
        fixture.killBeforeTheSync();

        Path segment = SegmentFiles.log(fixture.path(), 0);
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.SYNC && path.equals(segment)) {
                throw new IOException("broken SYNC");
            }
        });
        assertThatThrownBy(fixture::open).hasMessage("broken SYNC");
        assertThat(LastStop.read(fixture.disk, LogFixture.ROOT)).isEqualTo(LastStop.DISK_FAILED);
        fixture.disk.setFaults(Faults.none());
        fixture.kill();

        fixture.open();
        assertThat(fixture.log.durableIndex()).isEqualTo(2);
        fixture.kill();
        fixture.disk.powerLoss(Seeds.random(1));
        fixture.open();
        assertThat(fixture.log.lastIndex()).isEqualTo(2);
        fixture.close();
    }

    @Test
    void aFailureIsNotedOnceTheNoteCanBeOpened() throws IOException {
        fixture.open();
        append();
        fixture.tasks.runAll();
        append();
        Faults noFiles = Faults.openingAtMost(0);
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.SYNC) {
                throw new IOException("broken SYNC");
            }
            noFiles.before(operation, path);
        });
        fixture.tasks.runAll();
        assertThat(fixture.directory.failure()).isNotNull();
        fixture.disk.setFaults(Faults.none());
        assertThat(LastStop.read(fixture.disk, LogFixture.ROOT)).isEqualTo(LastStop.KILLED);
        fixture.directory.upkeep(0);
        assertThat(LastStop.read(fixture.disk, LogFixture.ROOT)).isEqualTo(LastStop.DISK_FAILED);
        fixture.close();
    }

    @Test
    void aFailureIsRememberedThoughOtherLogsAreOpenedAfterIt() throws IOException {
        LogId otherId = new LogId("other", LogFixture.ID.topicId(), 1);
        fixture.open();
        fixture.directory.logs().open(otherId, new byte[0], LogFixture.SMALL, 0, Losses.FETCHED);
        fixture.kill();
        fixture.disk.powerLoss(Seeds.random(1));
        fixture.open();
        append();
        fail(Operation.SYNC);
        fixture.tasks.runAll();
        fixture.disk.setFaults(Faults.none());
        fixture.directory.logs().open(otherId, new byte[0], LogFixture.SMALL, 0, Losses.FETCHED);
        fixture.kill();
        assertThat(LastStop.read(fixture.disk, LogFixture.ROOT)).isEqualTo(LastStop.DISK_FAILED);
    }

    @Test
    void aNameThatIsNotDurableAndCannotBeTakenBackIsAFailure() throws IOException {
        LogId otherId = new LogId("other", LogFixture.ID.topicId(), 1);
        fixture.open();
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.SYNC_DIRECTORY && path.equals(LogFixture.ROOT)) {
                throw new TooManyOpenFilesException(path, null);
            } else if (operation == Operation.RENAME && path.endsWith(otherId.directoryName())) {
                throw new NoSpaceException("full", null);
            }
        });
        assertThatThrownBy(
                        () -> fixture.directory.logs().open(otherId, new byte[0], LogFixture.SMALL, 0, Losses.FETCHED))
                .isNotInstanceOf(ShortageException.class);
        assertThat(fixture.directory.failure()).isNotNull();
        fixture.kill();
    }

    @Test
    void aLogOnAFailedDirectoryCanBeDiscarded() throws IOException {
        LogFixture failed = new LogFixture();
        failed.open();
        failed.directory.fail("the disk is gone", new IOException("broken"));
        failed.tasks.runAll();
        assertThat(failed.failure).isNotNull();

        assertThat(failed.log.discard()).isCompleted();
    }
}
