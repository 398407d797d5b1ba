package io.flotilla.itests.differential.steps;

import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Draws the records of a Produce request. Timestamps lie in 1970 or 2128, so that they differ from the clock's. */
final class Batch {
    private static final int CRC = 17;
    private static final int ATTRIBUTES = 21;
    private static final int LAST_OFFSET_DELTA = 23;
    private static final int MAX_TIMESTAMP = 35;
    private static final int COUNT = 57;
    private static final long FUTURE_MS = 5_000_000_000_000L;

    /** What may be wrong with a batch, in the words of the table of allowed differences. Kafka never answers null records. */
    private static final List<String> FAULTS = List.of(
            "no bytes",
            "a cut batch",
            "bytes after the batch",
            "two batches",
            "a wrong CRC",
            "format 1",
            "format 3",
            "a base offset",
            "a control batch",
            "a wrong count",
            "a count of 0",
            "a wrong last offset",
            "a wrong max timestamp",
            "append time",
            "an unknown codec",
            "a wrong codec",
            "a short length");

    private Batch() {}

    /** @param producerId -1 for none */
    static ByteBuffer valid(Dice dice, int count, long producerId, int epoch, int sequence) {
        Compression compression = Compression.of(
                        dice.oneOf("none", "none", "none", "none", "gzip", "snappy", "lz4", "zstd"))
                .build();
        MemoryRecordsBuilder builder = MemoryRecords.builder(
                ByteBuffer.allocate(256),
                (byte) 2,
                compression,
                TimestampType.CREATE_TIME,
                0,
                -1,
                producerId,
                (short) epoch,
                sequence,
                false,
                false,
                -1);
        for (int i = 0; i < count; i++) {
            long timestamp = dice.chance(96) ? 1000L * dice.between(1, 6) : dice.oneOf(-1L, 0L, FUTURE_MS);
            byte[] key = dice.chance(95) ? new byte[] {(byte) dice.between(0, 3)} : null;
            byte[] value = dice.mostly(new byte[] {1, 2, 3}, null, new byte[0], new byte[2000]);
            Header[] headers = dice.chance(90)
                    ? new Header[0]
                    : new Header[] {new RecordHeader("h", dice.oneOf(null, new byte[1]))};
            builder.append(new SimpleRecord(timestamp, key, value, headers));
        }
        return builder.build().buffer();
    }

    /** Draws a batch with ordinary timestamps, so that the fault to come is its only one. */
    static ByteBuffer ordinary(Dice dice) {
        while (true) {
            ByteBuffer batch = valid(dice, dice.between(1, 3), -1, -1, -1);
            if (batch.getLong(MAX_TIMESTAMP) < FUTURE_MS) {
                return batch;
            }
        }
    }

    /** Spoils a valid batch, and marks the request with the fault. */
    static MemoryRecords faulty(Client client, ByteBuffer batch) {
        String fault = client.dice().among(FAULTS);
        client.condition(true, fault);

        int size = batch.remaining();
        short attributes = batch.getShort(ATTRIBUTES);
        ByteBuffer spoiled = switch (fault) {
            case "no bytes" -> batch.limit(0);
            case "a cut batch" -> batch.limit(client.dice().oneOf(5, 30, size - 1));
            case "bytes after the batch" ->
                ByteBuffer.allocate(size + 5).put(batch).rewind();
            case "two batches" ->
                ByteBuffer.allocate(2 * size).put(batch.duplicate()).put(batch).rewind();
            case "a wrong CRC" -> batch.putInt(CRC, batch.getInt(CRC) + 1);
            case "format 1" ->
                MemoryRecords.withRecords((byte) 1, Compression.NONE, new SimpleRecord(1000, new byte[1], new byte[40]))
                        .buffer();
            case "format 3" -> batch.put(CRC - 1, (byte) 3);
            case "a base offset" -> batch.putLong(0, 7);
            case "a control batch" -> sealed(batch.putShort(ATTRIBUTES, (short) (attributes | 0x20)));
            case "a wrong count" ->
                sealed(batch.putInt(COUNT, batch.getInt(COUNT) + 1)
                        .putInt(LAST_OFFSET_DELTA, batch.getInt(LAST_OFFSET_DELTA) + 1));
            case "a count of 0" -> sealed(batch.putInt(COUNT, 0));
            case "a wrong last offset" ->
                sealed(batch.putInt(LAST_OFFSET_DELTA, client.dice().oneOf(-1, 9)));
            case "a wrong max timestamp" -> sealed(batch.putLong(MAX_TIMESTAMP, 500));
            case "append time" -> sealed(batch.putShort(ATTRIBUTES, (short) (attributes | 0x08)));
            case "an unknown codec" -> sealed(batch.putShort(ATTRIBUTES, (short) (attributes | 0x07)));
            case "a wrong codec" -> sealed(batch.putShort(ATTRIBUTES, (short) ((attributes & 0x07) == 1 ? 3 : 1)));
            case "a short length" -> batch.putInt(Long.BYTES, client.dice().oneOf(-1, 5));
            default -> throw new AssertionError(fault);
        };
        return MemoryRecords.readableRecords(spoiled);
    }

    private static ByteBuffer sealed(ByteBuffer batch) {
        CRC32C crc = new CRC32C();
        crc.update(batch.duplicate().position(ATTRIBUTES));
        return batch.putInt(CRC, (int) crc.getValue());
    }
}
