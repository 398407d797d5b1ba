package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.model.ReadResult;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;

/** All that was appended to a log of keyed records: what is found there must be that, less what compaction and retention may take. */
final class KeyedModel {
    /** A record as it was appended, and when; or as it stands in the log, with its timestamp. */
    record Written(long offset, String key, String value, long atMs) {}

    /** A batch, or an entry of Raft's, which has no records. */
    record Entry(
            long firstIndex,
            long lastIndex,
            int term,
            long nextOffset,
            List<Written> records,
            ProducerState.Description producer) {
        boolean isRaft() {
            return records.isEmpty();
        }
    }

    /** A batch as it stands in the log. */
    record Found(long firstIndex, long lastIndex, int term, boolean isRaft, List<Written> records) {}

    /** By first index. */
    private final TreeMap<Long, Entry> entries;

    KeyedModel() {
        this(new TreeMap<>());
    }

    private KeyedModel(Map<Long, Entry> entries) {
        this.entries = new TreeMap<>(entries);
    }

    KeyedModel copy() {
        return new KeyedModel(entries);
    }

    void add(Entry entry) {
        entries.put(entry.firstIndex(), entry);
    }

    void truncateFrom(long index) {
        entries.tailMap(index, true).clear();
    }

    void clear() {
        entries.clear();
    }

    long lastIndex() {
        return entries.isEmpty() ? 0 : entries.lastEntry().getValue().lastIndex();
    }

    long endOffset() {
        return entries.isEmpty() ? 0 : entries.lastEntry().getValue().nextOffset();
    }

    List<Entry> after(long index) {
        return new ArrayList<>(entries.tailMap(index, false).values());
    }

    /** Whether a log made of this may end here. */
    boolean mayEndAt(long index) {
        Map.Entry<Long, Entry> last = entries.floorEntry(index);
        return index == (last == null ? 0 : last.getValue().lastIndex());
    }

    boolean agreesUpTo(long index, KeyedModel other) {
        return entries.headMap(index, true).equals(other.entries.headMap(index, true));
    }

    /** The last sequence number of each producer. */
    Map<Long, Integer> sequences() {
        Map<Long, Integer> last = new TreeMap<>();
        entries.values().stream()
                .map(Entry::producer)
                .filter(Objects::nonNull)
                .forEach(producer -> last.put(producer.producerId(), producer.lastSequence()));
        return last;
    }

    /**
     * What speaks against a log's having been made of this, or null.
     *
     * @param found all that is in the log from its first index on
     * @param compactedTo compaction was nowhere from this offset on
     * @param oldMs tombstones appended before this time may be gone
     */
    String objection(List<Found> found, long compactedTo, long oldMs) {
        Map<Long, Written> records = new HashMap<>();
        for (Found batch : found) {
            for (long index = batch.firstIndex(); index <= batch.lastIndex(); index++) {
                Map.Entry<Long, Entry> at = entries.floorEntry(index);
                Entry entry = at == null || at.getValue().lastIndex() < index ? null : at.getValue();
                if (entry == null || entry.term() != batch.term() || entry.isRaft() != batch.isRaft()) {
                    return "at " + index + " is " + batch + " and was " + entry;
                }
            }
            batch.records().forEach(record -> records.put(record.offset(), record));
        }
        if (found.isEmpty()) {
            return null;
        }
        long last = found.get(found.size() - 1).lastIndex();
        Map<String, Long> newest = new HashMap<>();
        entries.headMap(last, true).values().stream()
                .flatMap(entry -> entry.records().stream())
                .filter(record -> record.offset() < compactedTo)
                .forEach(record -> newest.put(record.key(), record.offset()));
        for (Entry entry :
                entries.subMap(found.get(0).firstIndex(), true, last, true).values()) {
            for (Written record : entry.records()) {
                Written there = records.remove(record.offset());
                boolean mayGo = record.offset() < compactedTo
                        && (newest.get(record.key()) > record.offset()
                                || record.value() == null && record.atMs() <= oldMs);
                boolean same = there != null
                        && there.key().equals(record.key())
                        && Objects.equals(there.value(), record.value());
                if (!same && (there != null || !mayGo)) {
                    return record + " is " + there;
                }
            }
        }
        return records.isEmpty() ? null : "nobody wrote " + records;
    }

    /** All that is in a log, read in pieces of random sizes. */
    static List<Found> read(LogFixture fixture, Random random) {
        List<Found> found = new ArrayList<>();
        long index = fixture.log.firstIndex();
        long offset = fixture.log.offsetAfter(index - 1);
        while (index <= fixture.log.lastIndex()) {
            ReadResult.Batches batches = fixture.entries(index, fixture.log.lastIndex(), 1 + random.nextInt(2000));
            BatchCursor cursor = new BatchCursor().wrap(batches.bytes());
            while (cursor.next() == BatchCursor.Step.BATCH) {
                RecordBatch batch = cursor.batch();
                assertThat(batch.isCrcValid()).isTrue();
                assertThat(batch.baseOffset()).isEqualTo(offset);
                long last = batch.isRaftEntry() ? index : index + batch.offsetCount() - 1;
                found.add(new Found(index, last, batch.partitionLeaderEpoch(), batch.isRaftEntry(), recordsOf(batch)));
                index = last + 1;
                offset = batch.nextOffset();
            }
            batches.bytes().release();
        }
        assertThat(offset).isEqualTo(fixture.log.logEndOffset());
        return found;
    }

    static List<Written> recordsOf(RecordBatch batch) {
        List<Written> records = new ArrayList<>();
        if (!batch.isRaftEntry()) {
            for (Record record : Records.list(batch, 1 << 20)) {
                records.add(new Written(record.offset(), record.keyText(), record.valueText(), record.timestamp()));
            }
        }
        return records;
    }
}
