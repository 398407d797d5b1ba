package io.flotilla.client.records;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Walks the records that a fetch returned for one partition. Each walk stops and returns false once its visitor does. */
@NullMarked
public final class FetchedBatches {
    private static final int MAX_DECOMPRESSED_BYTES = 256 << 20;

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

    public static boolean forEachRecord(TopicPartition partition, RecordBatch batch, Predicate<Record> visitor) {
        boolean[] goOn = {true};
        try {
            Records.forEach(batch, MAX_DECOMPRESSED_BYTES, record -> goOn[0] = goOn[0] && visitor.test(record));
        } catch (InvalidBatchException e) {
            throw ClientException.fatal("reading " + partition + ": " + e.getMessage());
        }
        return goOn[0];
    }
}
