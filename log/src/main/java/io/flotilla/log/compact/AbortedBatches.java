package io.flotilla.log.compact;

import io.flotilla.log.index.AbortedSource;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.wire.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Tells which batches belong to aborted transactions. It holds those of one window of offsets at a time. Blocking; not thread-safe. */
@NullMarked
final class AbortedBatches {
    private static final int WINDOW_OFFSETS = 1 << 16;

    private final AbortedSource source;

    /** Marker offsets by producer id and first offset, of the transactions that overlap the window. */
    private final Map<Long, NavigableMap<Long, Long>> markers = new HashMap<>();

    private long windowStart;
    private long windowEnd;

    AbortedBatches(AbortedSource source) {
        this.source = source;
    }

    /**
     * Whether the batch holds aborted records; false for a marker.
     *
     * @throws UncheckedIOException if that cannot be found out now
     */
    boolean contains(RecordBatch batch) {
        if (!batch.isTransactional()) {
            return false;
        }
        long offset = batch.baseOffset();
        if (offset < windowStart || offset >= windowEnd) {
            load(offset);
        }
        NavigableMap<Long, Long> ofProducer = markers.get(batch.producerId());
        Map.Entry<Long, Long> range = ofProducer == null ? null : ofProducer.floorEntry(offset);
        return range != null && offset < range.getValue();
    }

    private void load(long offset) {
        markers.clear();
        windowEnd = windowStart;
        try {
            for (AbortedTransaction transaction : source.between(offset, offset + WINDOW_OFFSETS)) {
                markers.computeIfAbsent(transaction.producerId(), id -> new TreeMap<>())
                        .put(transaction.firstOffset(), transaction.markerOffset());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        windowStart = offset;
        windowEnd = offset + WINDOW_OFFSETS;
    }
}
