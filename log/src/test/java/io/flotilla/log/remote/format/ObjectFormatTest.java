package io.flotilla.log.remote.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.Batches;
import io.flotilla.log.fs.Checksum;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.store.FileObjectStore;
import io.flotilla.log.segment.FileRange;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A log of two segments and two terms, with offsets 0 to 11 in batches of two. */
class ObjectFormatTest {
    private static final Path ROOT = Path.of("/");
    private static final Origin ORIGIN = new Origin("cluster", new UUID(1, 2), 3);
    private static final List<EpochStart> EPOCHS = List.of(new EpochStart(1, 0), new EpochStart(2, 8));
    private static final List<AbortedTransaction> ABORTED = List.of(
            new AbortedTransaction(7, 0, 1), new AbortedTransaction(8, 0, 11), new AbortedTransaction(9, 10, 11));

    private final MemoryFileSystem files = new MemoryFileSystem();
    private final List<FileRange> ranges = new ArrayList<>();
    private final ByteBuf records = Unpooled.buffer();
    private ObjectStore store;
    private ObjectReader reader;
    private int batchBytes;

    @BeforeEach
    void writeSegments() throws IOException {
        store = FileObjectStore.open(files, ROOT, () -> new UUID(0, 0), () -> 0);
        reader = new ObjectReader(store);
        for (int base : List.of(0, 6)) {
            ByteBuf segment = Unpooled.buffer();
            for (int offset = base; offset < base + 6; offset += 2) {
                int term = offset < 8 ? 1 : 2;
                if (offset == 8) {
                    append(segment, Batches.leaderChange(1, term), offset, term);
                }
                int start = segment.writerIndex();
                append(segment, Batches.records(Compression.NONE, 10, offset, offset + 1), offset, term);
                batchBytes = segment.writerIndex() - start;
                records.writeBytes(segment, start, batchBytes);
            }
            FileRange range = new FileRange(ROOT, base, FileRange.UNKNOWN, segment.readableBytes(), true);
            SmallFiles.write(files, range.file(), segment.nioBuffer());
            ranges.add(range);
        }
    }

    private static void append(ByteBuf segment, ByteBuf bytes, long offset, int term) {
        RecordBatch batch = new RecordBatch().wrap(bytes, 0);
        batch.setBaseOffset(offset);
        batch.setPartitionLeaderEpoch(term);
        segment.writeBytes(bytes);
        bytes.release();
    }

    private PreparedObject prepare(long from, long limit, int maxBatches) throws IOException {
        ObjectWriter.Plan plan = new ObjectWriter.Plan(
                ORIGIN,
                2,
                0,
                0,
                from,
                limit,
                (long) maxBatches * batchBytes,
                EPOCHS,
                (base, end) -> ObjectIndex.overlapping(ABORTED, base, end));
        return ObjectWriter.prepare(files, ranges, plan).orElseThrow();
    }

    private RemoteObject upload(long from, long limit, int maxBatches) throws IOException {
        PreparedObject prepared = prepare(from, limit, maxBatches);
        store.put(prepared.object().key(), prepared);
        return prepared.object();
    }

    @Test
    void holdsWholeBatchesAcrossSegmentsWithoutRaftsEntries() throws IOException {
        RemoteObject object = upload(3, 10, 16);
        ObjectIndex index = reader.index(object);

        assertThat(List.of(object.baseOffset(), object.endOffset(), object.maxTimestamp()))
                .containsExactly(2L, 10L, 9L);
        assertThat(reader.blocks(object, index.blocks())).isEqualTo(records.nioBuffer(batchBytes, 4 * batchBytes));
        assertThat(index.blocks()).map(Block::maxTimestamp).containsExactly(5L, 9L);
        assertThat(index.epochs()).containsExactly(new EpochStart(1, 2), new EpochStart(2, 8));
        assertThat(index.aborted()).containsExactly(ABORTED.get(1));
    }

    @Test
    void aMergeHasTheBytesOfOneUploadOfTheSameOffsets() throws IOException {
        ObjectMerger merger = new ObjectMerger(2, 0, 16L * batchBytes);
        for (RemoteObject part : List.of(upload(2, 4, 16), upload(4, 10, 16), upload(10, 12, 16))) {
            merger.add(reader.whole(ORIGIN, part.name(), part.size()), part.endOffset());
        }
        ObjectMerger.Merged merged = merger.finish(ORIGIN, 2, 0, 0);

        PreparedObject expected = prepare(2, 12, 16);
        assertThat(merged.object())
                .usingRecursiveComparison()
                .ignoringFields("nonce")
                .isEqualTo(expected.object());
        assertThat(merged.object().name().isMerged()).isTrue();
        assertThat(merged.content().open()).hasSameContentAs(expected.open());
    }

    @Test
    void endsAtItsSize() throws IOException {
        assertThat(prepare(0, 12, 3).object().endOffset()).isEqualTo(6);
        assertThat(prepare(6, 12, 1).object().endOffset()).isEqualTo(8);
    }

    @Test
    void theReaderNoticesAFlippedBitInEveryByte() throws IOException {
        RemoteObject object = upload(4, 10, 16);
        for (long position = 0; position < object.size(); position++) {
            files.flip(ROOT.resolve(object.key()), position, 1);
            assertThatThrownBy(() -> reader.blocks(object, reader.index(object).blocks()))
                    .isInstanceOf(CorruptObjectException.class);
            files.flip(ROOT.resolve(object.key()), position, 1);
        }
    }

    @Test
    void theReaderRefusesAnotherObjectAndANewerVersion() throws IOException {
        RemoteObject object = upload(2, 4, 1);
        store.put(object.key(), prepare(4, 6, 1));
        assertThatThrownBy(() -> reader.index(object)).hasMessageContaining("another object");

        ByteBuffer index = store.get(object.key(), object.size() - object.indexBytes(), object.indexBytes());
        int crcAt = index.limit() - 8;
        index.putShort(crcAt - 2, (short) 2).putInt(crcAt, Checksum.of(index.slice(0, crcAt)));
        assertThatThrownBy(() -> ObjectIndex.decode("key", index)).hasMessageContaining("format version 2");
    }

    @Test
    void aCorruptBatchIsNotUploadedWhetherItBreaksBeforeTheCheckOrAfter() throws IOException {
        PreparedObject checked = prepare(0, 12, 16);
        // The base offset, the term and a record of the first batch and of a later one.
        for (int position : List.of(7, 15, 70, batchBytes + 7, batchBytes + 15, batchBytes + 70)) {
            files.flip(ranges.get(0).file(), position, 1);
            assertThatThrownBy(() -> prepare(0, 12, 16)).isInstanceOf(DamagedLogException.class);
            assertThatThrownBy(() -> store.put("key", checked)).hasMessageContaining("has changed");
            files.flip(ranges.get(0).file(), position, 1);
        }
        assertThat(store.list("key", "").objects()).isEmpty();
    }
}
