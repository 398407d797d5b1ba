package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.buffer.Slices;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.model.RecordPosition;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads beyond what {@link LogModelTest} covers: bounds, index files, damage, and what overtakes a read. */
class ReadTest {
    private static final int RECORDS = 30;

    private final LogFixture fixture = new LogFixture();

    /** A log of single records over several segments, none of it in memory. */
    @BeforeEach
    void fill() throws IOException {
        fixture.open();
        for (int i = 0; i < RECORDS; i++) {
            fixture.log.append(Batches.records(Compression.NONE, 100, i), 1, 0);
        }
        fixture.tasks.runAll();
    }

    private void commitAndReopen() throws IOException {
        fixture.log.committed(RECORDS);
        fixture.closeAndReopen();
    }

    private Path index(long baseOffset) {
        return SegmentFiles.index(fixture.path(), baseOffset);
    }

    private void assertFetches(long offset) {
        ReadResult.Batches batches = fixture.fetch(offset, RECORDS, 200);
        List<LogModel.Entry> entries = LogModel.parse(batches.bytes(), batches.firstIndex());
        assertThat(entries).hasSize(1);
        assertThat(entries.get(0).baseOffset()).isEqualTo(offset);
        batches.bytes().release();
    }

    @Test
    void answersOutOfRangeOutsideOfTheLog() {
        assertThat(fixture.await(fixture.log.readEntries(0, 5, 100))).isInstanceOf(ReadResult.OutOfRange.class);
        assertThat(fixture.await(fixture.log.readEntries(RECORDS + 2, 99, 100)))
                .isInstanceOf(ReadResult.OutOfRange.class);
        assertThat(fixture.await(fixture.log.fetch(RECORDS + 1, 99, 100, true)))
                .isInstanceOf(ReadResult.OutOfRange.class);
        fixture.log.committed(RECORDS);
        fixture.log.retention().advanceLogStart(3);
        assertThat(fixture.await(fixture.log.fetch(2, 99, 100, true))).isInstanceOf(ReadResult.OutOfRange.class);
        fixture.close();
    }

    @Test
    void aConsumersReadFromMemoryKeepsNoLargeRequestAliveAndAFollowersIsNotCopied() {
        ByteBuf batch = Batches.records(Compression.NONE, 100, RECORDS);
        int size = batch.readableBytes();
        ByteBuf request = Unpooled.buffer(1 << 20).writeBytes(batch);
        batch.release();
        fixture.log.append(request.slice(0, size), 1, 0);

        ByteBuf fetched = fixture.fetch(RECORDS, RECORDS + 1, 1000).bytes();
        ByteBuf entries = fixture.entries(RECORDS + 1, RECORDS + 1, 1000).bytes();

        assertThat(fetched).isEqualTo(entries);
        assertThat(Slices.retainedBytes(fetched)).isEqualTo(size);
        assertThat(Slices.backing(entries)).isSameAs(Slices.backing(request));
        fetched.release();
        entries.release();
        fixture.close();
    }

    @Test
    void answersNothingAtTheEndAndAtTheLimit() {
        assertThat(fixture.fetch(RECORDS, RECORDS, 100).bytes().isReadable()).isFalse();
        assertThat(fixture.fetch(7, 7, 100).bytes().isReadable()).isFalse();
        ReadResult.Batches atEnd = fixture.entries(RECORDS + 1, RECORDS + 5, 100);
        assertThat(atEnd.bytes().isReadable()).isFalse();
        assertThat(atEnd.lastIndex()).isEqualTo(RECORDS);
        fixture.close();
    }

    @Test
    void aBatchLargerThanAskedForIsReadOnlyWhenOneIsDemanded() throws IOException {
        commitAndReopen();
        ReadResult.Batches none = (ReadResult.Batches) fixture.await(fixture.log.fetch(3, RECORDS, 50, false));
        assertThat(none.bytes().isReadable()).isFalse();
        none.bytes().release();
        ReadResult.Batches one = fixture.fetch(3, RECORDS, 50);
        assertThat(one.bytes().readableBytes()).isGreaterThan(100);
        one.bytes().release();
        fixture.close();
    }

    /** As a consumer does that has committed its position there, and asks for less than the batch has. */
    @Test
    void aLargeBatchIsReadFromItsMiddle() throws IOException {
        fixture.log.append(Batches.records(Compression.NONE, 5000, 1, 2, 3), 1, 0);
        fixture.log.committed(RECORDS + 3);
        fixture.closeAndReopen();
        for (int offset = RECORDS; offset < RECORDS + 3; offset++) {
            ReadResult.Batches batches = fixture.fetch(offset, RECORDS + 3, 100);
            assertThat(batches.bytes().readableBytes()).isGreaterThan(15_000);
            assertThat(batches.firstIndex()).isEqualTo(RECORDS + 1);
            assertThat(batches.lastIndex()).isEqualTo(RECORDS + 3);
            batches.bytes().release();
        }
        fixture.close();
    }

    @Test
    void isFullWhereNothingAppendedLaterWouldBeAdded() throws IOException {
        fixture.log.append(Batches.records(Compression.NONE, 100, RECORDS), 1, 0);
        fixture.tasks.runAll();
        fixture.log.committed(RECORDS + 1);
        fixture.closeAndReopen();
        fixture.log.append(Batches.records(Compression.NONE, 100, RECORDS + 1), 1, 0);
        long end = RECORDS + 2;
        assertThat(isFull(6, end, 200)).as("a limit").isTrue();
        assertThat(isFull(6, end, 10_000)).as("the end of a closed file").isTrue();
        assertThat(isFull(6, 8, 10_000)).as("what is committed").isFalse();
        assertThat(isFull(RECORDS, end, 10_000)).as("what is in memory").isFalse();
        assertThat(isFull(RECORDS + 1, end, 10_000)).as("the end of the log").isFalse();
        fixture.close();
    }

    private boolean isFull(long offset, long limitOffset, int maxBytes) {
        ReadResult.Batches batches = fixture.fetch(offset, limitOffset, maxBytes);
        assertThat(batches.bytes().isReadable()).isTrue();
        batches.bytes().release();
        return batches.full();
    }

    @Test
    void makesAMissingOrDamagedIndexAnew() throws IOException {
        commitAndReopen();
        byte[] good = SmallFiles.read(fixture.disk, index(5));
        assertThat(good).isNotEmpty();
        fixture.disk.delete(index(5));
        assertFetches(8);
        assertThat(fixture.disk.exists(index(5))).isTrue();
        for (int position = 0; position < good.length; position++) {
            fixture.disk.flip(index(5), position, 0x04);
            assertFetches(5);
            assertFetches(8);
            assertFetches(9);
        }
        fixture.close();
    }

    /** As on a disk that the system has made read-only. */
    @Test
    void readsWhereNoIndexCanBeWritten() throws IOException {
        commitAndReopen();
        fixture.disk.delete(index(5));
        fixture.disk.setFaults((operation, path) -> {
            if (operation.isChange()) {
                throw new IOException("Read-only file system");
            }
        });
        assertFetches(7);
        assertThat(fixture.await(fixture.log.findByTimestamp(7, 10)).offset()).isEqualTo(7);
        fixture.disk.setFaults(Faults.none());
        fixture.close();
    }

    @Test
    void neverServesAFlippedBit() throws IOException {
        commitAndReopen();
        fixture.disk.flip(SegmentFiles.log(fixture.path(), 5), 400, 1);
        ReadResult result = fixture.await(fixture.log.fetch(7, RECORDS, 10_000, true));
        assertThat(result).isInstanceOf(ReadResult.Damaged.class);
        Damage damage = ((ReadResult.Damaged) result).damage();
        assertThat(damage.file()).isEqualTo(SegmentFiles.log(fixture.path(), 5));
        assertThat(damage.reason()).contains("CRC mismatch");
        assertFetches(6);
        assertFetches(8);
        ReadResult.Batches before = fixture.fetch(5, RECORDS, 10_000);
        assertThat(LogModel.parse(before.bytes(), before.firstIndex()))
                .as("what comes before it is served")
                .extracting(LogModel.Entry::baseOffset)
                .containsExactly(5L, 6L);
        before.bytes().release();
        fixture.close();
    }

    @Test
    void neverServesABatchWhoseBaseOffsetIsWrong() throws IOException {
        commitAndReopen();
        Path segment = SegmentFiles.log(fixture.path(), 5);
        byte[] good = SmallFiles.read(fixture.disk, segment);
        RecordBatch batch = new RecordBatch();
        for (int start = 0; start < good.length; start += batch.sizeInBytes()) {
            batch.wrap(Unpooled.wrappedBuffer(good), start);
            for (int position = start; position < start + Long.BYTES; position++) {
                fixture.disk.flip(segment, position, 0x02);
                assertThat(fixture.await(fixture.log.fetch(batch.baseOffset(), RECORDS, 10_000, true)))
                        .isInstanceOf(ReadResult.Damaged.class);
                fixture.disk.flip(segment, position, 0x02);
            }
            assertFetches(batch.baseOffset());
        }
        fixture.close();
    }

    @Test
    void neverServesABatchWhoseTermIsWrong() throws IOException {
        commitAndReopen();
        Path segment = SegmentFiles.log(fixture.path(), 5);
        int leaderEpoch = Long.BYTES + Integer.BYTES;
        for (int position = leaderEpoch; position < leaderEpoch + Integer.BYTES; position++) {
            fixture.disk.flip(segment, position, 0x04);
            ReadResult result = fixture.await(fixture.log.fetch(5, RECORDS, 10_000, true));
            assertThat(result).isInstanceOf(ReadResult.Damaged.class);
            assertThat(((ReadResult.Damaged) result).damage().reason()).contains("term");
            fixture.disk.flip(segment, position, 0x04);
            assertFetches(5);
        }
        fixture.close();
    }

    @Test
    void aReadThatATruncationOvertookSeesTheNewEntries() throws IOException {
        fixture.kill();
        fixture.open();
        CompletableFuture<ReadResult> read = fixture.log.readEntries(RECORDS - 1, RECORDS, 10_000);
        CompletableFuture<ReadResult> beyond = fixture.log.readEntries(RECORDS, RECORDS, 10_000);
        fixture.log.truncateFrom(RECORDS - 2);
        fixture.log.append(Batches.leaderChange(2, 2), 2, 0);
        fixture.log.append(Batches.leaderChange(2, 2), 2, 0);
        ReadResult.Batches batches = (ReadResult.Batches) fixture.await(read);
        assertThat(LogModel.parse(batches.bytes(), batches.firstIndex()))
                .singleElement()
                .matches(entry -> entry.term() == 2 && entry.raft());
        batches.bytes().release();
        assertThat(fixture.await(beyond)).isInstanceOf(ReadResult.Batches.class);
        fixture.close();
    }

    @Test
    void aReadThatRetentionOvertookIsOutOfRange() throws IOException {
        commitAndReopen();
        CompletableFuture<ReadResult> read = fixture.log.fetch(1, RECORDS, 10_000, true);
        fixture.log.retention().advanceLogStart(20);
        assertThat(fixture.await(read)).isInstanceOf(ReadResult.OutOfRange.class);
        fixture.close();
    }

    @Test
    void aReadThatACloseOvertookSaysSo() throws IOException {
        commitAndReopen();
        CompletableFuture<ReadResult> read = fixture.log.fetch(1, RECORDS, 10_000, true);
        fixture.close();
        assertThat(fixture.await(read)).isInstanceOf(ReadResult.Closed.class);
    }

    @Test
    void whatThereIsNoMemoryForIsAnsweredAndFoundLater() throws IOException {
        commitAndReopen();
        fixture.disk.setFaults(Faults.readingWithoutMemory());
        assertThat(fixture.await(fixture.log.fetch(7, RECORDS, 100, true))).isInstanceOf(ReadResult.Unavailable.class);
        assertThat(fixture.await(fixture.log.readEntries(7, RECORDS, 100))).isInstanceOf(ReadResult.Unavailable.class);
        CompletableFuture<RecordPosition> search = fixture.log.findByTimestamp(0, RECORDS);
        fixture.tasks.runAll();
        assertThat(search).isCompletedExceptionally();

        fixture.disk.setFaults(Faults.none());
        assertFetches(7);
        fixture.close();
    }

    @Test
    void whatComesBeforeABadSectorIsServed() throws IOException {
        LogFixture large = new LogFixture();
        large.config = LogConfig.DEFAULT;
        large.open();
        large.fill(200, 200);
        large.disk.spoil(SegmentFiles.log(large.path(), 0), 8192);
        ReadResult.Batches before = large.fetch(0, 200, 1 << 20);
        assertThat(before.bytes().readableBytes()).isBetween(7000, 8192);
        before.bytes().release();
        large.close();
        fixture.close();
    }

    @Test
    void anUnreadableFileIsDamage() throws IOException {
        commitAndReopen();
        fixture.disk.rename(SegmentFiles.log(fixture.path(), 5), fixture.path().resolve("elsewhere"));
        assertThat(fixture.await(fixture.log.fetch(7, RECORDS, 100, true))).isInstanceOf(ReadResult.Damaged.class);
        fixture.close();
    }

    /** Offset 2 becomes 3, so the batch before the wanted one seems to be it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void neverServesABatchWhoseCorruptOffsetIsTheWantedOne(boolean indexInFile) throws IOException {
        if (indexInFile) {
            commitAndReopen();
        } else {
            fixture.log.truncateFrom(6);
            fixture.log.committed(5);
            fixture.tasks.runAll();
        }
        Path segment = SegmentFiles.log(fixture.path(), 0);
        fixture.disk.flip(segment, 2 * fixture.log.sizeInBytes() / fixture.log.lastIndex() + Long.BYTES - 1, 1);

        ReadResult result = fixture.await(fixture.log.fetch(3, RECORDS, 1, true));
        assertThat(result).isInstanceOf(ReadResult.Damaged.class);
        fixture.close();
    }

    @Test
    void aSearchThatATruncationOvertookSeesTheNewEntries() {
        fixture.log.committed(10);
        CompletableFuture<RecordPosition> found = fixture.log.findByTimestamp(20, RECORDS);
        fixture.tasks.runBackground();
        fixture.log.truncateFrom(11);
        fixture.log.append(Batches.records(Compression.NONE, 100, 25), 1, 0);

        assertThat(fixture.await(found).offset()).isEqualTo(10);
        fixture.close();
    }

    @Test
    void aSearchThatRetentionOvertookFindsNoDeletedRecord() {
        fixture.log.committed(RECORDS);
        CompletableFuture<RecordPosition> found = fixture.log.findByTimestamp(0, RECORDS);
        fixture.tasks.runBackground();
        fixture.log.retention().advanceLogStart(20);

        assertThat(fixture.await(found).offset()).isEqualTo(20);
        fixture.close();
    }

    /** The second read starts where the first ended. Offset 31 becomes 30, so the batch still seems to hold it. */
    @Test
    void neverServesTheNextBatchOfAReaderUnderALowerOffset() throws IOException {
        fixture.log.roll();
        fixture.log.append(Batches.zeros(10), 1, 0);
        long position = fixture.log.state().active().size();
        fixture.log.committed(fixture.log.append(Batches.records(Compression.NONE, 10, 1, 2), 1, 0));
        fixture.tasks.runAll();
        // Two ticks without an append empty the cache.
        fixture.log.tick(0);
        fixture.log.tick(0);
        fixture.fetch(RECORDS, RECORDS + 3, 1).bytes().release();
        fixture.disk.flip(SegmentFiles.log(fixture.path(), RECORDS), position + Long.BYTES - 1, 1);

        ReadResult result = fixture.await(fixture.log.fetch(RECORDS + 1, RECORDS + 3, 1, true));
        assertThat(result).isInstanceOf(ReadResult.Damaged.class);
        fixture.close();
    }
}
