package io.flotilla.client.records;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordReader;
import io.netty.buffer.ByteBuf;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Walks the records that a fetch returned for one partition. Each walk stops and returns false once its visitor does. */
@NullMarked
public final class FetchedBatches {
    private static final int MAX_RECORD_BYTES = 256 << 20;

    private FetchedBatches() {}

    public static boolean forEach(TopicPartition partition, @Nullable ByteBuf records, Predicate<RecordBatch> visitor) {
        if (records == null) {
            return true;
        }
        BatchCursor cursor = new BatchCursor();
        cursor.wrap(records);
        while (true) {
            switch (cursor.next()) {
                case BATCH -> {
                    if (!visitor.test(cursor.batch())) {
                        return false;
                    }
                }
                case END, TRUNCATED -> {
                    return true;
                }
                case MALFORMED ->
                    throw ClientException.fatal(
                            "reading " + partition + ": the records are corrupt: " + cursor.fault());
            }
        }
    }

    /** Reads all records, within the limit of a command. */
    public static boolean forEachRecord(TopicPartition partition, RecordBatch batch, Predicate<Record> visitor) {
        return forEachRecord(partition, batch, Long.MIN_VALUE, MAX_RECORD_BYTES, visitor);
    }

    /**
     * Reads one record at a time into memory.
     *
     * @param from records below this offset are skipped unread
     * @throws ClientException if the batch is corrupt, or a record takes more memory than the limit
     */
    static boolean forEachRecord(
            TopicPartition partition, RecordBatch batch, long from, int maxRecordBytes, Predicate<Record> visitor) {
        try (RecordReader reader = new RecordReader(batch)) {
            while (reader.next()) {
                if (reader.offset() >= from && !visitor.test(reader.readRecord(maxRecordBytes))) {
                    return false;
                }
            }
            return true;
        } catch (InvalidBatchException e) {
            throw ClientException.fatal("reading " + partition + ": " + e.getMessage());
        }
    }
}
