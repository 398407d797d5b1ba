package io.flotilla.bench.mixed.client;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.apache.kafka.common.TopicPartition;

/** What the brokers have acknowledged, by partition. Thread-safe. */
public final class Ledger {
    /** The key of an entry that compaction must not remove. */
    public static final int NOT_COMPACTED = -1;

    /**
     * An acknowledged record, or a whole batch.
     *
     * @param checksum of the record's value, or of the batch
     */
    public record Entry(long offset, int checksum, int key) {}

    private final Map<TopicPartition, List<Entry>> entries = new HashMap<>();

    public static int checksum(byte[] value) {
        CRC32C crc = new CRC32C();
        crc.update(value);
        return (int) crc.getValue();
    }

    public synchronized void add(TopicPartition partition, Entry entry) {
        entries.computeIfAbsent(partition, _ -> new ArrayList<>()).add(entry);
    }

    /** Starts a comparison of each partition with its entries so far. */
    public synchronized Map<TopicPartition, Comparison> compare() {
        Map<TopicPartition, Comparison> comparisons = new HashMap<>();
        entries.forEach((partition, acknowledged) -> comparisons.put(partition, new Comparison(acknowledged)));
        return comparisons;
    }

    /** Compares one partition, read from its start, with its entries. Not thread-safe. */
    public static final class Comparison {
        private final List<Entry> expected;

        /** How many entries of each key the reader has passed without finding them. */
        private final Map<Integer, Integer> missing = new HashMap<>();

        private int next;

        private Comparison(List<Entry> acknowledged) {
            expected = acknowledged.stream()
                    .sorted(Comparator.comparingLong(Entry::offset))
                    .toList();
        }

        /** Takes what the partition holds, in the order of offsets. */
        public void found(long offset, int checksum, int key) {
            while (!isDone() && expected.get(next).offset() < offset) {
                missing.merge(expected.get(next++).key(), 1, Integer::sum);
            }
            if (key != NOT_COMPACTED) {
                missing.remove(key);
            }
            if (!isDone()
                    && expected.get(next).offset() == offset
                    && expected.get(next).checksum() == checksum) {
                next++;
            }
        }

        /** Whether the reader has passed the last entry. */
        public boolean isDone() {
            return next == expected.size();
        }

        /** The entries that were not found unchanged, except those that a later record of their key replaces. */
        public long lost() {
            return expected.size()
                    - next
                    + missing.values().stream().mapToLong(Integer::longValue).sum();
        }
    }
}
