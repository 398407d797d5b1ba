package io.flotilla.wire.record;

import io.flotilla.wire.record.BatchCheck.RecordFault;
import io.flotilla.wire.record.BatchCheck.Rejected;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Judges the records of one partition in a Produce request: exactly one batch, whole, undamaged, a client's to write, within
 * the topic's limits. Reusable and not thread-safe: one per thread. A good uncompressed batch costs no allocation.
 *
 * <p>Every record is checked, as in Kafka. Compressed records are decompressed as a stream and never held in memory together.
 */
public final class BatchValidator {
    private static final int WINDOW_BYTES = 32 << 10;

    private final byte[] window = new byte[WINDOW_BYTES];
    private final BatchCursor batches = new BatchCursor();
    private final RecordCursor records = new RecordCursor();
    private long maxTimestamp;
    private boolean misnumbered;
    private int decompressedBytes;

    /**
     * Validates the readable bytes of a buffer.
     *
     * @param now milliseconds since the epoch
     */
    public BatchCheck validate(ByteBuf buffer, BatchLimits limits, long now) {
        BatchCheck check = checkFrame(buffer);
        RecordBatch batch = batches.batch();
        if (check == BatchCheck.VALID) {
            check = checkHeader(batch, limits);
        }
        if (check == BatchCheck.VALID) {
            check = checkProducer(batch);
        }
        if (check == BatchCheck.VALID) {
            check = checkTimestampType(batch);
        }
        if (check == BatchCheck.VALID) {
            check = checkRecords(batch, limits, now);
        }
        return check;
    }

    /** Validates as the shorter form does, and shows the records to a probe unless that is null. */
    public BatchCheck validate(ByteBuf buffer, BatchLimits limits, long now, RecordProbe probe) {
        records.setProbe(probe);
        try {
            return validate(buffer, limits, now);
        } finally {
            records.setProbe(null);
        }
    }

    /**
     * The largest record timestamp of the batch last found valid; -1 if all lie before 1970, as in Kafka.
     * If it differs from the header's, {@link RecordBatch#setMaxTimestamp} puts that right.
     */
    public long maxTimestamp() {
        return maxTimestamp;
    }

    /**
     * Whether the batch last found valid is compressed and its records' offsets do not count up from 0. Some old clients send such
     * batches and Kafka accepts them; {@link Recompression} must renumber the records before the batch is stored.
     */
    public boolean isMisnumbered() {
        return misnumbered;
    }

    /** The size of the records of the compressed batch last found valid, once decompressed. */
    public int decompressedBytes() {
        return decompressedBytes;
    }

    private BatchCheck checkFrame(ByteBuf buffer) {
        return switch (batches.wrap(buffer).next()) {
            case END -> reject(BatchFault.EMPTY, 0, "no record batch");
            case TRUNCATED -> reject(BatchFault.TRUNCATED, 0, "the record batch goes on after the last byte");
            case MALFORMED -> reject(batches.fault(), 0, "not a record batch of format version 2");
            case BATCH -> {
                int size = batches.batch().sizeInBytes();
                yield size == buffer.readableBytes()
                        ? BatchCheck.VALID
                        : reject(BatchFault.MORE_THAN_ONE_BATCH, size, "bytes after the only record batch allowed");
            }
        };
    }

    private static BatchCheck checkHeader(RecordBatch batch, BatchLimits limits) {
        if (batch.sizeInBytes() > limits.maxMessageBytes()) {
            return reject(
                    BatchFault.TOO_LARGE,
                    RecordBatch.BATCH_LENGTH,
                    "batch of %d bytes, max.message.bytes is %d"
                            .formatted(batch.sizeInBytes(), limits.maxMessageBytes()));
        }
        if (!batch.isCrcValid()) {
            return reject(
                    BatchFault.CRC_MISMATCH,
                    RecordBatch.CRC,
                    "stored CRC %08x, computed %08x".formatted(batch.crc(), batch.computeCrc()));
        }
        if (batch.baseOffset() != 0) {
            return reject(
                    BatchFault.BASE_OFFSET_NOT_ZERO,
                    RecordBatch.BASE_OFFSET,
                    "base offset %d, must be 0".formatted(batch.baseOffset()));
        }
        if (batch.isControl()) {
            return reject(
                    BatchFault.CONTROL_FROM_CLIENT, RecordBatch.ATTRIBUTES, "clients may not write control batches");
        }
        if (batch.hasDeleteHorizon()) {
            return reject(
                    BatchFault.DELETE_HORIZON_FROM_CLIENT,
                    RecordBatch.ATTRIBUTES,
                    "clients may not set a delete horizon");
        }
        if (!Compression.isKnown(batch.compressionId())) {
            return reject(
                    BatchFault.UNKNOWN_COMPRESSION,
                    RecordBatch.ATTRIBUTES,
                    "unknown compression id " + batch.compressionId());
        }
        if (batch.recordCount() <= 0 || batch.recordCount() != batch.lastOffsetDelta() + 1L) {
            return reject(
                    BatchFault.COUNT_MISMATCH,
                    RecordBatch.LAST_OFFSET_DELTA,
                    "%d records up to offset delta %d".formatted(batch.recordCount(), batch.lastOffsetDelta()));
        }
        return BatchCheck.VALID;
    }

    private static BatchCheck checkProducer(RecordBatch batch) {
        boolean complete = batch.producerEpoch() >= 0 && batch.baseSequence() >= 0;
        if (batch.hasProducerId() ? !complete : batch.isTransactional()) {
            return reject(
                    BatchFault.PRODUCER_FIELDS,
                    RecordBatch.PRODUCER_ID,
                    "producer id %d with epoch %d, sequence %d%s"
                            .formatted(
                                    batch.producerId(),
                                    batch.producerEpoch(),
                                    batch.baseSequence(),
                                    batch.isTransactional() ? ", transactional" : ""));
        }
        return BatchCheck.VALID;
    }

    private static BatchCheck checkTimestampType(RecordBatch batch) {
        if (batch.timestampType() != TimestampType.CREATE_TIME) {
            return reject(
                    BatchFault.INVALID_TIMESTAMP,
                    RecordBatch.ATTRIBUTES,
                    "clients may not claim the broker's timestamp");
        }
        return BatchCheck.VALID;
    }

    private BatchCheck checkRecords(RecordBatch batch, BatchLimits limits, long now) {
        misnumbered = false;
        if (batch.compressionId() == Compression.NONE.id()) {
            return walk(records.wrap(batch), batch.position(), false, limits, now);
        }
        try (RecordStream stream = new RecordStream(batch, limits.maxDecompressedBytes(), window)) {
            BatchCheck check = walk(
                    records.wrap(batch, stream, limits.maxRecordBytes()), -RecordBatch.HEADER_BYTES, true, limits, now);
            decompressedBytes = (int) stream.decompressedBytes();
            return check;
        } catch (InvalidBatchException e) {
            return reject(e.fault(), RecordBatch.HEADER_BYTES, e.getMessage());
        }
    }

    private BatchCheck walk(RecordCursor cursor, int origin, boolean compressed, BatchLimits limits, long now) {
        long max = RecordBatch.NO_TIMESTAMP;
        RecordFaults faults = null;
        while (true) {
            RecordCursor.Step step = cursor.next();
            if (step == RecordCursor.Step.END) {
                maxTimestamp = max;
                return faults == null ? BatchCheck.VALID : faults.rejected();
            }
            if (step == RecordCursor.Step.MALFORMED) {
                return rejectRecord(cursor, origin, cursor.problem());
            }
            if (cursor.offsetDelta() != cursor.index()) {
                if (!compressed) {
                    return rejectRecord(cursor, origin, "offset delta " + cursor.offsetDelta());
                }
                misnumbered = true;
            }
            boolean keyMissing = limits.requireKeys() && !cursor.hasKey();
            if (keyMissing || isOutside(cursor.timestamp(), limits, now)) {
                faults = faults == null ? new RecordFaults(cursor.position() - origin) : faults;
                if (keyMissing) {
                    faults.keyMissing(cursor.index());
                } else {
                    faults.badTimestamp(cursor.index(), cursor.timestamp(), limits, now);
                }
            }
            max = Math.max(max, cursor.timestamp());
        }
    }

    private static boolean isOutside(long timestamp, BatchLimits limits, long now) {
        if (timestamp == RecordBatch.NO_TIMESTAMP) {
            return false;
        }
        return now - timestamp > limits.timestampBeforeMaxMs() || timestamp - now > limits.timestampAfterMaxMs();
    }

    private static Rejected reject(BatchFault fault, int position, String reason) {
        return new Rejected(fault, position, List.of(), reason);
    }

    private static Rejected rejectRecord(RecordCursor cursor, int origin, String problem) {
        return new Rejected(
                BatchFault.MALFORMED_RECORDS,
                cursor.position() - origin,
                List.of(new RecordFault(cursor.index(), problem)),
                "record %d: %s".formatted(cursor.index(), problem));
    }

    /** The records of a batch that the topic does not take, for a producer that wants to know which. */
    private static final class RecordFaults {
        private static final int MOST = 1000;

        private final int position;
        private final List<RecordFault> records = new ArrayList<>();
        private int count;
        private boolean time;

        /** @param position of the first of them */
        RecordFaults(int position) {
            this.position = position;
        }

        void keyMissing(int index) {
            add(index, () -> "a compacted topic needs a key in every record");
        }

        void badTimestamp(int index, long timestamp, BatchLimits limits, long now) {
            time = true;
            add(
                    index,
                    () -> "timestamp %d is not from %d ms before to %d ms after %d"
                            .formatted(timestamp, limits.timestampBeforeMaxMs(), limits.timestampAfterMaxMs(), now));
        }

        /** The reason is formatted only if it is kept: a small compressed batch can hold millions of records. */
        private void add(int index, Supplier<String> reason) {
            count++;
            if (records.size() < MOST) {
                records.add(new RecordFault(index, reason.get()));
            }
        }

        Rejected rejected() {
            RecordFault first = records.get(0);
            String others = count == 1 ? "" : ", and " + (count - 1) + " more records";
            return new Rejected(
                    time ? BatchFault.INVALID_TIMESTAMP : BatchFault.KEY_MISSING,
                    position,
                    records,
                    "record %d: %s%s".formatted(first.index(), first.reason(), others));
        }
    }
}
