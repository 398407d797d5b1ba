package io.flotilla.log.remote.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.store.FileObjectStore;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.Records;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErasedCopyTest {
    private static final Origin ORIGIN = new Origin("cluster", new UUID(1, 2), 3);
    private static final Origin BORROWER = new Origin("cluster", new UUID(3, 4), 3);
    private static final List<AbortedTransaction> ABORTED = List.of(new AbortedTransaction(7, 0, 50));
    private static final int BATCHES = 10;
    private static final int RECORDS_PER_BATCH = 3;

    private ObjectStore store;
    private ObjectReader reader;

    @BeforeEach
    void openStore() throws IOException {
        store = FileObjectStore.open(new MemoryFileSystem(), Path.of("/"), () -> new UUID(0, 0), () -> 0);
        reader = new ObjectReader(store);
    }

    /** The largest objects take several requests. */
    @ParameterizedTest
    @CsvSource({"NONE,10,1", "NONE,10,3", "GZIP,10,4", "ZSTD,10,29", "LZ4,10,14", "NONE,400000,4", "NONE,400000,26"})
    void keepsTheRecordsFromAnOffsetAndAllElseThatTheIndexSays(Compression codec, int valueBytes, long start)
            throws IOException {
        RemoteObject source = upload(codec, valueBytes);
        ErasedCopy content = new ErasedCopy(reader, source, start, BORROWER);
        RemoteObject copy = content.toObject(BORROWER, 5, ObjectName.erasedNonce(-1, start));
        store.put(copy.key(), content);

        ObjectReader.Whole whole = reader.whole(BORROWER, copy.name(), copy.size());
        List<Long> offsets = new ArrayList<>();
        BatchCursor cursor = new BatchCursor().wrap(Unpooled.wrappedBuffer(whole.batches()));
        while (cursor.next() == BatchCursor.Step.BATCH) {
            Records.forEach(cursor.batch(), 1 << 24, record -> offsets.add(record.offset()));
        }
        assertThat(offsets)
                .isEqualTo(LongStream.range(start, source.endOffset()).boxed().toList());
        assertThat(whole.index().epochs())
                .isEqualTo(reader.index(source).epochs())
                .hasSize(2);
        assertThat(whole.index().aborted()).isEqualTo(ABORTED);
        assertThat(copy.maxTimestamp()).isEqualTo(source.maxTimestamp());
        assertThat(copy.name().hasRecordsBelow(start)).isFalse();
        assertThat(copy.name().hasRecordsBelow(start + 1)).isTrue();
    }

    @Test
    void refusesASourceWhoseLiveRecordsAreCorrupt() throws IOException {
        RemoteObject source = upload(Compression.NONE, 10);
        byte[] bytes = new byte[(int) source.size()];
        store.get(source.key(), 0, bytes.length).get(bytes);
        bytes[(int) source.dataBytes() - 1] ^= 1;
        store.put(source.key(), ObjectStore.Content.of(bytes));

        assertThatThrownBy(() -> new ErasedCopy(reader, source, 1, ORIGIN)).isInstanceOf(CorruptObjectException.class);
    }

    /** The first records have the largest timestamps. */
    private RemoteObject upload(Compression codec, int valueBytes) throws IOException {
        ObjectMerger merger = new ObjectMerger(0, 0, 1_000);
        ObjectIndex aborts = new ObjectIndex(ORIGIN.topicId(), 3, List.of(), List.of(), ABORTED);
        for (int i = 0; i < BATCHES; i++) {
            try (RecordBatchBuilder batch = new RecordBatchBuilder(new UnpooledByteBufAllocator(false))) {
                batch.compression(codec).baseOffset(merger.endOffset()).partitionLeaderEpoch(i == 0 ? 1 : 2);
                for (int record = 0; record < RECORDS_PER_BATCH; record++) {
                    batch.append(1_000 - merger.endOffset() - record, new byte[1], new byte[valueBytes]);
                }
                merger.add(new ObjectReader.Whole(aborts, batch.build().nioBuffer()), Long.MAX_VALUE);
            }
        }
        ObjectMerger.Merged merged = merger.finish(ORIGIN, 2, 0, 0);
        store.put(merged.object().key(), merged.content());
        return merged.object();
    }
}
