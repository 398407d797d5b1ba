package io.flotilla.log.segment;

import io.flotilla.wire.record.BatchHeader;
import io.flotilla.wire.record.RecordBatch;

/**
 * Which batches a reader wants, and how far it has come: whole batches, from the one that holds an index up to another index,
 * of the kinds that the reader gets. Used once; not thread-safe.
 */
public final class Selection {
    /** The kinds of batches that a reader gets. */
    public enum Content {
        /** Every entry as it is stored, for replication and repair. */
        ENTRIES,
        /** Every batch that takes offsets, empty or not, for readers inside the broker. */
        BATCHES,
        /**
         * What Kafka sends a consumer: batches with records. An empty batch is included only if it ends the range, where nothing
         * else would move the consumer to the end offset. Many clients fail on other empty batches.
         */
        RECORDS
    }

    private final long fromIndex;
    private final long lastIndex;
    private final int maxBytes;
    private final boolean atLeastOne;
    private final Content content;

    private int bytes;
    private long firstIndex;
    private long passedIndex;
    private boolean full;

    /**
     * @param fromIndex the first batch wanted holds this index
     * @param lastIndex no batch wanted ends after this index
     * @param maxBytes take no more than this
     * @param atLeastOne take one batch even if it is larger
     */
    public Selection(long fromIndex, long lastIndex, int maxBytes, boolean atLeastOne, Content content) {
        this.fromIndex = fromIndex;
        this.lastIndex = lastIndex;
        this.maxBytes = maxBytes;
        this.atLeastOne = atLeastOne;
        this.content = content;
        this.firstIndex = fromIndex;
        this.passedIndex = fromIndex - 1;
    }

    /** Index of the last record of a batch, or of a Raft entry, that begins at an index. */
    public static long lastIndexOf(BatchHeader batch, long index) {
        return batch.isRaftEntry() ? index : index + batch.offsetCount() - 1;
    }

    /** See {@link #lastIndexOf(BatchHeader, long)}. */
    public static long lastIndexOf(RecordBatch batch, long index) {
        return lastIndexOf(BatchHeader.of(batch), index);
    }

    /** Whether a batch that ends at an index lies before what is wanted. */
    public boolean isBefore(long last) {
        return last < fromIndex;
    }

    /** Whether nothing more is wanted, from the batch on that ends at an index. */
    public boolean endsBefore(BatchHeader batch, long last) {
        if (last > lastIndex) {
            return true;
        }
        full = isWanted(batch, last) && !fits(batch);
        return full;
    }

    private boolean fits(BatchHeader batch) {
        return bytes + (long) batch.sizeInBytes() <= maxBytes || atLeastOne && bytes == 0;
    }

    /** Whether a batch that ends at an index is to be taken, not stepped around. */
    public boolean isWanted(BatchHeader batch, long last) {
        return switch (content) {
            case ENTRIES -> true;
            case BATCHES -> !batch.isRaftEntry();
            case RECORDS -> !batch.isRaftEntry() && (batch.recordCount() > 0 || last == lastIndex);
        };
    }

    /** Passes a batch, taken or stepped around. */
    public void pass(BatchHeader batch, long first, long last) {
        if (isWanted(batch, last)) {
            firstIndex = bytes == 0 ? first : firstIndex;
            bytes += batch.sizeInBytes();
        }
        passedIndex = last;
    }

    /** Whether there was a batch that no longer fitted. */
    public boolean isFull() {
        return full;
    }

    /** Bytes taken. */
    public int bytes() {
        return bytes;
    }

    /** Index of the first entry taken. */
    public long firstIndex() {
        return firstIndex;
    }

    /** Last index passed, taken or stepped around. */
    public long passedIndex() {
        return passedIndex;
    }
}
