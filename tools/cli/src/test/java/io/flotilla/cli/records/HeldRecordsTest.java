package io.flotilla.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.TopicPartition;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A transaction holds back offsets 5 to 9 of one partition. The other has 100 stable records. */
class HeldRecordsTest {
    private static final TopicPartition HELD = new TopicPartition("t", 0);
    private static final TopicPartition FREE = new TopicPartition("t", 1);
    private static final long WAIT = HeldRecords.MAX_WAIT.toNanos();

    private final HeldRecords held = new HeldRecords(at(5, 100), at(10, 100));

    @Test
    void theWaitEndsOnceNoPartitionMoves() {
        assertThat(held.isStuck(at(5, 1), 0)).isFalse();
        assertThat(held.isStuck(at(5, 100), WAIT)).isFalse();
        assertThat(held.isStuck(at(5, 100), 2 * WAIT - 1)).isFalse();
        assertThat(held.isStuck(at(5, 100), 2 * WAIT)).isTrue();
    }

    @Test
    void aWaitForOtherRecordsGoesOn() {
        assertThat(held.isStuck(at(10, 1), 0)).isFalse();
        assertThat(held.isStuck(at(10, 1), WAIT)).isFalse();
    }

    private static Map<TopicPartition, Long> at(long held, long free) {
        return Map.of(HELD, held, FREE, free);
    }
}
