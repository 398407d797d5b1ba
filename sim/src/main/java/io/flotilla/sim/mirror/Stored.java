package io.flotilla.sim.mirror;

import io.flotilla.sim.workloads.KeyedRecords;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import io.flotilla.wire.record.TransactionMarker;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a copy must keep of a record or marker.
 *
 * @param id unique among records; {@link #COMMIT} or {@link #ABORT} for a marker
 * @param key null for a marker
 */
record Stored(
        long offset,
        String id,
        @Nullable String key,
        long timestamp,
        int valueHash,
        boolean isTombstone,
        long producerId,
        short producerEpoch) {
    private static final String COMMIT = "commit";
    private static final String ABORT = "abort";
    private static final int MAX_BATCH_BYTES = 1 << 20;

    static List<Stored> of(RecordBatch batch) {
        List<Stored> all = new ArrayList<>();
        if (batch.recordCount() > 0) {
            Records.forEach(
                    batch,
                    MAX_BATCH_BYTES,
                    record -> all.add(new Stored(
                            record.offset(),
                            !batch.isControl()
                                    ? KeyedRecords.id(record)
                                    : TransactionMarker.parse(batch).commit() ? COMMIT : ABORT,
                            batch.isControl() ? null : record.keyText(),
                            record.timestamp(),
                            Objects.hashCode(record.value()),
                            record.value() == null,
                            batch.producerId(),
                            batch.producerEpoch())));
        }
        return all;
    }

    boolean isMarker() {
        return key == null;
    }

    boolean isCommit() {
        return id.equals(COMMIT);
    }
}
