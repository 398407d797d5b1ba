package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.NoSpaceException;
import io.flotilla.log.fs.WrappedFileHandle;
import io.flotilla.log.fs.WrappedFileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.fs.memory.MemoryHandle;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.write.LogWriter;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A flush round writes more to one segment than may be unsynced, so it syncs in between. */
class LargeRoundTest {
    private static final int BATCH_BYTES = 1_000_000;
    private static final int BATCHES = 8;
    private static final int BATCHES_PER_SYNC = LogWriter.MOST_UNSYNCED_BYTES / BATCH_BYTES;
    private static final long SYNC_NANOS = 100_000;
    private static final long NANOS_PER_BYTE = 1;

    private final LogFixture fixture = new LogFixture();
    private Runnable beforeSyncReturns = () -> {};

    private int syncs;
    private long maxUnsyncedBytes;

    /** The first appends are small, to show the latency of a sync. Then the rounds grow until one holds a whole test. */
    private void open() throws IOException {
        fixture.config = LogFixture.SMALL.toBuilder()
                .segmentBytes(64 << 20)
                .indexIntervalBytes(4096)
                .build();
        fixture.redoBytes = 0;
        fixture.files = new WrappedFileSystem(fixture.disk) {
            @Override
            public FileHandle open(Path file, Access access) throws IOException {
                MemoryHandle handle = fixture.disk.open(file, access);
                return file.toString().endsWith(SegmentFiles.LOG) ? new SegmentHandle(handle) : handle;
            }
        };
        fixture.open();
        for (int bytes : new int[] {100, 100, 100, 500_000, 2_000_000}) {
            write(bytes);
        }
        syncs = 0;
    }

    private void write(int... batchBytes) {
        for (int bytes : batchBytes) {
            fixture.log.append(Batches.records(Compression.NONE, bytes, 0), 1, 0);
        }
        fixture.tasks.runAll();
    }

    private void writeBurst() {
        int[] sizes = new int[BATCHES];
        Arrays.fill(sizes, BATCH_BYTES);
        write(sizes);
    }

    @ParameterizedTest
    @MethodSource("io.flotilla.log.Seeds#one")
    void aPowerLossDuringASyncTakesNothingThatWasReported(long seed) throws IOException {
        Random random = Seeds.random(seed);
        open();
        beforeSyncReturns = () -> assertSurvivesPowerLoss(random);
        writeBurst();
        assertSurvivesPowerLoss(random);

        assertThat(syncs).isEqualTo(BATCHES / BATCHES_PER_SYNC);
        fixture.close();
    }

    /** A partition's only replica opens only if recovery takes the holes for an unfinished write. */
    private void assertSurvivesPowerLoss(Random random) {
        fixture.tasks.runLoop();
        MemoryFileSystem disk = fixture.disk.copy();
        disk.powerLoss(random);
        LogFixture restarted = new LogFixture(disk);
        restarted.config = fixture.config;
        try {
            assertThat(restarted.open().lastIndex()).isGreaterThanOrEqualTo(fixture.log.durableIndex());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        restarted.close();
    }

    @Test
    void unsyncedBytesStayWithinWhatRecoveryAssumes() throws IOException {
        open();
        write(3_000_000, 2_000_000, 2_000_000, 1_000_000, 3_500_000, 100_000);

        assertThat(maxUnsyncedBytes).isLessThanOrEqualTo(LogWriter.MOST_UNSYNCED_BYTES);
        fixture.close();
    }

    @Test
    void aFailedSyncFailsTheRestOfTheRound() throws IOException {
        open();
        long reported = fixture.log.durableIndex();
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.SYNC && syncs == 1) {
                throw new IOException("Input/output error");
            }
        });
        writeBurst();

        assertThat(fixture.log.durableIndex()).isEqualTo(reported);
        assertThat(fixture.failure.kind()).isEqualTo(LogFailure.Kind.IO);
        fixture.kill();
    }

    @Test
    void aWriteThatFindsTheDiskFullLeavesTheLastSyncValidAndResumes() throws IOException {
        open();
        long reported = fixture.log.durableIndex();
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.WRITE && syncs == 1) {
                throw new NoSpaceException("full", null);
            }
        });
        writeBurst();
        assertThat(fixture.log.durableIndex()).isEqualTo(reported + BATCHES_PER_SYNC);

        fixture.openFreely();
        assertThat(fixture.log.durableIndex()).isEqualTo(reported + BATCHES);
        assertSurvivesPowerLoss(new Random(1));
        fixture.close();
    }

    /** Lets time pass during each sync, and measures the unsynced bytes. */
    private final class SegmentHandle extends WrappedFileHandle {
        private final MemoryHandle file;
        private long writtenTo;
        private long syncedTo;

        SegmentHandle(MemoryHandle file) {
            super(file);
            this.file = file;
        }

        @Override
        public void write(ByteBuffer[] sources, int count, long position) throws IOException {
            file.write(sources, count, position);
            writtenTo = file.size();
            maxUnsyncedBytes = Math.max(maxUnsyncedBytes, writtenTo - syncedTo);
        }

        @Override
        public void sync() throws IOException {
            long covered = writtenTo;
            syncs++;
            file.sync(() -> {
                fixture.nanos += SYNC_NANOS + (covered - syncedTo) * NANOS_PER_BYTE;
                beforeSyncReturns.run();
            });
            syncedTo = covered;
        }
    }
}
