package io.flotilla.log.compact;

import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.wire.record.RecordBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Tells which batches belong to aborted transactions. Immutable. */
@NullMarked
final class AbortedBatches {
    /** Marker offsets by producer id and first offset. */
    private final Map<Long, NavigableMap<Long, Long>> markers = new HashMap<>();

    AbortedBatches(List<AbortedTransaction> aborted) {
        for (AbortedTransaction transaction : aborted) {
            markers.computeIfAbsent(transaction.producerId(), id -> new TreeMap<>())
                    .put(transaction.firstOffset(), transaction.markerOffset());
        }
    }

    /** Whether the batch holds aborted records; false for a marker. */
    boolean contains(RecordBatch batch) {
        NavigableMap<Long, Long> ofProducer = batch.isTransactional() ? markers.get(batch.producerId()) : null;
        Map.Entry<Long, Long> range = ofProducer == null ? null : ofProducer.floorEntry(batch.baseOffset());
        return range != null && batch.baseOffset() < range.getValue();
    }
}
