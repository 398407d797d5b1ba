package io.flotilla.iceberg.rows;

import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.Pool;
import io.flotilla.wire.record.BatchFault;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordReader;

/** Reads a record for its row. Parquet cannot stream a row, so the heap limits the record's size. */
public final class WholeRecords {
    /** A record may take one of so many parts of the heap. Its row and Parquet's buffers copy it several times, on each thread. */
    private static final int HEAP_PARTS = 32;

    /** A record does not fit this broker's heap. The message says what to do. */
    public static final class TooLargeException extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        private TooLargeException(InvalidBatchException cause) {
            super(cause.getMessage() + ", 1/" + HEAP_PARTS
                    + " of the heap. Add heap, or delete the records up to and including it");
        }
    }

    private WholeRecords() {}

    /**
     * Reads the record that a reader stands on.
     *
     * @throws TooLargeException if it does not fit
     * @throws InvalidBatchException if it is malformed
     */
    public static Record read(RecordReader reader, MemoryPlan memory) {
        try {
            return reader.readRecord(memory.sizeBytes(Pool.Area.HEAP) / HEAP_PARTS);
        } catch (InvalidBatchException e) {
            throw e.fault() == BatchFault.DECOMPRESSED_TOO_LARGE ? new TooLargeException(e) : e;
        }
    }
}
