package io.flotilla.broker.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.Batches;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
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
import org.junit.jupiter.api.Test;

/** Read-ahead, shared downloads and the memory limit. Each batch has one record of 1 KB and is a chunk of its own. */
class RemoteReadsTest {
    private static final int BUFFER_BYTES = 16 << 10;
    private static final int TERM = 1;

    private final TestLoop loop = new TestLoop();
    private final TestStore store = new TestStore(loop);
    private final Metrics metrics = new Metrics();
    private final RemoteReads reads = store.reads(BUFFER_BYTES, metrics);
    private final List<RemoteObject> objects = new ArrayList<>();
    private Origin origin = new Origin("cluster", new UUID(1, 2), 0);
    private long endOffset;

    private void addObject(int batches, boolean empty) throws IOException {
        long base = endOffset;
        ByteBuf segment = Unpooled.buffer();
        for (; endOffset < base + batches; endOffset++) {
            if (empty) {
                EmptyBatch.write(segment, endOffset, endOffset + 1, TERM);
            } else {
                ByteBuf bytes = Batches.of("v".repeat(1_024));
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
                origin,
                TERM,
                0,
                0,
                base,
                endOffset,
                8 << 10,
                List.of(new EpochStart(TERM, 0)),
                (from, to) -> List.of());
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
        assertThat(store.gets).as("most requests get several of the 100 chunks").isLessThan(20 + 50);
    }

    @Test
    void oneReadDownloadsOnlyOneChunkAheadAndAllReadersShareIt() throws IOException {
        addObjects(2);
        for (int round = 0; round < 3; round++) {
            for (int reader = 0; reader < 10; reader++) {
                assertThat(advance(0)).isEqualTo(round < 2 ? 0 : 1);
            }
            loop.run();
        }
        assertThat(store.gets).as("the index and two chunks").isEqualTo(3);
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

    @Test
    void aReadEndsWhereARestoredHistoryDoes() throws IOException {
        addObject(1, false);
        addObject(1, false);
        origin = new Origin("restored", new UUID(3, 4), 0);
        addObject(1, false);
        for (int round = 0; round < 2; round++, loop.run()) {
            List.of(0, 1, 2).forEach(this::advance);
        }
        RemoteRange all = new RemoteRange(new Manifest(1, TERM, objects, List.of(), 3, 3), 0, 3);
        ReadResult.Tiered read = (ReadResult.Tiered) reads.read(all, 3, BUFFER_BYTES, true);
        read.bytes().release();
        assertThat(read.nextOffset()).isEqualTo(2);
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
