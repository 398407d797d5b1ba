package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.WrappedFileHandle;
import io.flotilla.log.fs.WrappedFileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.Losses;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.Compression;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Snapshots of running logs bound what a start after a crash reads, and lose nothing. */
@Tag("ci")
class ReplayBoundTest {
    /** The disk in memory counts as the fastest, which these rules scale to 125 KB a second. */
    static final LogRules SCALED = new LogRules() {
        @Override
        public long replayScale() {
            return 4000;
        }
    };

    private static final int DISK_BYTES_PER_SECOND = 125_000;
    private static final int VALUE_BYTES = 1000;
    private static final Path SEGMENT = SegmentFiles.log(LogFixture.ROOT.resolve(LogFixture.ID.directoryName()), 0);

    private LogFixture fixture = newFixture();
    private final List<PartitionLog> logs = new ArrayList<>();
    private long readBytes;

    @ParameterizedTest
    @CsvSource({"4, 4096, 100000", "120, 256, 600000"})
    void aCrashRereadsLittleAndASecondOneLess(int count, int indexInterval, long secondBytes) throws IOException {
        fixture.config = LogFixture.SMALL.toBuilder()
                .segmentBytes(1 << 30)
                .segmentMs(Long.MAX_VALUE)
                .indexIntervalBytes(indexInterval)
                .cacheBytes(0)
                .build();
        fixture.redoBytes = 0;
        open(count);
        for (int second = 0; second < 85; second++) {
            for (int batch = 0; batch < 120; batch++) {
                append(logs.get(batch % count), second * 1000L + batch);
            }
            logs.forEach(log -> log.committed(log.lastIndex()));
            passSecond();
        }
        long end = fixture.log.lastIndex();
        fixture.kill();
        open(count);
        assertThat(readBytes).isBetween(1L, 30L * DISK_BYTES_PER_SECOND);
        fixture.kill();
        open(count);
        assertThat(readBytes).isLessThan(secondBytes);
        assertThat(logs).allMatch(log -> log.lastIndex() == end);
        fixture.kill();
    }

    /** Timestamps rise, stay the same or fall. A clean stop has sealed the index files for a shorter segment. */
    @ParameterizedTest
    @ValueSource(ints = {1, 0, -1})
    void recoveryDoesNotWalkTheHeadersBelowTheSnapshot(int step) throws IOException {
        open(1);
        for (int batch = 0; batch < 150; batch++) {
            append(fixture.log, 1000 + (long) step * batch);
            fixture.log.committed(fixture.log.lastIndex());
            if (batch == 10) {
                fixture.closeAndReopen();
            }
        }
        fixture.snapshot();
        for (int crash = 0; crash < 3; crash++) {
            fixture.kill();
            open(1);
            assertThat(readBytes).isLessThan(5 * VALUE_BYTES);
            assertThat(fixture.await(fixture.log.findMaxTimestamp(150)).offset())
                    .isEqualTo(step > 0 ? 149 : 0);
            assertThat(fixture.await(fixture.log.findByTimestamp(1000 + step * 70L, 150))
                            .offset())
                    .isEqualTo(step > 0 ? 70 : 0);
        }
        fixture.kill();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void aCrashAtEveryStepOfASnapshotLosesNothing(boolean losesPower, boolean caches) throws IOException {
        boolean isInterrupted = true;
        for (int steps = 0; isInterrupted; steps++) {
            fixture = newFixture();
            fixture.config = config(caches);
            open(1);
            produce(0, 10);
            fixture.snapshot();
            produce(10, 20);
            isInterrupted = snapshotAndCrashAfter(steps);
            assertThat(isInterrupted || steps > 5).isTrue();
            if (losesPower) {
                fixture.disk.powerLoss(Seeds.random(steps));
            }
            fixture.hasPeers = true;
            open(1);
            int end = (int) fixture.log.logEndOffset();
            assertThat(end).isBetween(caches && isInterrupted ? 10 : 20, 20);
            assertThat(fixture.log.flags().isForgetful()).isFalse();
            assertThat(fixture.log.flags().isIncomplete()).isEqualTo(caches);
            assertThat(fixture.log.state().producers().check(7, (short) 0, end - 1, end - 1))
                    .isInstanceOf(ProducerState.Check.Duplicate.class);
            for (int offset = 0; offset < end; offset++) {
                ByteBuf batch = fixture.fetch(offset, end, 1).bytes();
                assertThat(batch.getLong(batch.readerIndex())).isEqualTo(offset);
                batch.release();
            }
            fixture.kill();
        }
    }

    @Test
    void aSnapshotOfEntriesThatAreTruncatedIsNeverWritten() throws IOException {
        open(1);
        produce(0, 5);
        append(fixture.log, 1);
        fixture.log.backlog().requestSnapshot(() -> {});
        fixture.tasks.runAll();
        fixture.log.truncateFrom(fixture.log.lastIndex());
        fixture.log.append(Batches.leaderChange(2, 2), 2, 0);
        fixture.log.committed(fixture.log.lastIndex());
        fixture.tasks.runAll();
        assertThat(snapshots()).noneMatch(index -> index > 0);

        fixture.snapshot();
        fixture.kill();
        open(1);
        assertThat(fixture.log.lastTerm()).isEqualTo(2);
        assertThat(fixture.log.logEndOffset()).isEqualTo(5);
        fixture.kill();
    }

    @Test
    void aDiskThatIsShortOfSpacePostponesSnapshots() throws IOException {
        open(1);
        produce(0, 50);
        fixture.directory.upkeep(Long.MAX_VALUE);
        passSeconds(30);
        assertThat(snapshots()).noneMatch(index -> index > 0);
        fixture.directory.upkeep(0);
        passSeconds(30);
        assertThat(snapshots()).contains(fixture.log.lastIndex());
        fixture.kill();
    }

    @Test
    void corruptionBelowTheSnapshotIsReportedAndNeitherServedNorTruncated() throws IOException {
        fixture.redoBytes = 0;
        open(1);
        produce(0, 20);
        fixture.snapshot();
        fixture.kill();
        fixture.disk.flip(SEGMENT, 500, 1);
        open(1);
        assertThat(fixture.log.logEndOffset()).isEqualTo(20);
        assertThat(fixture.await(fixture.log.fetch(0, 20, 1, true))).isInstanceOf(ReadResult.Damaged.class);
        fixture.kill();
    }

    @Test
    void anUnwrittenBatchRightAfterASnapshotCostsNoVote() throws IOException {
        fixture.hasPeers = true;
        open(1);
        produce(0, 5);
        fixture.snapshot();
        long end = fixture.log.sizeInBytes();
        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());
        zero(end, end + VALUE_BYTES);
        open(1);
        assertThat(fixture.log.logEndOffset()).isEqualTo(5);
        assertThat(fixture.log.flags().isIncomplete()).isFalse();
        fixture.kill();
    }

    /** The intact batch between the zeros stands for one that the redo journal has restored. */
    @Test
    void aRepairUpToTheSnapshotDoesNotHideThatZerosContinueBeyondIt() throws IOException {
        fixture.hasPeers = true;
        fixture.redoBytes = 0;
        open(1);
        produce(0, 4);
        long lastCovered = fixture.log.sizeInBytes();
        produce(4, 5);
        fixture.snapshot();
        long covered = fixture.log.sizeInBytes();
        ByteBuf copy = fixture.entries(6, 6, 1).bytes();
        append(fixture.log, 1);
        long restored = fixture.log.sizeInBytes();
        append(fixture.log, 1);
        fixture.tasks.runAll();
        long end = fixture.log.sizeInBytes();
        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());
        zero(lastCovered, covered);
        zero(restored, end);

        OpenResult.Damaged damaged = (OpenResult.Damaged) fixture.tryOpen();
        fixture.directory.logs().repair(LogFixture.ID, damaged.spot(), copy, true);
        copy.release();
        fixture.start(fixture.directory.logs().open(LogFixture.ID, new byte[] {42}, fixture.config, 0, Losses.FETCHED));
        assertThat(fixture.log.flags().isForgetful()).isTrue();
        fixture.kill();
    }

    private LogFixture newFixture() {
        LogFixture created = new LogFixture();
        created.rules = SCALED;
        created.config = config(false);
        created.redoBytes = 64 << 10;
        created.files = new WrappedFileSystem(created.disk) {
            @Override
            public FileHandle open(Path file, Access access) throws IOException {
                return new WrappedFileHandle(files.open(file, access)) {
                    @Override
                    public int read(ByteBuffer target, long position) throws IOException {
                        int bytes = super.read(target, position);
                        readBytes += file.toString().endsWith(SegmentFiles.LOG) ? bytes : 0;
                        return bytes;
                    }
                };
            }
        };
        return created;
    }

    private static LogConfig config(boolean caches) {
        return LogFixture.SMALL.toBuilder()
                .segmentBytes(1 << 30)
                .segmentMs(Long.MAX_VALUE)
                .indexIntervalBytes(256)
                .writeCaching(caches)
                .cacheBytes(0)
                .build();
    }

    /** Opens the directory with this many logs, and counts the bytes that it reads of their segments. */
    private void open(int count) throws IOException {
        readBytes = 0;
        logs.clear();
        logs.add(fixture.open());
        for (int partition = 1; partition < count; partition++) {
            LogId id = new LogId(LogFixture.ID.topic(), LogFixture.ID.topicId(), partition);
            logs.add(fixture.start(
                    fixture.directory.logs().open(id, new byte[] {42}, fixture.config, 0, Losses.REFUSED)));
        }
        for (PartitionLog log : logs) {
            if (log.lastIndex() == 0) {
                log.append(Batches.leaderChange(1, 1), 1, 0);
            }
            log.committed(log.lastIndex());
        }
        fixture.tasks.runAll();
    }

    private static void append(PartitionLog log, long timestamp) {
        log.append(Batches.records(Compression.NONE, VALUE_BYTES, timestamp), 1, 0);
    }

    private void produce(int fromSequence, int toSequence) {
        for (int sequence = fromSequence; sequence < toSequence; sequence++) {
            fixture.log.append(Batches.produced(7, 0, sequence, 1, VALUE_BYTES), 1, fixture.now);
            fixture.log.committed(fixture.log.lastIndex());
            fixture.tasks.runAll();
        }
    }

    private void passSecond() {
        fixture.tasks.runAll();
        fixture.directory.markCommitted();
        fixture.tasks.runAll();
    }

    private void passSeconds(int seconds) {
        for (int second = 0; second < seconds; second++) {
            passSecond();
        }
    }

    /** Kills the process after this many file operations, and returns whether more were due. */
    private boolean snapshotAndCrashAfter(int steps) {
        AtomicInteger left = new AtomicInteger(steps);
        fixture.disk.setFaults((operation, path) -> {
            if (left.getAndDecrement() <= 0) {
                throw new IOException("killed");
            }
        });
        fixture.log.backlog().requestSnapshot(() -> {});
        fixture.tasks.runAll();
        boolean isInterrupted = left.get() < 0;
        fixture.kill();
        fixture.disk.setFaults(Faults.none());
        return isInterrupted;
    }

    private List<Long> snapshots() throws IOException {
        return SegmentFiles.numbers(fixture.disk, fixture.path(), SegmentFiles.SNAPSHOT);
    }

    private void zero(long from, long to) throws IOException {
        try (FileHandle file = fixture.disk.open(SEGMENT, FileSystem.Access.WRITE)) {
            file.write(new ByteBuffer[] {ByteBuffer.allocate((int) (to - from))}, 1, from);
        }
    }
}
