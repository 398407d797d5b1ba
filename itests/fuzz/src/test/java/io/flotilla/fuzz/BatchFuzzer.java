package io.flotilla.fuzz;

import io.flotilla.wire.record.BatchCheck;
import io.flotilla.wire.record.BatchLimits;
import io.flotilla.wire.record.BatchValidator;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.Recompression;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.RecordHeader;
import io.flotilla.wire.record.RecordReader;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;

/** The validator judges any bytes without throwing, and a batch that it accepts can be read, streamed and recompressed. */
public final class BatchFuzzer {
    private static final int MAX_BYTES = 1 << 20;
    private static final int LENGTH_POSITION = 8;
    private static final int CRC_POSITION = 17;
    private static final BatchLimits LIMITS = BatchLimits.ofSize(MAX_BYTES, MAX_BYTES);
    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);
    private static final BatchValidator VALIDATOR = new BatchValidator();

    private BatchFuzzer() {}

    /** Returns a valid batch in each compression. */
    public static List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (Compression compression : Compression.values()) {
            try (RecordBatchBuilder builder = new RecordBatchBuilder(HEAP).compression(compression)) {
                ByteBuf value = Unpooled.wrappedBuffer(new byte[40]);
                builder.append(1, "key", "value").append(2, null, value, List.of(new RecordHeader("name", value)));
                seeds.add(ByteBufUtil.getBytes(builder.build()));
            }
        }
        return seeds;
    }

    public static void fuzzerTestOneInput(byte[] input) {
        ByteBuf bytes = Unpooled.wrappedBuffer(input.clone());
        check(bytes);
        if (input.length >= RecordBatch.HEADER_BYTES) {
            // A client can send any content under a correct length and CRC, but a mutation almost never does.
            bytes.setInt(LENGTH_POSITION, input.length - RecordBatch.SIZE_PREFIX_BYTES);
            bytes.setInt(CRC_POSITION, (int) new RecordBatch().wrap(bytes, 0).computeCrc());
            check(bytes);
            try {
                // A mirror stores batches whose records no validator has seen.
                stream(new RecordBatch().wrap(bytes, 0));
            } catch (InvalidBatchException expected) {
                return;
            }
        }
    }

    private static List<Record> stream(RecordBatch batch) {
        List<Record> records = new ArrayList<>();
        try (RecordReader reader = new RecordReader(batch, MAX_BYTES)) {
            while (reader.next()) {
                records.add(reader.readRecord(64L * MAX_BYTES));
            }
        }
        return records;
    }

    private static void check(ByteBuf bytes) {
        if (!(VALIDATOR.validate(bytes, LIMITS, 0) instanceof BatchCheck.Valid)) {
            return;
        }
        RecordBatch batch = new RecordBatch().wrap(bytes, 0);
        List<Record> records = Records.list(batch, MAX_BYTES);
        Fuzz.check(records.size() == batch.recordCount(), "the record count is wrong");
        Fuzz.check(stream(batch).equals(records), "the streamed records differ");
        ByteBuf copy = Recompression.recompress(HEAP, batch, Compression.NONE, 0, MAX_BYTES, 4 * MAX_BYTES);
        BatchCheck again = VALIDATOR.validate(copy, BatchLimits.ofSize(4 * MAX_BYTES, MAX_BYTES), 0);
        copy.release();
        Fuzz.check(again instanceof BatchCheck.Valid, "a valid batch is invalid once decompressed: " + again);
    }
}
