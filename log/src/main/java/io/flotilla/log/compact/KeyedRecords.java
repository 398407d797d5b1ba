package io.flotilla.log.compact;

import io.flotilla.log.model.HashSecret;
import io.flotilla.wire.record.FieldSink;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordProbe.Field;
import io.flotilla.wire.record.RecordReader;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Streams batches, and reduces each record to what compaction needs, so that no key or value is held in memory. Not thread-safe. */
@NullMarked
final class KeyedRecords implements FieldSink {
    /**
     * One record.
     *
     * @param index its number in the batch
     * @param key valid only during the visit, and only if it has a key
     */
    record Entry(int index, long offset, boolean hasKey, KeyDigest key, boolean hasValue) {}

    private final KeyDigest digest;
    private boolean inKey;
    private boolean hasKey;
    private boolean hasValue;

    KeyedRecords(HashSecret secret) {
        this.digest = new KeyDigest(secret);
    }

    /**
     * Passes the records of a batch until the visitor refuses one, and returns whether it took all.
     *
     * @throws InvalidBatchException at the first record that cannot be read
     */
    boolean forEach(RecordBatch batch, Predicate<Entry> visitor) {
        try (RecordReader record = new RecordReader(batch)) {
            while (record.next()) {
                digest.reset();
                record.readFields(this);
                if (!visitor.test(new Entry(record.index(), record.offset(), hasKey, digest.finish(), hasValue))) {
                    return false;
                }
            }
            return true;
        }
    }

    @Override
    public void begin(Field field, int length) {
        inKey = field == Field.KEY;
        if (inKey) {
            hasKey = length >= 0;
        } else if (field == Field.VALUE) {
            hasValue = length >= 0;
        }
    }

    @Override
    public void accept(byte[] bytes, int offset, int length) {
        if (inKey) {
            digest.update(bytes, offset, length);
        }
    }
}
