package io.flotilla.log.producer;

import io.flotilla.wire.record.RecordBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * What is known of one idempotent producer in one log: its newest batches, oldest first. All those not known to be
 * committed are kept, so that a truncation can take them back exactly, and before them the newest {@link #REMEMBERED}.
 */
final class Producer {
    /** Batches that can be told when repeated: as many as a client keeps in flight (KIP-98). */
    static final int REMEMBERED = 5;

    // Estimates. The first includes the producer's place in its log's table, and the last the list of markers.
    private static final int OWN_BYTES = 112;
    private static final int BATCH_BYTES = 60;
    private static final int MARKER_BYTES = 96;

    final long id;
    /** When the newest batch came, by the clock of this broker, in milliseconds. */
    long lastSeenMs;

    /** Neighbours in the order of {@link #lastSeenMs}. */
    Producer older;

    Producer newer;

    /**
     * The first {@link #size} are in use, in rising order of index and of offset. One whose {@link ProducedBatch#before} is not 0
     * {@linkplain ProducedBatch#continues continues} the one before it.
     */
    private ProducedBatch[] batches = new ProducedBatch[2];

    private int size;

    /** Its markers, oldest first: the newest one known to be committed, and all after it. Null until it has one. */
    private List<ProducedMarker> markers;

    Producer(long id) {
        this.id = id;
    }

    boolean isEmpty() {
        return size == 0 && lastMarker() == null;
    }

    /** About how much heap it takes; 0 while it is empty. */
    int heapBytes() {
        int entries = size * BATCH_BYTES + (markers == null ? 0 : markers.size() * MARKER_BYTES);
        return entries == 0 ? 0 : OWN_BYTES + entries;
    }

    boolean hasBatches() {
        return size > 0;
    }

    /** Its newest marker, or null. */
    ProducedMarker lastMarker() {
        return markerUpTo(Long.MAX_VALUE);
    }

    /** Its newest marker up to an index, or null. */
    ProducedMarker markerUpTo(long index) {
        for (int i = markers == null ? -1 : markers.size() - 1; i >= 0; i--) {
            if (markers.get(i).index() <= index) {
                return markers.get(i);
            }
        }
        return null;
    }

    private boolean endsWithMarker() {
        ProducedMarker marker = lastMarker();
        return marker != null && (size == 0 || marker.index() > last().index());
    }

    /** The epoch of its newest batch or marker. */
    short epoch() {
        return endsWithMarker() ? lastMarker().epoch() : last().epoch();
    }

    /** The index of its newest batch or marker. */
    long lastIndex() {
        return endsWithMarker() ? lastMarker().index() : last().index();
    }

    /** The timestamp of its newest batch or marker. */
    long lastTimestamp() {
        return endsWithMarker() ? lastMarker().timestamp() : last().timestamp();
    }

    /** The last sequence number of its current epoch, or {@link RecordBatch#NO_SEQUENCE}. */
    int lastSequence() {
        return size > 0 && last().epoch() == epoch() ? last().lastSequence() : RecordBatch.NO_SEQUENCE;
    }

    void add(ProducedMarker marker, long committedIndex) {
        if (markers == null) {
            markers = new ArrayList<>(2);
        }
        while (markers.size() > 1 && markers.get(1).index() <= committedIndex) {
            markers.remove(0);
        }
        markers.add(marker);
    }

    ProducedBatch last() {
        return batches[size - 1];
    }

    /** The newest {@link #REMEMBERED} batches at most of those up to an index, oldest first. */
    List<ProducedBatch> remembered(long upToIndex) {
        int end = size;
        while (end > 0 && batches[end - 1].index() > upToIndex) {
            end--;
        }
        return List.of(Arrays.copyOfRange(batches, Math.max(0, end - REMEMBERED), end));
    }

    /** Passes all batches kept, oldest first. */
    void forEach(Consumer<ProducedBatch> visitor) {
        for (int i = 0; i < size; i++) {
            visitor.accept(batches[i]);
        }
    }

    /** How many records are known to come, one sequence number after the other, before a batch that is to be added. */
    int before(short epoch, int firstSequence) {
        boolean isNext = size > 0
                && last().epoch() == epoch
                && firstSequence == RecordBatch.addToSequence(last().lastSequence(), 1);
        return isNext ? last().beforeNext() : 0;
    }

    void add(ProducedBatch batch, long committedIndex) {
        int excess = 0;
        while (excess + REMEMBERED < size && batches[excess + REMEMBERED].index() <= committedIndex) {
            excess++;
        }
        if (excess > 0) {
            dropOldest(excess);
            assert size >= REMEMBERED && batches[REMEMBERED - 1].index() <= committedIndex
                    : "producer " + id + " keeps fewer than " + REMEMBERED + " batches up to index " + committedIndex;
        }
        if (size == batches.length) {
            batches = Arrays.copyOf(batches, size * 2);
        }
        batches[size++] = batch;
    }

    void truncateFrom(long index) {
        if (markers != null) {
            markers.removeIf(marker -> marker.index() >= index);
        }
        while (size > 0 && batches[size - 1].index() >= index) {
            batches[--size] = null;
        }
    }

    /** The same batch, if it is one of those kept of the producer's present epoch. */
    ProducedBatch find(int firstSequence, int lastSequence) {
        short epoch = last().epoch();
        for (int i = size - 1; i >= 0 && batches[i].epoch() == epoch; i--) {
            ProducedBatch batch = batches[i];
            if (batch.firstSequence() == firstSequence && batch.lastSequence() == lastSequence) {
                return batch;
            }
        }
        return null;
    }

    /** Whether the producer's present epoch wrote these sequence numbers before all that is kept of it: they are committed. */
    boolean wroteLongAgo(int firstSequence, int lastSequence) {
        int oldest = size - 1;
        while (oldest > 0 && batches[oldest - 1].epoch() == last().epoch()) {
            oldest--;
        }
        return batches[oldest].follows(firstSequence, lastSequence);
    }

    private void dropOldest(int count) {
        System.arraycopy(batches, count, batches, 0, size - count);
        Arrays.fill(batches, size - count, size, null);
        size -= count;
    }
}
