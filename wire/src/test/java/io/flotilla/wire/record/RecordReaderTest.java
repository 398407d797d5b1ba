package io.flotilla.wire.record;

import static io.flotilla.wire.record.RecordFixtures.NOW;
import static io.flotilla.wire.record.RecordFixtures.countingAllocator;
import static io.flotilla.wire.record.RecordFixtures.kafkaView;
import static io.flotilla.wire.record.RecordFixtures.producerBatch;
import static io.flotilla.wire.record.RecordFixtures.resealed;
import static io.flotilla.wire.record.RecordFixtures.unowned;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.sun.management.ThreadMXBean;
import io.flotilla.wire.fetched.RecordDigests;
import io.flotilla.wire.message.FetchResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.xerial.snappy.Snappy;

final class RecordReaderTest {
    private static final int GIANT_BYTES = 24 << 20;
    private static final int LIMIT = 64 << 20;

    /** What makes a batch large. */
    enum Giant {
        KEY,
        VALUE,
        HEADER_NAME,
        HEADER_VALUE,
        HEADERS;

        /** Returns a batch of this record and a small one. */
        RecordBatch batch(Compression compression) {
            ByteBuf zeros = Unpooled.wrappedBuffer(new byte[GIANT_BYTES]);
            List<RecordHeader> headers = switch (this) {
                case KEY, VALUE -> List.of();
                case HEADER_NAME -> List.of(RecordHeader.of("n".repeat(GIANT_BYTES), ""));
                case HEADER_VALUE -> List.of(new RecordHeader("n", zeros));
                case HEADERS -> Collections.nCopies(2_000_000, RecordHeader.of("n", ""));
            };
            return view(builder(compression)
                    .append(NOW, this == KEY ? zeros : null, this == VALUE ? zeros : null, headers)
                    .append(NOW + 1, "small", "record"));
        }
    }

    private static RecordBatchBuilder builder(Compression compression) {
        return new RecordBatchBuilder(countingAllocator()).compression(compression);
    }

    private static RecordBatch view(RecordBatchBuilder builder) {
        return new RecordBatch().wrap(unowned(builder.build()), 0);
    }

    private static List<Record> read(RecordBatch batch) {
        List<Record> records = new ArrayList<>();
        try (RecordReader reader = new RecordReader(batch)) {
            while (reader.next()) {
                records.add(reader.readRecord(LIMIT));
            }
        }
        return records;
    }

    private static String firstChecksum(RecordBatch batch) {
        try (RecordReader reader = new RecordReader(batch)) {
            reader.next();
            DeadLetterHeaders.Checksum checksum = new DeadLetterHeaders.Checksum(reader.timestamp());
            reader.readFields(checksum);
            return checksum.text();
        }
    }

    /** Runs a task twice, because the first run loads classes, and checks what the second allocates. */
    private static <T> T inLittleMemory(Supplier<T> task) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        T first = task.get();
        long before = threads.getCurrentThreadAllocatedBytes();
        T second = task.get();
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(GIANT_BYTES / 3);
        assertThat(second).isEqualTo(first);
        return second;
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void readsWhatTheCursorReads(Compression compression) {
        RecordBatchBuilder builder = builder(compression).baseOffset(7);
        RecordFixtures.someRecords(3, 2_000)
                .forEach(record -> builder.append(
                        record.timestamp(),
                        RecordFixtures.wrap(record.key()),
                        RecordFixtures.wrap(record.value()),
                        RecordFixtures.ourHeaders(record)));
        RecordBatch batch = view(builder);

        assertThat(read(batch)).hasSize(2_000).isEqualTo(Records.list(batch, LIMIT));
    }

    @Test
    void agreesWithTheCursorOnNoise() {
        Random random = new Random(5);
        for (int round = 0; round < 20_000; round++) {
            ByteBuf bytes = producerBatch(Compression.NONE, 4);
            int records = bytes.readableBytes() - RecordBatch.HEADER_BYTES;
            bytes.setByte(RecordBatch.HEADER_BYTES + random.nextInt(records), random.nextInt());
            RecordBatch batch = new RecordBatch().wrap(bytes, 0);
            List<Record> expected;
            try {
                expected = Records.list(batch, LIMIT);
            } catch (InvalidBatchException e) {
                assertThatThrownBy(() -> read(batch)).isInstanceOf(InvalidBatchException.class);
                continue;
            }
            assertThat(read(batch)).isEqualTo(expected);
            // The noise also makes header names that are not UTF-8.
            assertThat(firstChecksum(batch)).isEqualTo(DeadLetterHeaders.checksum(expected.get(0)));
        }
    }

    @ParameterizedTest
    @EnumSource(Giant.class)
    void aRecordThatIsTooLargeToHoldLeavesTheNextReadable(Giant giant) {
        RecordBatch batch = giant.batch(Compression.ZSTD);

        assertThat(inLittleMemory(() -> {
                    try (RecordReader reader = new RecordReader(batch)) {
                        reader.next();
                        assertThatThrownBy(() -> reader.readRecord(1 << 20)).hasMessageContaining("at offset 0 takes");
                        reader.next();
                        return reader.readRecord(1 << 20).keyText();
                    }
                }))
                .isEqualTo("small");
    }

    @ParameterizedTest
    @EnumSource(Giant.class)
    void mirrorsDigestAGiantInLittleMemory(Giant giant) {
        FetchResponse.Partition fetched = FetchResponse.Partition.builder()
                .records(giant.batch(Compression.ZSTD).buffer())
                .build();
        RecordDigests digests = new RecordDigests(new byte[] {1}, "t-0");

        assertThat(inLittleMemory(() -> digests.of(fetched, 0, 2).digests())).hasSize(2);
    }

    @ParameterizedTest
    @EnumSource(Giant.class)
    void compactionKeepsAGiantInLittleMemory(Giant giant) {
        RecordBatch batch = giant.batch(Compression.GZIP);

        ByteBuf kept = inLittleMemory(() -> keepFirst(batch));

        assertThat(new RecordBatch().wrap(kept, 0).recordCount()).isOne();
        assertThat(firstChecksum(new RecordBatch().wrap(kept, 0))).isEqualTo(firstChecksum(batch));
    }

    private static ByteBuf keepFirst(RecordBatch batch) {
        ByteBuf out = Unpooled.buffer();
        KeptRecords.write(batch, BitSet.valueOf(new long[] {1}), RecordBatch.NO_TIMESTAMP, out);
        return out;
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void kafkaReadsARecompressedGiant(Compression codec) {
        ByteBuf copy = unowned(Recompression.recompress(
                countingAllocator(), Giant.VALUE.batch(Compression.GZIP), codec, codec.defaultLevel(), LIMIT, LIMIT));

        assertThat(kafkaView(copy)).extracting(record -> record.valueSize()).containsExactly(GIANT_BYTES, 6);
        if (codec == Compression.ZSTD) {
            assertThat(Zstd.getFrameContentSize(ByteBufUtil.getBytes(copy.skipBytes(RecordBatch.HEADER_BYTES))))
                    .isGreaterThan(GIANT_BYTES);
        }
    }

    @Test
    void recompressionHoldsNoMoreThanTheTopicAccepts() {
        RecordBatch batch = Giant.VALUE.batch(Compression.GZIP);

        inLittleMemory(() -> {
            assertThatThrownBy(() ->
                            Recompression.recompress(countingAllocator(), batch, Compression.NONE, 0, LIMIT, 1 << 20))
                    .hasMessageContaining("as NONE, max.message.bytes is 1048576");
            return true;
        });
    }

    @Test
    void aRawSnappyBlockStaysOffTheHeap() throws IOException {
        RecordBatch plain = Giant.VALUE.batch(Compression.NONE);
        RecordBatch batch = withRecords(plain, Compression.SNAPPY, Snappy.compress(records(plain)));

        assertThat(inLittleMemory(() -> firstChecksum(batch))).isEqualTo(firstChecksum(plain));
    }

    @Test
    void compactionRewritesABatchThatOnlyALongWindowShrinks() {
        RecordBatch batch = repeating(GIANT_BYTES);
        ByteBuf out = Unpooled.buffer();

        KeptRecords.write(batch, BitSet.valueOf(new long[] {1}), RecordBatch.NO_TIMESTAMP, out);

        assertThat(out.readableBytes()).isGreaterThan(7 * batch.sizeInBytes());
        assertThat(firstChecksum(new RecordBatch().wrap(out, 0))).isEqualTo(firstChecksum(batch));
    }

    @Test
    void compactionDoesNotInflateABatchBeyondWhatACompactedTopicAccepts() {
        RecordBatch batch = repeating(75 << 20);
        ByteBuf out = Unpooled.buffer();

        assertThatThrownBy(
                        () -> KeptRecords.write(batch, BitSet.valueOf(new long[] {1}), RecordBatch.NO_TIMESTAMP, out))
                .hasMessageContaining("the kept records take over");
        assertThat(out.readableBytes()).isZero();
    }

    /** A value that repeats at a distance beyond zstd's default window. */
    private static RecordBatch repeating(int valueBytes) {
        int period = 3 << 20;
        byte[] value = new byte[valueBytes];
        new Random(1).nextBytes(value);
        for (int at = period; at < value.length; at += period) {
            System.arraycopy(value, 0, value, at, period);
        }
        RecordBatch plain = view(builder(Compression.NONE).append(NOW, null, value));
        try (var context = new ZstdCompressCtx()) {
            return withRecords(plain, Compression.ZSTD, context.setLong(25).compress(records(plain)));
        }
    }

    private static byte[] records(RecordBatch batch) {
        return ByteBufUtil.getBytes(batch.buffer(), batch.recordsPosition(), batch.recordsSizeInBytes());
    }

    private static RecordBatch withRecords(RecordBatch header, Compression codec, byte[] compressed) {
        ByteBuf bytes = Unpooled.buffer()
                .writeBytes(header.buffer(), 0, RecordBatch.HEADER_BYTES)
                .writeBytes(compressed);
        bytes.setShort(RecordBatch.ATTRIBUTES, codec.id());
        bytes.setInt(RecordBatch.BATCH_LENGTH, bytes.readableBytes() - RecordBatch.SIZE_PREFIX_BYTES);
        return new RecordBatch().wrap(resealed(bytes), 0);
    }
}
