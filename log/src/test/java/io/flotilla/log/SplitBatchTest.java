package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A power loss in the round that finishes a batch leaves a torn write, which recovery must not take for corruption. */
class SplitBatchTest {
    private static final int SECTOR = 512;

    private final LogFixture fixture = new LogFixture();
    private final Path segment = SegmentFiles.log(fixture.path(), 0);

    /** The segment's length at each sync. */
    private final List<Long> syncs = new ArrayList<>();

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the sector where the rounds meet is lost, 7, 900000, 0",
        "many batches follow in the same round, 14, 900000, 1",
        "the batch is larger than a sync allows, 2, 7000000, 1"
    })
    void recoveryCutsTheBatch(String name, int batches, int firstBytes, int lostSector) throws IOException {
        fixture.config = LogFixture.SMALL.toBuilder()
                .segmentBytes(64 << 20)
                .indexIntervalBytes(4096)
                .build();
        fixture.open().append(Batches.leaderChange(1, 1), 1, 0);
        fixture.closeAndReopen();
        List<Long> ends = new ArrayList<>();
        for (int i = 0; i < batches; i++) {
            fixture.log.append(Batches.records(Compression.NONE, i == 0 ? firstBytes : 900_000, 1), 1, 0);
            ends.add(fixture.log.sizeInBytes());
        }
        flush();
        long split =
                syncs.stream().filter(end -> !ends.contains(end)).findFirst().orElseThrow();

        long sector = (split / SECTOR + lostSector) * SECTOR;
        losePower(syncs.get(syncs.indexOf(split) + 1), Math.max(split, sector), sector + SECTOR);

        assertThat(fixture.open().lastIndex())
                .isEqualTo(1 + ends.stream().filter(end -> end < split).count());
        fixture.close();
    }

    private void flush() throws IOException {
        try (FileHandle file = fixture.disk.open(segment, FileSystem.Access.READ)) {
            fixture.disk.setFaults((operation, path) -> {
                if (operation == Operation.SYNC && path.equals(segment)) {
                    syncs.add(file.size());
                }
            });
            fixture.tasks.runAll();
            fixture.disk.setFaults(Faults.none());
        }
    }

    /** Leaves a segment of this length, in which a range was never written. */
    private void losePower(long length, long from, long to) throws IOException {
        fixture.kill();
        fixture.disk.powerLoss(new Random(1));
        try (FileHandle file = fixture.disk.open(segment, FileSystem.Access.WRITE)) {
            file.truncate(length);
            file.write(new ByteBuffer[] {ByteBuffer.allocate((int) (to - from))}, 1, from);
        }
    }
}
