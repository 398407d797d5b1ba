package io.flotilla.log.segment;

import io.flotilla.log.index.TermStart;
import io.flotilla.wire.record.BatchHeader;
import io.flotilla.wire.record.RecordBatch;
import java.util.List;

/**
 * What must be true of consecutive batches and their checksums do not cover: each begins where the one before it ended, and
 * has the term that belongs there. Not thread-safe.
 */
public final class Places {
    private final List<TermStart> terms;
    private long index;
    private long offset;

    // The term at the index, and the next one to look at. A search for each batch would make reads slower with every
    // election.
    private int term;
    private int nextTerm;

    /**
     * @param index index of the first entry of the first batch to come
     * @param offset base offset of that batch
     * @param terms the term of that batch and those that begin after it
     */
    public Places(long index, long offset, List<TermStart> terms) {
        this.index = index;
        this.offset = offset;
        this.terms = terms;
    }

    /** What is wrong with a batch at the place that is reached, or null. */
    public String problemOf(RecordBatch batch) {
        return problemOf(BatchHeader.of(batch));
    }

    /** See {@link #problemOf(RecordBatch)}. */
    public String problemOf(BatchHeader batch) {
        if (batch.baseOffset() != offset) {
            return "base offset " + batch.baseOffset() + " where " + offset + " belongs";
        }
        while (nextTerm < terms.size() && terms.get(nextTerm).index() <= index) {
            term = terms.get(nextTerm++).term();
        }
        if (batch.partitionLeaderEpoch() != term) {
            return "term " + batch.partitionLeaderEpoch() + " where " + term + " belongs";
        }
        return null;
    }

    /** Goes on to the place after a batch. */
    public void pass(RecordBatch batch) {
        pass(BatchHeader.of(batch));
    }

    /** See {@link #pass(RecordBatch)}. */
    public void pass(BatchHeader batch) {
        index = Selection.lastIndexOf(batch, index) + 1;
        offset = batch.nextOffset();
    }

    /** Index of the entry that belongs at the place that is reached. */
    public long index() {
        return index;
    }

    /** Offset of the record that belongs there, or of the next one after Raft's entries. */
    public long offset() {
        return offset;
    }
}
