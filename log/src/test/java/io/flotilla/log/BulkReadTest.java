package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.CountingFiles;
import io.flotilla.log.fs.FileBytes;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.index.IndexFiles;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Large reads for consumers, which walk headers or check in pieces, return what a read that copies and checks every batch returns. */
class BulkReadTest extends CompactedLog {
    private static final long RECHECK_MS = Long.MAX_VALUE / 2;
    private static final int MAX_BYTES = 300_000;
    private static final int VALUE_BYTES = 1_000;

    private final CountingFiles disk = new CountingFiles(fixture.disk);

    /** Reads that left their records in the file. */
    private int sentReads;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Read(byte[] bytes, long firstIndex, long lastIndex, boolean full, boolean inFile) {}

    @BeforeEach
    @Override
    void open() throws IOException {
        fixture.files = disk;
        fixture.recheckMs = RECHECK_MS;
        fixture.config = config(1 << 30, 4096, 0);
        fixture.open();
    }

    private static LogConfig config(int segmentBytes, int indexInterval, int cacheBytes) {
        return LogFixture.SMALL.toBuilder()
                .segmentBytes(segmentBytes)
                .segmentMs(1_000_000)
                .indexIntervalBytes(indexInterval)
                .cacheBytes(cacheBytes)
                .build();
    }

    @ParameterizedTest
    @Tag("ci")
    @MethodSource("io.flotilla.log.Seeds#few")
    void anyReadOfAnyLogEqualsACopy(long seed) throws IOException {
        Random random = Seeds.random(seed);
        fixture.config = config(600_000 << random.nextInt(4), 64 << random.nextInt(9), random.nextInt(2) * 50_000);
        fixture.closeAndReopen();
        for (int round = 0; round < 8; round++) {
            appendAtRandom(random);
            switch ((int) ((seed + round) % 6)) {
                case 0 -> truncateUncommitted(random);
                case 1 -> fixture.closeAndReopen();
                case 2 -> roll();
                case 3 -> {
                    roll();
                    compact(EVERYWHERE);
                }
                default -> {}
            }
            readAtRandom(random);
        }
        assertThat(sentReads).isPositive();
    }

    /** Long runs of small batches, and between them everything that a consumer must not get. */
    private void appendAtRandom(Random random) {
        int valueBytes = 200 << random.nextInt(4);
        for (int i = 0; i < 500_000 / valueBytes; i++) {
            int kind = random.nextInt(1_000_000 / valueBytes);
            switch (kind) {
                case 0 -> fixture.log.append(Batches.leaderChange(1, ++term), term, fixture.now);
                case 1 -> appendEmpty(1 + random.nextInt(5));
                case 2 -> append("large", "x".repeat(random.nextInt(300_000)));
                case 3, 4, 5 ->
                    fixture.log.append(Batches.records(Compression.NONE, valueBytes, 1, 2, 3), term, fixture.now);
                default -> append("key" + fixture.log.logEndOffset(), "x".repeat(random.nextInt(2 * valueBytes)));
            }
        }
        commit();
    }

    private void truncateUncommitted(Random random) {
        long committed = fixture.log.lastIndex();
        fixture.log.append(Batches.leaderChange(1, ++term), term, fixture.now);
        appendSmall(200);
        fixture.tasks.runAll();
        readAtRandom(random);
        fixture.log.truncateFrom(committed + 1 + random.nextInt(100));
        fixture.log.append(Batches.leaderChange(1, ++term), term, fixture.now);
        appendAtRandom(random);
    }

    private void readAtRandom(Random random) {
        long end = fixture.log.logEndOffset();
        long offset = end;
        for (int i = 0; i < 25; i++) {
            offset = offset >= end || random.nextInt(3) == 0 ? random.nextLong(end) : offset;
            long limit = random.nextBoolean() ? end : Math.min(end, offset + 1 + random.nextInt(600));
            disk.cold = random.nextInt(10) == 0;
            Read sent = assertEqualsACopy(offset, limit, 10_000 + random.nextInt(2 * MAX_BYTES));
            offset = fixture.log.offsetAfter(sent.lastIndex());
        }
        disk.cold = false;
    }

    /** Either read may end earlier: a copy counts the batches that it steps around, and the other stops where its check ends. */
    private Read assertEqualsACopy(long offset, long limit, int maxBytes) {
        Read sent = read(offset, limit, maxBytes);
        sentReads += sent.inFile() ? 1 : 0;
        Read copy = copy(offset, limit, maxBytes);
        Read whole = copy(offset, limit, 4 * maxBytes + MAX_BYTES);

        assertThat(Arrays.mismatch(sent.bytes(), whole.bytes())).isIn(-1, sent.bytes().length);
        assertThat(sent.firstIndex()).isEqualTo(copy.firstIndex());
        assertThat(sent.bytes().length).isLessThanOrEqualTo(Math.max(maxBytes, copy.bytes().length));
        if (sent.bytes().length < copy.bytes().length) {
            assertThat(sent.full()).isFalse();
        }
        if (sent.bytes().length > 0) {
            Read passed = copy(offset, fixture.log.offsetAfter(sent.lastIndex()), 4 * maxBytes + MAX_BYTES);
            assertThat(passed.bytes().length - sent.bytes().length)
                    .as("bytes up to the last index, where a copy adds a final empty batch")
                    .isIn(0, RecordBatch.HEADER_BYTES);
        }
        return sent;
    }

    @Test
    void aReadEndsExactlyAtItsLimits() {
        int size = appendSmall(600);
        commit();
        for (int batches = 200; batches < 212; batches++) {
            assertThat(assertEqualsACopy(7, 7 + batches, MAX_BYTES).bytes()).hasSize(batches * size);
            assertThat(assertEqualsACopy(7, 600, batches * size).bytes()).hasSize(batches * size);
            assertThat(assertEqualsACopy(7, 600, batches * size - 1).bytes()).hasSize((batches - 1) * size);
        }
        assertThat(sentReads).isEqualTo(36);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadSendsBothSidesOfWhatItStepsAround(boolean raftEntry) throws IOException {
        int size = appendSmall(120);
        if (raftEntry) {
            fixture.log.append(Batches.leaderChange(1, ++term), term, fixture.now);
        } else {
            appendEmpty(3);
        }
        appendSmall(120);
        roll();

        assertThat(assertEqualsACopy(0, fixture.log.logEndOffset(), MAX_BYTES).bytes())
                .hasSize(240 * size);
        assertThat(sentReads).isOne();

        // Now only a check can tell what the file holds.
        fixture.closeAndReopen();
        for (int read = 0; read < 2; read++) {
            assertThat(read(0, fixture.log.logEndOffset(), MAX_BYTES).bytes()).hasSize(240 * size);
        }
    }

    /** A ratchet. Small batches are read once and in bulk; of large ones, only the headers. */
    @ParameterizedTest
    @CsvSource({"1000, 9, 1024", "5000, 9, 1024", "10000, 9, 1024", "16000, 66, 12"})
    void callsAndBytesOfACachedMebibyte(int valueBytes, int maxReads, int maxKibibytes) {
        int batches = 3_000_000 / valueBytes;
        append(batches, valueBytes);
        commit();
        long next = fixture.log.offsetAfter(read(0, batches, 1 << 20).lastIndex());
        disk.reads = 0;
        disk.bytesRead = 0;

        var sent = (ReadResult.Batches) fixture.await(fixture.log.fetchToSend(next, batches, 1 << 20, true));

        assertThat(sent.bytes().readableBytes()).isGreaterThan(1_000_000);
        sent.bytes().release();
        assertThat(disk.reads).isLessThanOrEqualTo(maxReads);
        assertThat(disk.bytesRead >> 10).isLessThanOrEqualTo(maxKibibytes);
    }

    /** In the offset, the length and the term, which no CRC covers. A consumer would skip the records after a raised offset. */
    @ParameterizedTest
    @CsvSource({
        "1000, 5",
        "1000, 11",
        "1000, 15",
        "10000, 5",
        "10000, 11",
        "10000, 15",
        "20000, 5",
        "20000, 11",
        "20000, 15"
    })
    void aCorruptHeaderInThePageCacheIsNeverSent(int valueBytes, int flippedByte) throws IOException {
        int size = append(200, valueBytes);
        commit();
        fixture.disk.flip(SegmentFiles.log(fixture.path(), 0), 50L * size + flippedByte, 0x01);

        assertThat(read(0, 200, 150 * size).bytes()).hasSize(50 * size);
        assertThat(fixture.await(fixture.log.fetchToSend(50, 200, MAX_BYTES, true)))
                .isInstanceOf(ReadResult.Damaged.class);
    }

    /** In the offset, the length, the term, the CRC, the count and the records. Each is far from both ends of the read. */
    @ParameterizedTest
    @ValueSource(ints = {7, 11, 15, 20, 60, 500})
    void corruptionThatComesFromTheDiskIsNeverSent(int flippedByte) throws IOException {
        int size = appendSmall(600);
        commit();
        fixture.disk.flip(SegmentFiles.log(fixture.path(), 0), 150L * size + flippedByte, 0x01);
        disk.cold = true;

        assertThat(read(0, 600, MAX_BYTES).bytes()).hasSize(150 * size);
        assertThat(fixture.await(fixture.log.fetchToSend(150, 600, MAX_BYTES, true)))
                .isInstanceOf(ReadResult.Damaged.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 200_000, 499_999})
    void aCheckCoversEveryPieceOfALargeBatch(int flippedByte) throws IOException {
        append("key", "x".repeat(500_000));
        commit();
        disk.cold = true;
        assertThat(assertEqualsACopy(0, 1, 1).inFile()).isTrue();
        fixture.disk.flip(SegmentFiles.log(fixture.path(), 0), flippedByte, 0x01);

        assertThat(fixture.await(fixture.log.fetchToSend(0, 1, 1, true))).isInstanceOf(ReadResult.Damaged.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"offsets", "positions", "unreadable"})
    void aWrongIndexChangesNoResult(String fault) throws IOException {
        int size = appendSmall(600);
        roll();
        fixture.closeAndReopen();
        read(0, 10, MAX_BYTES);
        read(10, 600, MAX_BYTES);
        Path index = SegmentFiles.index(fixture.path(), 0);
        if (fault.equals("unreadable")) {
            fixture.disk.setFaults((operation, path) -> {
                if (operation == Operation.READ && path.equals(index)) {
                    throw new IOException("Input/output error");
                }
            });
        } else {
            lowerEntries(index, fault.equals("offsets") ? 0 : Integer.BYTES);
        }

        assertThat(assertEqualsACopy(10, 200, MAX_BYTES).bytes()).hasSize(190 * size);
    }

    private void lowerEntries(Path index, int field) throws IOException {
        try (FileHandle file = fixture.disk.open(index, FileSystem.Access.WRITE)) {
            ByteBuffer entries = ByteBuffer.allocate((int) file.size());
            file.read(entries, 0);
            for (int at = field; at < entries.capacity(); at += IndexFiles.OFFSET_ENTRY) {
                entries.putInt(at, entries.getInt(at) - 3);
            }
            file.write(new ByteBuffer[] {entries.flip()}, 1, 0);
        }
    }

    private int appendSmall(int batches) {
        return append(batches, VALUE_BYTES);
    }

    /** Appends batches of one record, and returns the size of each. */
    private int append(int batches, int valueBytes) {
        int size = 0;
        for (int i = 0; i < batches; i++) {
            ByteBuf batch = Batches.records(Compression.NONE, valueBytes, fixture.now);
            size = batch.readableBytes();
            fixture.log.append(batch, term, fixture.now);
        }
        return size;
    }

    private void appendEmpty(int offsets) {
        ByteBuf batch = Unpooled.buffer();
        EmptyBatch.write(batch, fixture.log.logEndOffset(), fixture.log.logEndOffset() + offsets, term);
        fixture.log.appendReplicated(batch, fixture.now, true);
    }

    private void commit() {
        fixture.log.committed(fixture.log.lastIndex());
        fixture.tasks.runAll();
    }

    private Read copy(long offset, long limit, int maxBytes) {
        fixture.directory.setRecheckMs(0);
        Read copy = read(offset, limit, maxBytes);
        fixture.directory.setRecheckMs(RECHECK_MS);
        assertThat(copy.inFile()).isFalse();
        return copy;
    }

    private Read read(long offset, long limit, int maxBytes) {
        ReadResult result = fixture.await(fixture.log.fetchToSend(offset, limit, maxBytes, true));
        assertThat(result).isInstanceOf(ReadResult.Batches.class);
        ReadResult.Batches batches = (ReadResult.Batches) result;
        Read read = new Read(
                ByteBufUtil.getBytes(batches.bytes()),
                batches.firstIndex(),
                batches.lastIndex(),
                batches.full(),
                FileBytes.areIn(batches.bytes()));
        batches.bytes().release();
        return read;
    }
}
