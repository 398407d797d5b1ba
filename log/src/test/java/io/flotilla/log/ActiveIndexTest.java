package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.WrappedFileHandle;
import io.flotilla.log.fs.WrappedFileSystem;
import io.flotilla.log.index.IndexFiles;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The index of a long active segment takes little heap, and old records are still found with few reads. */
@Tag("ci")
class ActiveIndexTest {
    private static final int BATCHES = 3000;
    private static final int VALUE_BYTES = 1000;

    /** A walk through the segment would read 3 MB. */
    private static final int MAX_LOOKUP_BYTES = 128 << 10;

    private final LogFixture fixture = new LogFixture();
    private final Random random = new Random(1);

    /** By offset. */
    private final List<Long> timestamps = new ArrayList<>();

    private long readBytes;

    @BeforeEach
    void open() throws IOException {
        fixture.config = LogFixture.SMALL.toBuilder()
                .segmentBytes(1 << 30)
                .segmentMs(Long.MAX_VALUE)
                .indexIntervalBytes(256)
                .cacheBytes(0)
                .build();
        fixture.files = new WrappedFileSystem(fixture.disk) {
            @Override
            public FileHandle open(Path file, Access access) throws IOException {
                return new WrappedFileHandle(files.open(file, access)) {
                    @Override
                    public int read(ByteBuffer target, long position) throws IOException {
                        int bytes = super.read(target, position);
                        readBytes += bytes;
                        return bytes;
                    }
                };
            }
        };
        fixture.open().append(Batches.leaderChange(1, 1), 1, 0);
        appendCommitted(BATCHES);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void staysSmallWhileWritingAndAfterARestart() throws IOException {
        assertSmallAndQuick();
        readBytes = 0;
        fixture.closeAndReopen();
        assertThat(readBytes).isLessThan(1 << 20);
        assertSmallAndQuick();
        appendCommitted(600);
        assertSmallAndQuick();
        assertSealed();
    }

    @Test
    void staysSmallInAReplay() throws IOException {
        fixture.kill();
        fixture.open();
        assertSmallAndQuick();
        assertSealed();
    }

    @Test
    void aCrashDoesNotReindexWhatTheSnapshotCovers() throws IOException {
        crashAfterASnapshot();
        readBytes = 0;
        fixture.open();
        assertThat(readBytes).isLessThan(BATCHES * VALUE_BYTES * 2 / 3);
        assertSmallAndQuick();
        assertSealed();
    }

    @ParameterizedTest
    @ValueSource(strings = {SegmentFiles.INDEX, SegmentFiles.TIME_INDEX})
    void recoversFromAHoleThatAPowerLossLeft(String suffix) throws IOException {
        crashAfterASnapshot();
        try (FileHandle file = fixture.disk.open(file(suffix), FileSystem.Access.WRITE)) {
            file.write(new ByteBuffer[] {ByteBuffer.allocate(512)}, 1, 8192);
        }
        fixture.open();
        assertSmallAndQuick();
        assertSealed();
    }

    @Test
    void aTruncationAcrossARollKeepsTheSpilledEntries() throws IOException {
        append(600);
        fixture.tasks.runAll();
        // This queues a spill, which the roll and the truncation overtake.
        fixture.log.committed(fixture.log.indexOf(BATCHES + 299));
        fixture.log.roll();
        append(1);
        fixture.log.truncateFrom(fixture.log.indexOf(BATCHES + 300));
        timestamps.subList(BATCHES + 300, timestamps.size()).clear();
        appendCommitted(600);
        assertSmallAndQuick();
        assertSealed();
    }

    @Test
    void keepsEntriesWhileTheFilesCannotBeOpened() throws IOException {
        fixture.openAtMost(0);
        appendCommitted(600);
        fixture.openFreely();
        fixture.log.tick(0);
        fixture.tasks.runAll();
        assertSmallAndQuick();
        assertSealed();
    }

    @Test
    void aCorruptOrDeletedFileChangesNoAnswer() throws IOException {
        for (int position = 6; position < 12_000; position += IndexFiles.TIME_ENTRY) {
            fixture.disk.flip(file(SegmentFiles.TIME_INDEX), position, 0x04);
        }
        assertLookups(Long.MAX_VALUE);
        fixture.disk.delete(file(SegmentFiles.INDEX));
        appendCommitted(300);
        assertLookups(Long.MAX_VALUE);
        fixture.closeAndReopen();
        assertSmallAndQuick();
    }

    private void crashAfterASnapshot() throws IOException {
        fixture.closeAndReopen();
        appendCommitted(300);
        fixture.kill();
    }

    private void append(int batches) {
        for (int i = 0; i < batches; i++) {
            long timestamp = 10L * timestamps.size() + random.nextInt(30);
            timestamps.add(timestamp);
            fixture.log.append(Batches.records(Compression.NONE, VALUE_BYTES, timestamp), 1, 0);
        }
    }

    private void appendCommitted(int batches) {
        for (int done = 0; done < batches; done += 100) {
            append(100);
            fixture.log.committed(fixture.log.lastIndex());
            fixture.tasks.runAll();
        }
        fixture.directory.markCommitted();
        fixture.tasks.runAll();
    }

    private void assertSmallAndQuick() {
        assertThat(fixture.log.state().active().index().heapBytes()).isLessThanOrEqualTo(5 << 10);
        assertLookups(MAX_LOOKUP_BYTES);
    }

    private void assertLookups(long maxReadBytes) {
        int end = timestamps.size();
        for (int offset = 0; offset < end; offset += 97) {
            long timestamp = timestamps.get(offset);
            readBytes = 0;
            ReadResult.Batches read = fixture.fetch(offset, end, 1);
            assertThat(read.bytes().getLong(read.bytes().readerIndex())).isEqualTo(offset);
            read.bytes().release();
            assertThat(fixture.await(fixture.log.findByTimestamp(timestamp, end))
                            .offset())
                    .isEqualTo(timestamps.stream()
                            .takeWhile(time -> time < timestamp)
                            .count());
            assertThat(fixture.await(fixture.log.findMaxTimestamp(offset + 1L)).timestamp())
                    .isEqualTo(Collections.max(timestamps.subList(0, offset + 1)));
            assertThat(readBytes).as("bytes read for offset %d", offset).isLessThan(maxReadBytes);
        }
    }

    /** Rolls, and checks the files as a release that wrote them in one piece would. */
    private void assertSealed() throws IOException {
        long size = fixture.log.sizeInBytes();
        fixture.log.retention().rollIfOlderThan(0, Long.MAX_VALUE);
        fixture.tasks.runAll();
        byte[] offsets = SmallFiles.read(fixture.disk, file(SegmentFiles.INDEX));
        byte[] times = SmallFiles.read(fixture.disk, file(SegmentFiles.TIME_INDEX));
        int seal = times.length - IndexFiles.TIME_ENTRY;
        CRC32C crc = new CRC32C();
        crc.update(offsets);
        crc.update(times, 0, seal);
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, size));
        assertThat(ByteBuffer.wrap(times).getLong(seal)).isEqualTo(crc.getValue());
        assertThat(offsets.length / IndexFiles.OFFSET_ENTRY).isEqualTo(timestamps.size() - 1);
    }

    private Path file(String suffix) {
        return fixture.path().resolve("0".repeat(20) + suffix);
    }
}
