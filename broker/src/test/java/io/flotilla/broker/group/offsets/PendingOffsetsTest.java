package io.flotilla.broker.group.offsets;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.wire.message.OffsetCommitKey;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The last commit in the log wins, whichever transaction ends first. */
class PendingOffsetsTest {
    private static final OffsetCommitKey KEY = new OffsetCommitKey("g", "t", 0);

    private long heapBytes;
    private final PendingOffsets pending = new PendingOffsets((group, bytes) -> heapBytes += bytes);

    @Test
    void anOffsetCountsOnceAndUntilItsTransactionEnds() {
        CommittedOffset offset = new CommittedOffset(1, -1, "", 0, -1, TopicPartition.NO_TOPIC_ID);
        pending.add(1, KEY, offset);
        pending.add(1, KEY, offset);
        assertThat(heapBytes).isEqualTo(PendingOffsets.growth(KEY.group(), KEY.topic(), offset));
        pending.drop(KEY);
        pending.end(1, true, (key, value) -> {});
        assertThat(heapBytes).isZero();
    }

    private final List<Long> committed = new ArrayList<>();

    @Test
    void aLaterCommitOverridesAnEarlierOneThatEndsLater() {
        add(1, 10);
        add(2, 20);
        end(2, true);
        end(1, true);
        assertThat(committed).containsExactly(20L);
        assertThat(pending.keys("g")).isEmpty();
    }

    @Test
    void aLaterAbortLeavesTheEarlierOnePending() {
        add(1, 10);
        add(2, 20);
        end(2, false);
        assertThat(pending.contains("g", "t", 0)).isTrue();
        end(1, true);
        assertThat(committed).containsExactly(10L);
    }

    @Test
    void aProducerThatWritesAgainBecomesTheLatest() {
        add(1, 10);
        add(2, 20);
        add(1, 30);
        end(2, true);
        end(1, true);
        assertThat(committed).containsExactly(20L, 30L);
    }

    @Test
    void aPlainCommitOrATombstoneOverridesPendingOffsets() {
        add(1, 10);
        pending.drop(KEY);
        end(1, true);
        assertThat(committed).isEmpty();
    }

    @Test
    void overridingOnePartitionLeavesTheGroupsOtherOffsetsPending() {
        OffsetCommitKey other = new OffsetCommitKey("g", "t", 1);
        add(1, 10);
        pending.add(1, other, new CommittedOffset(20, -1, "", 0, -1, TopicPartition.NO_TOPIC_ID));
        pending.drop(other);
        pending.drop(other);
        end(1, true);
        assertThat(committed).containsExactly(10L);
    }

    @Test
    void aMarkerEndsOnlyWhatItsProducerStillHasPending() {
        add(1, 10);
        pending.drop(KEY);
        add(2, 20);
        end(1, true);
        end(3, true);
        assertThat(committed).isEmpty();
        end(2, true);
        assertThat(committed).containsExactly(20L);
    }

    private void add(long producerId, long offset) {
        pending.add(producerId, KEY, new CommittedOffset(offset, -1, "", 0, -1, TopicPartition.NO_TOPIC_ID));
    }

    private void end(long producerId, boolean commit) {
        pending.end(producerId, commit, (key, offset) -> committed.add(offset.offset()));
    }
}
