package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.log.StoredRecords;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Tells how far a saved log has whole transactions. Uploads end at the last stable offset, and a transaction that began below it may have
 * its marker above it. So a leader notes which last stable offset went with which high watermark. Not thread-safe.
 */
final class StableOffsets {
    /** Fewer samples only lower the answers. */
    private static final int MAX_SAMPLES = 128;

    /** Each transaction that begins below a value has its marker below the key. */
    private final NavigableMap<Long, Long> byHighWatermark = new TreeMap<>();

    /** Notes where a log stands now. */
    void sample(StoredRecords log) {
        add(log.lastStableOffset(), log.offsetAfter(log.committedIndex()));
    }

    void add(long lastStableOffset, long highWatermark) {
        byHighWatermark.put(highWatermark, lastStableOffset);
        if (byHighWatermark.size() > MAX_SAMPLES) {
            dropClosest();
        }
    }

    /** Keeps the first and the last sample, and spreads the others evenly. */
    private void dropClosest() {
        Long[] ends = byHighWatermark.keySet().toArray(Long[]::new);
        int closest = 1;
        for (int i = 2; i < ends.length - 1; i++) {
            if (ends[i + 1] - ends[i - 1] < ends[closest + 1] - ends[closest - 1]) {
                closest = i;
            }
        }
        byHighWatermark.remove(ends[closest]);
    }

    /** Drops what only logs that end below an offset would need. */
    void forgetBelow(long endOffset) {
        Long needed = byHighWatermark.floorKey(endOffset);
        if (needed != null) {
            byHighWatermark.headMap(needed).clear();
        }
    }

    /** Returns an offset below which a log with this end has the marker of every transaction, or {@link SavedPartition#UNKNOWN}. */
    long at(long endOffset) {
        Map.Entry<Long, Long> sample = byHighWatermark.floorEntry(endOffset);
        return sample == null ? SavedPartition.UNKNOWN : sample.getValue();
    }

    /** Returns an end from which a log has the markers of all transactions below an offset. A sample must have reached that offset. */
    long endCovering(long offset) {
        return byHighWatermark.entrySet().stream()
                .filter(sample -> sample.getValue() >= offset)
                .findFirst()
                .orElseThrow()
                .getKey();
    }
}
