package io.flotilla.wire.record;

import io.netty.buffer.ByteBuf;
import java.util.BitSet;

/**
 * Builds a batch anew with some of its records, as compaction does: base offset, offset span, term, producer, sequence and
 * compression stay, so it takes the same place in a log and says the same of its producer.
 */
public final class KeptRecords {
    /**
     * The kept records may take this much more than twice the batch, because their producer may have compressed far better than we do. It
     * covers all that a compacted topic accepts: a batch that kept a deleted record would outlive that record's tombstone.
     */
    private static final long MAX_GROWTH_BYTES = 65 << 20;

    private KeptRecords() {}

    /**
     * Writes a batch without its records below an offset, or only its header if none is left. A marker stays whole.
     *
     * @throws InvalidBatchException as {@link #write} does
     */
    public static void writeFrom(RecordBatch batch, long startOffset, ByteBuf out) {
        if (batch.baseOffset() >= startOffset || batch.isControl() || EmptyBatch.is(batch)) {
            out.writeBytes(batch.buffer(), batch.position(), batch.sizeInBytes());
            return;
        }
        BitSet kept = batch.nextOffset() > startOffset ? recordsFrom(batch, startOffset) : new BitSet();
        if (kept.isEmpty()) {
            EmptyBatch.writeHeaderOf(batch, out);
        } else {
            write(batch, kept, RecordBatch.NO_TIMESTAMP, out);
        }
    }

    private static BitSet recordsFrom(RecordBatch batch, long startOffset) {
        BitSet found = new BitSet();
        try (RecordReader records = new RecordReader(batch)) {
            while (records.next()) {
                found.set(records.index(), records.offset() >= startOffset);
            }
        }
        return found;
    }

    /**
     * Writes the batch with the records whose numbers are set, at least one.
     *
     * @param deleteHorizon when tombstones of the batch may go, in milliseconds since the epoch, or {@link
     *     RecordBatch#NO_TIMESTAMP}: what the batch says about that stays
     * @param out where to write, at the end
     * @throws InvalidBatchException if the batch cannot be read or would grow too much; nothing is written then
     */
    public static void write(RecordBatch batch, BitSet kept, long deleteHorizon, ByteBuf out) {
        boolean sets = deleteHorizon != RecordBatch.NO_TIMESTAMP;
        long base = sets ? deleteHorizon : batch.baseTimestamp();
        long[] newest = {RecordBatch.NO_TIMESTAMP};
        RewrittenRecords records = new RewrittenRecords(batch.recordsSizeInBytes(), plain -> {
            try (RecordReader reader = new RecordReader(batch)) {
                while (reader.next()) {
                    if (kept.get(reader.index())) {
                        newest[0] = Math.max(newest[0], reader.timestamp());
                        reader.writeTo(plain, batch.baseTimestamp() - base, reader.offsetDelta());
                    }
                }
            }
        });
        int start = out.writerIndex();
        out.writeBytes(batch.buffer(), batch.position(), RecordBatch.HEADER_BYTES);
        Compression codec = batch.compression();
        long maxBytes = 2L * batch.sizeInBytes() + MAX_GROWTH_BYTES;
        if (records.compressTo(out, codec, codec.defaultLevel(), maxBytes) > maxBytes) {
            out.writerIndex(start);
            throw new InvalidBatchException(BatchFault.TOO_LARGE, "the kept records take over " + maxBytes + " bytes");
        }
        out.setInt(start + RecordBatch.BATCH_LENGTH, out.writerIndex() - start - RecordBatch.SIZE_PREFIX_BYTES);
        out.setInt(start + RecordBatch.RECORD_COUNT, kept.cardinality());
        out.setLong(start + RecordBatch.BASE_TIMESTAMP, base);
        if (sets) {
            out.setShort(start + RecordBatch.ATTRIBUTES, batch.attributes() | RecordBatch.DELETE_HORIZON_BIT);
        }
        if (batch.timestampType() == TimestampType.CREATE_TIME) {
            out.setLong(start + RecordBatch.MAX_TIMESTAMP, newest[0]);
        }
        new RecordBatch().wrap(out, start).writeCrc();
    }
}
