package io.flotilla.log;

import io.flotilla.log.index.TermStart;
import io.flotilla.log.model.RecordPosition;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/** A log as a plain list of entries: what a {@link PartitionLog} must be indistinguishable from. */
final class LogModel {
    /**
     * One batch or Raft entry.
     *
     * @param checksum of all its bytes
     * @param timestamps of its records
     */
    record Entry(
            long firstIndex,
            long lastIndex,
            int term,
            long baseOffset,
            long nextOffset,
            boolean raft,
            long checksum,
            List<Long> timestamps,
            ProducerState.Description producer) {

        boolean holds(long index) {
            return firstIndex <= index && index <= lastIndex;
        }
    }

    private static final int MOST_BATCH_BYTES = 1 << 20;

    private final List<Entry> entries;

    LogModel() {
        this.entries = new ArrayList<>();
    }

    private LogModel(List<Entry> entries) {
        this.entries = new ArrayList<>(entries);
    }

    LogModel copy() {
        return new LogModel(entries);
    }

    List<Entry> entries() {
        return entries;
    }

    long lastIndex() {
        return entries.isEmpty() ? 0 : entries.get(entries.size() - 1).lastIndex();
    }

    int lastTerm() {
        return entries.isEmpty() ? 0 : entries.get(entries.size() - 1).term();
    }

    long endOffset() {
        return entries.isEmpty() ? 0 : entries.get(entries.size() - 1).nextOffset();
    }

    long offsetAfter(long index) {
        return entries.stream()
                .filter(entry -> entry.lastIndex() <= index)
                .reduce((first, second) -> second)
                .map(Entry::nextOffset)
                .orElse(0L);
    }

    /** Parses stamped batches that follow an index. */
    static List<Entry> parse(ByteBuf batches, long firstIndex) {
        List<Entry> result = new ArrayList<>();
        // A copy, because a buffer that is watched for leaks is slow to read.
        ByteBuf bytes = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(batches));
        BatchCursor cursor = new BatchCursor().wrap(bytes);
        long index = firstIndex;
        BatchCursor.Step step = cursor.next();
        for (; step == BatchCursor.Step.BATCH; step = cursor.next()) {
            RecordBatch batch = cursor.batch();
            long last = batch.isRaftEntry() ? index : index + batch.offsetCount() - 1;
            CRC32C checksum = new CRC32C();
            checksum.update(bytes.nioBuffer(batch.position(), batch.sizeInBytes()));
            List<Long> timestamps = new ArrayList<>();
            if (!batch.isRaftEntry()) {
                Records.forEach(batch, MOST_BATCH_BYTES, record -> timestamps.add(record.timestamp()));
            }
            ProducerState.Description producer = !batch.hasProducerId()
                    ? null
                    : new ProducerState.Description(
                            batch.producerId(), batch.producerEpoch(), batch.lastSequence(), batch.maxTimestamp());
            result.add(new Entry(
                    index,
                    last,
                    batch.partitionLeaderEpoch(),
                    batch.baseOffset(),
                    batch.nextOffset(),
                    batch.isRaftEntry(),
                    checksum.getValue(),
                    timestamps,
                    producer));
            index = last + 1;
        }
        if (step != BatchCursor.Step.END) {
            throw new IllegalArgumentException("Not whole batches: " + step);
        }
        return result;
    }

    void append(List<Entry> added) {
        entries.addAll(added);
    }

    void truncateFrom(long index) {
        entries.removeIf(entry -> entry.lastIndex() >= index);
    }

    List<Entry> between(long from, long last) {
        return entries.stream()
                .filter(entry -> entry.lastIndex() >= from && entry.lastIndex() <= last)
                .toList();
    }

    /** The records below an offset, in order. */
    List<RecordPosition> records(long limitOffset) {
        List<RecordPosition> records = new ArrayList<>();
        for (Entry entry : entries) {
            for (int i = 0; i < entry.timestamps().size() && entry.baseOffset() + i < limitOffset; i++) {
                records.add(new RecordPosition(
                        entry.baseOffset() + i, entry.timestamps().get(i), entry.term()));
            }
        }
        return records;
    }

    /** Whether these entries stand in this log, contiguous. */
    boolean contains(List<Entry> others) {
        return others.isEmpty()
                || between(
                                others.get(0).firstIndex(),
                                others.get(others.size() - 1).lastIndex())
                        .equals(others);
    }

    List<TermStart> termStarts() {
        List<TermStart> starts = new ArrayList<>();
        int term = 0;
        for (Entry entry : entries) {
            if (entry.term() > term) {
                term = entry.term();
                starts.add(new TermStart(term, entry.firstIndex(), entry.baseOffset()));
            }
        }
        return starts;
    }

    Map<Long, ProducerState.Description> producers() {
        Map<Long, ProducerState.Description> last = new LinkedHashMap<>();
        for (Entry entry : entries) {
            if (entry.producer() != null) {
                last.put(entry.producer().producerId(), entry.producer());
            }
        }
        return last;
    }
}
