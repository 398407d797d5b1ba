package io.flotilla.log.compact;

import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.KeptRecords;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Consumer;

/**
 * Decides what of a batch stays. A record stays if it is the newest of its key, as far as the map of keys reaches, and all
 * after that. A tombstone that is the newest stays for a time: its batch is given the end of that time when this log's
 * compaction meets it first (KIP-534), and then until every replica has it and nothing that it deletes, for one that lacks it would keep that.
 * Records without a key cannot be the newest of anything and go, as in Kafka. A batch that cannot be opened or
 * rebuilt stays: it would grow too much, or is from a version that stored compressed batches unchecked.
 *
 * <p>Batches of aborted transactions go, and those of committed ones lose their transactional bit. A marker therefore decides nothing
 * once every replica has compacted past it, and then goes like a tombstone. Not thread-safe.
 */
final class BatchCleaner {

    private static final long NO_TOMBSTONE = Long.MAX_VALUE;

    private final CompactionPlan plan;
    private final KeyScan keys;
    private final AbortedBatches aborted;
    private final long[] remembered;
    /** The map tells nothing of records from here on. */
    private final long mapEnd;

    private final KeyedRecords records;
    private final RecordBatch written = new RecordBatch();
    private final BitSet kept = new BitSet();
    /** Offset of the first tombstone that stays in the batch at hand, or {@link #NO_TOMBSTONE}. */
    private long firstTombstone;

    private KeptTombstone nextTombstone = KeptTombstone.NONE;
    private int unreadableBatches;
    private long keptRecords;
    private long removedRecords;

    BatchCleaner(CompactionPlan plan, KeyScan keys, AbortedBatches aborted) {
        this.plan = plan;
        this.keys = keys;
        this.records = new KeyedRecords(plan.secret());
        this.aborted = aborted;
        this.mapEnd = keys.end();
        this.remembered = plan.producerBatches().clone();
        Arrays.sort(remembered);
    }

    /** Adds what stays of a batch to a file; whether anything is different from before. */
    boolean clean(RecordBatch batch, CompactedFile target) throws IOException {
        if (batch.isRaftEntry() || batch.baseOffset() >= mapEnd) {
            target.keep(batch);
            return false;
        }
        if (batch.isControl()) {
            return cleanMarker(batch, target);
        }
        if (EmptyBatch.is(batch) || aborted.contains(batch)) {
            return removeUnlessRemembered(batch, target);
        }
        int replaced = keys.replacedIn(batch);
        if (replaced == 0) {
            count(batch, batch.recordCount());
            return keepRecords(batch, target);
        }
        boolean holdsLastRecord = batch.baseOffset() <= plan.lastOffset() && plan.lastOffset() <= batch.lastOffset();
        if (replaced == batch.recordCount() && !holdsLastRecord) {
            count(batch, 0);
            return removeUnlessRemembered(batch, target);
        }
        return cleanRecords(batch, target);
    }

    private void count(RecordBatch batch, int survivors) {
        keptRecords += survivors;
        removedRecords += batch.recordCount() - survivors;
    }

    /** Whether the next compaction should {@linkplain CompactionPlan#filtersKeys filter keys}. */
    boolean callsForFilter() {
        return keys.callsForFilter(keptRecords, removedRecords);
    }

    private boolean cleanRecords(RecordBatch batch, CompactedFile target) throws IOException {
        try {
            choose(batch, target);
            count(batch, kept.cardinality());
            boolean keepsTombstones = firstTombstone != NO_TOMBSTONE && batch.lastOffset() < mapEnd;
            boolean setsHorizon = keepsTombstones && isMetFirst(batch);
            long expiresMs = setsHorizon ? plan.deleteHorizon() : batch.deleteHorizon();
            if (keepsTombstones && expiresMs < nextTombstone.horizonMs()) {
                nextTombstone = new KeptTombstone(firstTombstone, expiresMs);
            }
            if (kept.isEmpty()) {
                return removeUnlessRemembered(batch, target);
            }
            if (kept.cardinality() == batch.recordCount() && !setsHorizon) {
                return keepRecords(batch, target);
            }
            long horizon = setsHorizon ? plan.deleteHorizon() : RecordBatch.NO_TIMESTAMP;
            put(batch, target, out -> KeptRecords.write(batch, kept, horizon, out));
            return true;
        } catch (InvalidBatchException e) {
            unreadableBatches++;
            return keepRecords(batch, target);
        }
    }

    /** Keeps all records of a batch; returns whether its header changed. */
    private boolean keepRecords(RecordBatch batch, CompactedFile target) throws IOException {
        put(batch, target, out -> out.writeBytes(batch.buffer(), batch.position(), batch.sizeInBytes()));
        return losesTransactionalBit(batch);
    }

    private void put(RecordBatch batch, CompactedFile target, Consumer<ByteBuf> writer) throws IOException {
        target.put(out -> {
            int start = out.writerIndex();
            writer.accept(out);
            if (losesTransactionalBit(batch)) {
                written.wrap(out, start).clearTransactional();
            }
        });
    }

    /** A batch that the map covers only in part waits for the next pass, which gives its tombstones their horizon. */
    private boolean losesTransactionalBit(RecordBatch batch) {
        return batch.isTransactional() && batch.lastOffset() < mapEnd;
    }

    /** The horizon gives a reader that has seen the transaction's records the time to reach the marker. */
    private boolean cleanMarker(RecordBatch marker, CompactedFile target) throws IOException {
        long offset = marker.baseOffset();
        boolean metFirst = isMetFirst(marker);
        long horizon = metFirst ? plan.deleteHorizon() : marker.deleteHorizon();
        if (!isRemembered(marker)) {
            boolean expired = !plan.retainsMarkers() || plan.nowMs() >= horizon;
            if (!metFirst && expired && offset < plan.markersBelow() && offset != plan.lastOffset()) {
                target.remove(marker);
                target.purged(offset);
                return true;
            }
            if (horizon < nextTombstone.horizonMs()) {
                nextTombstone = new KeptTombstone(offset, horizon);
            }
        }
        if (metFirst) {
            kept.clear();
            kept.set(0);
            target.put(out -> KeptRecords.write(marker, kept, horizon, out));
        } else {
            target.keep(marker);
        }
        return metFirst;
    }

    /** Of the tombstones and markers kept so far, the one that expires first. */
    KeptTombstone nextTombstone() {
        return nextTombstone;
    }

    /** Batches that could not be opened. */
    int unreadableBatches() {
        return unreadableBatches;
    }

    private void choose(RecordBatch batch, CompactedFile target) {
        kept.clear();
        firstTombstone = NO_TOMBSTONE;
        boolean expired = !isMetFirst(batch) && plan.nowMs() >= batch.deleteHorizon();
        records.forEach(batch, record -> {
            if (stays(record, expired)) {
                kept.set(record.index());
                if (!record.hasValue()) {
                    firstTombstone = Math.min(firstTombstone, record.offset());
                }
            } else if (expired && !record.hasValue()) {
                target.purged(record.offset());
            }
            return true;
        });
    }

    /**
     * Whether no compaction of this log has given the batch the end of its tombstones' time. One that was copied from a
     * replica that had compacted it brings that one's, but until now this log has shown readers what its tombstones delete.
     */
    private boolean isMetFirst(RecordBatch batch) {
        return !batch.hasDeleteHorizon() || batch.lastOffset() >= plan.firstDirtyOffset();
    }

    private boolean stays(KeyedRecords.Entry record, boolean expired) {
        if (record.offset() >= mapEnd || record.offset() == plan.lastOffset()) {
            return true;
        }
        if (!record.hasKey() || keys.isReplaced(record)) {
            return false;
        }
        return record.hasValue() || !expired || record.offset() >= plan.tombstonesBelow();
    }

    private boolean isRemembered(RecordBatch batch) {
        return batch.hasProducerId() && Arrays.binarySearch(remembered, batch.baseOffset()) >= 0;
    }

    private boolean removeUnlessRemembered(RecordBatch batch, CompactedFile target) throws IOException {
        if (!isRemembered(batch)) {
            target.remove(batch);
            return batch.hasProducerId() || !EmptyBatch.is(batch);
        }
        if (EmptyBatch.is(batch)) {
            target.keep(batch);
            return false;
        }
        target.put(out -> EmptyBatch.writeHeaderOf(batch, out));
        return true;
    }
}
