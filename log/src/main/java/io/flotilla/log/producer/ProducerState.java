package io.flotilla.log.producer;

import io.flotilla.log.model.Deadlines;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The idempotent producers of one log (KIP-98): what each appended last, so that a repeated batch is told from a new one and
 * a gap is noticed. It follows the log: every batch appended counts, committed or not, and a truncation takes its batches
 * back exactly. Transaction markers raise epochs and count as activity. Not thread-safe.
 */
public final class ProducerState {
    /** Answer to {@link #check}. */
    public sealed interface Check {
        /** It may be appended. */
        record Ok() implements Check {}

        /** It is already in the log at these offsets: answer the producer as then, once the last one is committed. */
        record Duplicate(long baseOffset, long lastOffset, long timestamp) implements Check {}

        /**
         * It is in the log and committed, too long ago to tell where: DUPLICATE_SEQUENCE_NUMBER, which producers take for
         * success. It comes about when a producer goes on with the next leader while the last one still owes it an answer.
         */
        record OldDuplicate() implements Check {}

        /** A sequence number was left out: OUT_OF_ORDER_SEQUENCE_NUMBER. */
        record OutOfOrder(int expected) implements Check {}

        /** The producer has never written here, or was forgotten, and what it sent before may still be to come. */
        record NotTheFirst() implements Check {}

        /** A newer incarnation of the producer has written: INVALID_PRODUCER_EPOCH. */
        record StaleEpoch(short currentEpoch) implements Check {}
    }

    /**
     * One producer, for DescribeProducers.
     *
     * @param lastSequence -1 if a marker began its epoch and no batch has followed
     * @param lastTimestamp largest timestamp of its last batch or marker
     */
    public record Description(long producerId, short epoch, int lastSequence, long lastTimestamp) {}

    private static final Check OK = new Check.Ok();
    private static final Check OLD_DUPLICATE = new Check.OldDuplicate();
    private static final Check NOT_THE_FIRST = new Check.NotTheFirst();

    /** What an entry has cleared, kept until that entry is committed. */
    private record Cleared(
            long index,
            ProducerTable producers,
            Producer oldest,
            Producer newest,
            List<Transactions.Undecided> transactions) {}

    /** By index, each above {@link #committedIndex} and at most {@link #lastIndex}. */
    private final List<Cleared> cleared = new ArrayList<>(0);

    /** Exactly the producers in the list from {@link #oldest} to {@link #newest}. Each has a batch or a marker. */
    private ProducerTable producers = new ProducerTable();

    /** The ends of the list of producers, in the order of their last appends. Both are null exactly while there is no producer. */
    private Producer oldest;

    private Producer newest;
    private final Transactions transactions = new Transactions();

    /** The sum of {@link Producer#heapBytes}. */
    private long heapBytes;

    /** The highest offset of a marker whose producer has expired, or -1. Never falls: only committed markers expire. */
    private long expiredMarkerOffset = -1;

    // Only assertions read the next three. They leave out what a snapshot brought, because that is input.

    /** No batch, marker or {@link #clear} has a higher index, and the next one has. Only a truncation lowers it. */
    private long lastIndex = -1;

    /** The next batch or marker begins at or after this offset. Only a truncation lowers it. */
    private long endOffset;

    /** No truncation reaches this index. Never falls. */
    private long committedIndex = -1;

    /**
     * Whether a batch may be appended now. A producer that is not known here begins with sequence number 0: what it sent before
     * may have met a broker that did not lead yet, and is still to come again (KAFKA-15591).
     */
    public Check check(long producerId, short epoch, int firstSequence, int lastSequence) {
        Producer producer = producers.get(producerId);
        if (producer == null) {
            return firstSequence == 0 ? OK : NOT_THE_FIRST;
        }
        if (epoch < producer.epoch()) {
            return new Check.StaleEpoch(producer.epoch());
        }
        if (!producer.hasBatches() && epoch == producer.epoch()) {
            return firstSequence == 0 ? OK : NOT_THE_FIRST;
        }
        if (!producer.hasBatches() || epoch > producer.last().epoch()) {
            return firstSequence == 0 ? OK : new Check.OutOfOrder(0);
        }
        int expected = RecordBatch.addToSequence(producer.last().lastSequence(), 1);
        if (firstSequence == expected) {
            return OK;
        }
        ProducedBatch same = producer.find(firstSequence, lastSequence);
        if (same != null) {
            return new Check.Duplicate(same.baseOffset(), same.lastOffset(), same.timestamp());
        }
        return producer.wroteLongAgo(firstSequence, lastSequence) ? OLD_DUPLICATE : new Check.OutOfOrder(expected);
    }

    /**
     * Notes a batch or marker appended with this index for its last record, if it has a producer. Indexes and offsets must rise.
     * Sequence numbers and epochs need not: compaction leaves gaps, a forgotten producer starts again, and only a leader runs
     * {@link #check}.
     */
    public void append(RecordBatch batch, long lastIndex, long committedIndex, long nowMs) {
        if (!batch.hasProducerId()) {
            return;
        }
        assert batch.baseOffset() >= endOffset : "offset " + batch.baseOffset() + " in a log that ends at " + endOffset;
        advance(lastIndex - batch.lastOffsetDelta(), lastIndex);
        endOffset = batch.nextOffset();
        if (batch.isControl()) {
            appendMarker(batch, lastIndex, committedIndex, nowMs);
            return;
        }
        if (batch.isTransactional()) {
            transactions.appendBatch(batch.producerId(), batch.baseOffset(), nowMs);
        }
        Producer producer = seen(batch.producerId(), nowMs);
        ProducedBatch produced = new ProducedBatch(
                lastIndex,
                batch.producerEpoch(),
                batch.baseSequence(),
                batch.lastSequence(),
                batch.baseOffset(),
                batch.maxTimestamp(),
                producer.before(batch.producerEpoch(), batch.baseSequence()));
        assert produced.before() == 0 || produced.continues(producer.last())
                : produced + " hides a gap in the sequence after " + producer.last();
        heapBytes -= producer.heapBytes();
        producer.add(produced, committedIndex);
        heapBytes += producer.heapBytes();
    }

    private void advance(long first, long last) {
        assert first > lastIndex && first > committedIndex
                : "index " + first + " after " + lastIndex + ", committed to " + committedIndex;
        lastIndex = last;
    }

    private void appendMarker(RecordBatch batch, long index, long committedIndex, long nowMs) {
        TransactionMarker marker = TransactionMarker.parse(batch);
        ProducedMarker produced = new ProducedMarker(
                index, batch.baseOffset(), marker.producerEpoch(), marker.coordinatorEpoch(), batch.maxTimestamp());
        Producer producer = seen(marker.producerId(), nowMs);
        heapBytes -= producer.heapBytes();
        producer.add(produced, committedIndex);
        heapBytes += producer.heapBytes();
        transactions.appendMarker(marker.producerId(), batch.baseOffset(), marker.commit());
    }

    /** The open and aborted transactions. {@link #append} adds to them; the log reports commits and truncations to them itself. */
    public Transactions transactions() {
        return transactions;
    }

    /** The transactions without a marker, oldest first. */
    public List<OpenTransaction> openTransactions() {
        return transactions.open().stream()
                .map(open -> new OpenTransaction(
                        open.producerId,
                        (short) Math.max(0, epoch(open.producerId)),
                        coordinatorEpoch(open.producerId),
                        open.firstOffset,
                        open.startedMs))
                .toList();
    }

    /** A producer's current epoch, or -1 if it is unknown. */
    public short epoch(long producerId) {
        Producer producer = producers.get(producerId);
        return producer == null ? RecordBatch.NO_PRODUCER_EPOCH : producer.epoch();
    }

    /** The coordinator epoch of a producer's last marker, or -1. */
    public int coordinatorEpoch(long producerId) {
        Producer producer = producers.get(producerId);
        ProducedMarker marker = producer == null ? null : producer.lastMarker();
        return marker == null ? -1 : marker.coordinatorEpoch();
    }

    /** False only if the producer has no marker from an offset on. The offset must have been the log's end since it was opened. */
    public boolean mayHaveMarkerFrom(long producerId, long offset) {
        Producer producer = producers.get(producerId);
        ProducedMarker marker = producer == null ? null : producer.lastMarker();
        return (marker == null ? expiredMarkerOffset : marker.offset()) >= offset;
    }

    /** A producer, new or known, that is now the one seen last. */
    Producer seen(long producerId, long nowMs) {
        Producer producer = producers.get(producerId);
        if (producer == null) {
            producer = new Producer(producerId);
            producers.add(producer);
        } else {
            unlink(producer);
        }
        producer.lastSeenMs = nowMs;
        linkAsNewest(producer);
        return producer;
    }

    /**
     * Forgets all producers and open transactions as of the entry at an index. Aborted ranges stay, and the open transactions hold the
     * last stable offset until the entry is {@linkplain #committed committed}.
     */
    public void clear(long index) {
        advance(index, index);
        cleared.add(new Cleared(index, producers, oldest, newest, transactions.abandonOpen()));
        producers = new ProducerTable();
        oldest = null;
        newest = null;
        heapBytes = 0;
    }

    /** No truncation can undo a {@link #clear} up to this index any more. */
    public void committed(long index) {
        assert index >= committedIndex : "the commit falls from " + committedIndex + " to " + index;
        committedIndex = index;
        while (!cleared.isEmpty() && cleared.get(0).index() <= index) {
            transactions.forget(cleared.remove(0).transactions());
        }
    }

    /** Takes back the batches that end at or after an index, and each {@link #clear} from there on. */
    public void truncateFrom(long index) {
        assert index > committedIndex : "truncation from " + index + ", committed to " + committedIndex;
        if (index <= lastIndex) {
            // An index takes at most one offset.
            endOffset -= lastIndex - index + 1;
            lastIndex = index - 1;
        }
        while (!cleared.isEmpty() && cleared.get(cleared.size() - 1).index() >= index) {
            Cleared undone = cleared.remove(cleared.size() - 1);
            producers = undone.producers();
            oldest = undone.oldest();
            newest = undone.newest();
            transactions.resume(undone.transactions());
        }
        for (Producer producer = oldest; producer != null; ) {
            Producer next = producer.newer;
            producer.truncateFrom(index);
            if (producer.isEmpty()) {
                remove(producer);
            }
            assert producer.isEmpty() || producer.lastIndex() < index
                    : "producer " + producer.id + " keeps index " + producer.lastIndex() + " after a cut at " + index;
            producer = next;
        }
        recount();
    }

    void recount() {
        heapBytes = producers.values().stream().mapToLong(Producer::heapBytes).sum();
    }

    /** About how much heap the producers take. */
    public long heapBytes() {
        return heapBytes;
    }

    /**
     * Forgets producers silent for longer than {@code expirationMs}, and those silent for longest beyond {@code most}. A producer with
     * an open transaction stays.
     */
    public void expire(long nowMs, long expirationMs, int most, long committedIndex) {
        expire(nowMs, expirationMs, most, committedIndex, Integer.MAX_VALUE);
    }

    /** Like {@link #expire(long, long, int, long)}, but forgets at most {@code maxCount} producers. Returns how many it forgot. */
    public int expire(long nowMs, long expirationMs, int most, long committedIndex, int maxCount) {
        if (oldest != null && oldest.lastSeenMs > nowMs) {
            // The clock was ahead, and was set back. One seen then must not keep all others here for as long.
            for (Producer producer = oldest; producer != null; producer = producer.newer) {
                producer.lastSeenMs = Math.min(producer.lastSeenMs, nowMs);
            }
        }
        int count = 0;
        Producer next = oldest;
        while (next != null
                && count < maxCount
                && next.lastIndex() <= committedIndex
                && (nowMs - next.lastSeenMs > expirationMs || producers.size() > most)) {
            Producer producer = next;
            next = producer.newer;
            if (!transactions.isOpen(producer.id)) {
                ProducedMarker marker = producer.lastMarker();
                expiredMarkerOffset = Math.max(expiredMarkerOffset, marker == null ? -1 : marker.offset());
                remove(producer);
                count++;
            }
        }
        producers.shrink();
        assert heapBytes >= 0 && (oldest == null) == (producers.size() == 0) && (oldest == null) == (newest == null)
                : producers.size() + " producers of " + heapBytes + " bytes do not match their list";
        return count;
    }

    /** The time from which {@link #expire} may forget a producer. */
    public long nextExpiryMs(long nowMs, long expirationMs, int most) {
        if (oldest == null) {
            return Deadlines.NEVER;
        }
        return producers.size() > most ? nowMs : Deadlines.after(oldest.lastSeenMs + 1, expirationMs);
    }

    /**
     * Base offsets, in no order, of all batches remembered: with what they say of their producers, they tell repeated ones. Includes
     * each producer's last committed marker, which fences its older epochs.
     */
    public long[] batchOffsets(long committedIndex) {
        LongStream.Builder offsets = LongStream.builder();
        for (Producer producer = oldest; producer != null; producer = producer.newer) {
            producer.forEach(batch -> offsets.add(batch.baseOffset()));
            ProducedMarker marker = producer.markerUpTo(committedIndex);
            if (marker != null) {
                offsets.add(marker.offset());
            }
        }
        return offsets.build().toArray();
    }

    /** How many producers are known. */
    public int size() {
        return producers.size();
    }

    /** All producers, the one silent for longest first. */
    public List<Description> describe() {
        List<Description> result = new ArrayList<>(producers.size());
        for (Producer producer = oldest; producer != null; producer = producer.newer) {
            result.add(
                    new Description(producer.id, producer.epoch(), producer.lastSequence(), producer.lastTimestamp()));
        }
        return result;
    }

    /**
     * Writes the state as of an index: batches after it are left out.
     *
     * <p>Layout: unused int8, count int32; for each producer: id int64, last seen int64, batches int8; for
     * each batch: index int64, epoch int16, first and last sequence int32, base offset int64, timestamp int64, how many
     * records are known to come before it int32.
     */
    public void writeTo(ByteBuf out, long upToIndex) {
        ProducerCodec.write(out, oldest, upToIndex, false);
    }

    /** Whether {@link #writeTo} would lose markers or transactions. */
    public boolean hasTransactions() {
        for (Producer producer = oldest; producer != null; producer = producer.newer) {
            if (producer.lastMarker() != null) {
                return true;
            }
        }
        return !transactions.isEmpty();
    }

    /**
     * Writes like {@link #writeTo}, with each producer's last marker after its batches (present int8; index int64, offset int64, epoch
     * int16, coordinator epoch int32, timestamp int64), and the {@link Transactions} at the end.
     *
     * @param endOffset the offset after that index
     */
    public void writeWithTransactions(ByteBuf out, long upToIndex, long endOffset) {
        ProducerCodec.write(out, oldest, upToIndex, true);
        transactions.writeTo(out, endOffset);
    }

    /**
     * Reads what {@link #writeTo} wrote.
     *
     * @param before it says of each batch how many records are known to come before it
     */
    public static ProducerState readFrom(ByteBuf in, boolean before) {
        return ProducerCodec.read(in, before, false);
    }

    /** Reads what {@link #writeWithTransactions} wrote. */
    public static ProducerState readWithTransactions(ByteBuf in) {
        ProducerState state = ProducerCodec.read(in, true, true);
        state.transactions.readFrom(in);
        return state;
    }

    private void remove(Producer producer) {
        unlink(producer);
        producers.remove(producer);
        heapBytes -= producer.heapBytes();
    }

    private void unlink(Producer producer) {
        if (producer.older == null) {
            oldest = producer.newer;
        } else {
            producer.older.newer = producer.newer;
        }
        if (producer.newer == null) {
            newest = producer.older;
        } else {
            producer.newer.older = producer.older;
        }
        producer.older = null;
        producer.newer = null;
    }

    private void linkAsNewest(Producer producer) {
        producer.older = newest;
        if (newest == null) {
            oldest = producer;
        } else {
            newest.newer = producer;
        }
        newest = producer;
    }
}
