package io.flotilla.bench.mixed.client;

import static io.flotilla.bench.mixed.client.Ledger.NOT_COMPACTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.mixed.client.Ledger.Entry;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class MixedLedgerTest {
    private static final TopicPartition PARTITION = new TopicPartition("events", 0);
    private static final Entry FIRST = new Entry(0, 100, NOT_COMPACTED);
    private static final Entry SECOND = new Entry(1, 101, NOT_COMPACTED);
    private static final Entry THIRD = new Entry(2, 102, NOT_COMPACTED);

    @Test
    void recordsThatNobodyAcknowledgedDoNoHarm() {
        assertThat(lost(List.of(THIRD, FIRST), List.of(FIRST, SECOND, THIRD))).isZero();
    }

    @Test
    void aMissingChangedOrOverwrittenRecordIsLost() {
        Entry changed = new Entry(1, 999, NOT_COMPACTED);
        List<Entry> all = List.of(FIRST, SECOND, THIRD);

        assertThat(lost(all, List.of(FIRST, THIRD))).isOne();
        assertThat(lost(all, List.of(FIRST))).isEqualTo(2);
        assertThat(lost(all, List.of(FIRST, changed, THIRD))).isOne();
        assertThat(lost(List.of(FIRST, SECOND, changed, THIRD), all)).isOne();
    }

    @Test
    void compactionMayRemoveOnlyWhatALaterRecordReplaces() {
        Entry old = new Entry(0, 100, 7);
        Entry other = new Entry(1, 101, 8);
        Entry latest = new Entry(2, 102, 7);
        List<Entry> all = List.of(old, other, latest);

        assertThat(lost(all, List.of(other, latest))).isZero();
        assertThat(lost(all, List.of(old, latest))).isOne();
        assertThat(lost(all, List.of(old, other))).isOne();
    }

    private static long lost(List<Entry> acknowledged, List<Entry> stored) {
        Ledger ledger = new Ledger();
        acknowledged.forEach(entry -> ledger.add(PARTITION, entry));
        Ledger.Comparison comparison = ledger.compare().get(PARTITION);
        stored.forEach(entry -> comparison.found(entry.offset(), entry.checksum(), entry.key()));
        return comparison.lost();
    }
}
