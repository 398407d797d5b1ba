package io.flotilla.broker.objectstore.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.Batches;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ObjectWriter;
import io.flotilla.log.remote.format.PreparedObject;
import io.flotilla.log.segment.FileRange;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Read-ahead, shared downloads and the limits on memory and connections. Each batch has one record and is a chunk of its own. */
@Tag("ci")
class RemoteReadsTest {
    private static final int BUFFER_BYTES = 16 << 10;
    private static final int BLOCK_BYTES = 256 << 10;
    private static final int BUFFER_OF_32_CHUNKS = 32 * BLOCK_BYTES;
    private static final int THREADS = 10;
    private static final int TERM = 1;

    private final TestLoop loop = new TestLoop();
    private final TestStore store = new TestStore(loop);
    private final Metrics metrics = new Metrics();
    private RemoteReads reads = store.reads(BUFFER_BYTES, metrics);
    private final List<RemoteObject> objects = new ArrayList<>();
    private Origin origin = new Origin("cluster", new UUID(1, 2), 0);
    private List<AbortedTransaction> aborted = List.of();
    private long endOffset;

    private void addObject(int batches, boolean empty) throws IOException {
        addObject(batches, empty, 1_024, 8 << 10);
    }

    private void addObject(int batches, boolean empty, int recordBytes, int maxBytes) throws IOException {
        long base = endOffset;
        ByteBuf segment = Unpooled.buffer();
        for (; endOffset < base + batches; endOffset++) {
            if (empty) {
                EmptyBatch.write(segment, endOffset, endOffset + 1, TERM);
            } else {
                ByteBuf bytes = Batches.of("v".repeat(recordBytes));
                RecordBatch batch = new RecordBatch().wrap(bytes, 0);
                batch.setBaseOffset(endOffset);
                batch.setPartitionLeaderEpoch(TERM);
                segment.writeBytes(bytes);
                bytes.release();
            }
        }
        MemoryFileSystem disk = new MemoryFileSystem();
        FileRange range = new FileRange(Path.of("/"), base, 0, segment.readableBytes(), true);
        SmallFiles.write(disk, range.file(), segment.nioBuffer());
        ObjectWriter.Plan plan = new ObjectWriter.Plan(
                origin, TERM, 0, 0, base, endOffset, maxBytes, List.of(new EpochStart(TERM, 0)), (from, to) -> aborted);
        PreparedObject object = ObjectWriter.prepare(disk, List.of(range), plan).orElseThrow();
        store.put(object.object().key(), object);
        objects.add(object.object());
    }

    private void addObjects(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            addObject(5, false);
        }
    }

    private ReadResult read(long offset) {
        Manifest manifest = new Manifest(1, TERM, objects, List.of(), endOffset, endOffset);
        return reads.read(new RemoteRange(manifest, offset, endOffset), endOffset, 1, true);
    }

    /** The offset that a consumer is at after one read, which is the same if it has to wait. */
    private long advance(long offset) {
        if (read(offset) instanceof ReadResult.Tiered tiered) {
            tiered.bytes().release();
            return tiered.nextOffset();
        }
        return offset;
    }

    @Test
    void readersWaitForTheFetchRateUntilItIsLifted() throws IOException {
        addObjects(20);
        reads.setRate(2_200);
        long offset = 0;
        for (int ms = 0; ms < 10_000; ms += 50) {
            offset = advance(offset);
            loop.advance(50);
        }
        assertThat(offset).as("batches of 1.1 kB in ten seconds and a burst").isBetween(20L, 24L);

        reads.setRate(Long.MAX_VALUE);
        for (int reads = 0; reads < 200 && offset < endOffset; reads++, loop.run()) {
            offset = advance(offset);
        }
        assertThat(offset).isEqualTo(endOffset);
    }

    @Test
    void aSequentialReaderSoonStopsWaitingAndNothingIsDownloadedTwice() throws IOException {
        addObjects(20);
        int waits = 0;
        for (long offset = 0; offset < endOffset; loop.run()) {
            long next = advance(offset);
            waits += next == offset ? 1 : 0;
            offset = next;
        }
        assertThat(waits).as("for the first index and the first chunk").isEqualTo(2);
        assertThat(RemoteReadMetrics.in(metrics).downloadedBytes().value())
                .isEqualTo(objects.stream().mapToLong(RemoteObject::size).sum());
    }

    @Test
    void oneReadDownloadsLittleAheadAndAllReadersShareIt() throws IOException {
        addObjects(2);
        for (int round = 0; round < 3; round++) {
            for (int reader = 0; reader < 10; reader++) {
                assertThat(advance(0)).isEqualTo(round < 2 ? 0 : 1);
            }
            loop.run();
        }
        assertThat(store.gets).as("the index, the chunk and four more").isEqualTo(6);
    }

    @Test
    void moreReadersThanTheBufferHoldsTakeTurns() throws IOException {
        addObjects(40);
        long[] left = new long[40];
        Arrays.fill(left, 5);
        RemoteReadMetrics measured = RemoteReadMetrics.in(metrics);
        for (int round = 0; Arrays.stream(left).sum() > 0; round++) {
            assertThat(round).isLessThan(100);
            long unread =
                    measured.downloadedBytes().value() - measured.servedBytes().value();
            assertThat(unread).isLessThan(BUFFER_BYTES + 40L * objects.get(0).indexBytes());
            for (int reader = 0; reader < left.length; reader++) {
                long offset = 5L * (reader + 1) - left[reader];
                left[reader] -= left[reader] > 0 ? advance(offset) - offset : 0;
            }
            loop.advance(100);
        }
        assertThat(store.gets).isLessThan(40 + 200 * 11 / 10);
    }

    @Test
    void chunksOfReadersThatLeftGiveWay() throws IOException {
        addObjects(5);
        for (int round = 0; round < 2; round++, loop.run()) {
            for (long offset = 0; offset < 20; offset++) {
                advance(offset);
            }
        }
        advance(24);
        loop.run();
        assertThat(read(24)).isInstanceOf(ReadResult.Downloading.class);
        loop.run();
        assertThat(advance(24)).isEqualTo(24);
        loop.advance(2_500);
        assertThat(advance(24)).isEqualTo(25);
    }

    /** Adds a partition of one object with 100 chunks, and returns its first offset. */
    private long addPartition() throws IOException {
        return addPartition(100);
    }

    private long addPartition(int chunks) throws IOException {
        long base = endOffset;
        origin = new Origin("cluster", new UUID(1, 2), objects.size());
        addObject(chunks, false, BLOCK_BYTES, 64 << 20);
        return base;
    }

    /** Reads the first chunks of a partition at once, so that its window is full size. Returns the next offset. */
    private long readQuickly(long base) {
        long offset = base;
        for (int round = 0; round < 4; round++, loop.run()) {
            offset = advance(offset);
        }
        assertThat(offset).isEqualTo(base + 2);
        return offset;
    }

    /** Lets the store hang, and reads what is in memory. Returns the offset at which the reader waits. */
    private long readUntilItWaits(long from) {
        store.hang(true);
        long offset = from;
        for (long next = advance(offset); next != offset; next = advance(offset)) {
            offset = next;
            loop.run();
        }
        loop.run();
        return offset;
    }

    @Test
    void aFastReaderUsesAllSharedConnectionsAndGetsEachChunkAsItArrives() throws IOException {
        reads = store.reads(BUFFER_OF_32_CHUNKS, new Metrics());
        long offset = readUntilItWaits(readQuickly(addPartition()));
        for (int chunk = 0; chunk < 20; chunk++, offset++) {
            assertThat(store.hanging()).isEqualTo(THREADS);
            assertThat(advance(offset)).isEqualTo(offset);
            store.finish(0);
            assertThat(advance(offset)).isEqualTo(offset + 1);
            loop.run();
        }
    }

    @Test
    void aPartitionWhoseDownloadsHangLeavesAConnectionToOthers() throws IOException {
        reads = store.reads(BUFFER_OF_32_CHUNKS, new Metrics());
        long stuck = addPartition();
        long other = addPartition();
        readUntilItWaits(readQuickly(stuck));
        for (long reader = 50; reader < 100; reader++) {
            advance(reader);
        }
        loop.run();
        assertThat(store.hanging()).isEqualTo(THREADS);

        for (int round = 0; round < 2; round++) {
            advance(other);
            loop.run();
            store.finish(THREADS);
        }
        assertThat(advance(other)).isEqualTo(other + 1);

        loop.advance(12_000);
        assertThat(store.hanging()).as("after the timeout").isEqualTo(THREADS);
        store.hang(false);
        loop.advance(2_000);
        advance(99);
        loop.run();
        assertThat(advance(99)).isEqualTo(100);
    }

    @Test
    void severalPartitionsWhoseDownloadsHangLeaveConnectionsToOthers() throws IOException {
        reads = store.reads(BUFFER_OF_32_CHUNKS, new Metrics());
        List<Long> stuck = new ArrayList<>();
        for (int partition = 0; partition < 4; partition++) {
            stuck.add(addPartition(12));
            advance(stuck.get(partition));
        }
        long healthy = addPartition(2);
        loop.run();
        store.hang(true);
        for (long base : stuck) {
            for (long reader = base; reader < base + 12; reader++) {
                advance(reader);
            }
        }
        loop.run();
        assertServed(healthy);
    }

    @Test
    void elevenPartitionsWhoseDownloadsHangLeaveConnectionsToOthers() throws IOException {
        reads = store.reads(BUFFER_OF_32_CHUNKS, new Metrics());
        long busy = addPartition(12);
        List<Long> stuck = addPartitions(10);
        long healthy = addPartition(1);
        advance(busy);
        loop.run();
        store.hang(true);
        for (long reader = busy; reader < busy + 12; reader++) {
            advance(reader);
        }
        stuck.forEach(this::advance);
        loop.run();
        assertServed(healthy);
    }

    @Test
    void partitionsThatHaveHungRetryOnTheSharedConnectionsAndRecover() throws IOException {
        reads = store.reads(BUFFER_OF_32_CHUNKS, new Metrics());
        List<Long> stuck = addPartitions(40);
        long healthy = addPartition(1);
        store.hang(true);
        for (int attempt = 0; attempt < 2; attempt++) {
            stuck.forEach(this::advance);
            loop.advance(60_000);
            while (store.hanging() > 0) {
                store.finish(0);
            }
            loop.advance(2_000);
        }
        stuck.forEach(this::advance);
        loop.run();
        assertServed(healthy);

        store.hang(false);
        while (store.hanging() > 0) {
            store.finish(0);
        }
        loop.run();
        store.hang(true);
        stuck.forEach(this::advance);
        loop.run();
        assertThat(store.hanging()).as("each has its own connection again").isGreaterThan(THREADS);
    }

    private List<Long> addPartitions(int count) throws IOException {
        List<Long> firstOffsets = new ArrayList<>();
        for (int partition = 0; partition < count; partition++) {
            firstOffsets.add(addPartition(1));
        }
        return firstOffsets;
    }

    /** Reads a record that needs an index and a chunk, while all other downloads hang. */
    private void assertServed(long offset) {
        assertThat(store.freeThreads()).isPositive();
        int hanging = store.hanging();
        for (int round = 0; round < 2; round++) {
            advance(offset);
            loop.run();
            store.finish(hanging);
            loop.run();
        }
        assertThat(advance(offset)).isEqualTo(offset + 1);
    }

    @Test
    void aReaderThatStopsDoesNotKeepOthersFromReadingAhead() throws IOException {
        reads = store.reads(BUFFER_OF_32_CHUNKS, new Metrics());
        long stopped = addPartition();
        long other = addPartition();
        readQuickly(stopped);
        loop.advance(2_500);
        readUntilItWaits(readQuickly(other));
        assertThat(store.hanging()).isEqualTo(THREADS);
    }

    @Test
    void aSlowReadersWindowShrinksToOneChunk() throws IOException {
        reads = store.reads(BUFFER_OF_32_CHUNKS, new Metrics());
        long offset = readQuickly(addPartition());
        for (; offset < 50; offset++, loop.run()) {
            loop.advance(1_500);
            assertThat(advance(offset)).isEqualTo(offset + 1);
        }
        assertThat(store.gets)
                .as("the index, 50 chunks, the one that did not fit, and one more")
                .isEqualTo(53);
    }

    @Test
    void twoFastReadersShareTheConnections() throws IOException {
        reads = store.reads(BUFFER_OF_32_CHUNKS, new Metrics());
        long first = addPartition();
        long second = addPartition();
        long[] offsets = {readUntilItWaits(readQuickly(first)), second};
        long lead = offsets[0] - first;
        for (int call = 0; call < 80; call++) {
            store.finish(0);
            Arrays.setAll(offsets, reader -> readUntilItWaits(offsets[reader]));
        }
        assertThat(offsets[0] - first - lead).isBetween(25L, 55L);
        assertThat(offsets[1] - second).isBetween(25L, 55L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReadEndsWhereAHistoryHasLostAnAbortMarker(boolean lost) throws IOException {
        aborted = List.of(new AbortedTransaction(7, 0, 5));
        addObject(1, false);
        addObject(1, false);
        if (lost) {
            aborted = List.of();
        }
        addObject(1, false);
        for (int round = 0; round < 2; round++, loop.run()) {
            List.of(0, 1, 2).forEach(this::advance);
        }
        RemoteRange all = new RemoteRange(new Manifest(1, TERM, objects, List.of(), 3, 3), 0, 3);
        ReadResult.Tiered read = (ReadResult.Tiered) reads.read(all, 3, BUFFER_BYTES, true);
        read.bytes().release();
        assertThat(read.nextOffset()).isEqualTo(lost ? 2 : 3);
    }

    @Test
    void aReadThatFindsNothingInOneObjectGoesOnToTheNext() throws IOException {
        addObject(3, true);
        addObject(3, true);
        addObject(1, false);
        addObject(2, true);
        for (long offset = 0; offset < endOffset; loop.run()) {
            offset = advance(offset);
        }

        ByteBuf first = ((ReadResult.Tiered) read(0)).bytes();
        assertThat(Batches.records(first)).singleElement().asString().startsWith("6:");
        first.release();
        ByteBuf last = ((ReadResult.Tiered) read(7)).bytes();
        assertThat(last.readableBytes()).as("the empty batch that ends the log").isEqualTo(RecordBatch.HEADER_BYTES);
        assertThat(new RecordBatch().wrap(last, 0).nextOffset()).isEqualTo(endOffset);
        last.release();
    }
}
