package io.flotilla.broker.group.offsets;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.resume.SafeOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What protects a partition's offset lasts until that partition's next commit, whatever happens in the others. */
class OffsetTableTest {
    private final OffsetTable table = new OffsetTable();

    @Test
    void aSeekOutlastsSeeksAndCommitsInOtherPartitions() {
        for (int partition = 0; partition < 2; partition++) {
            commit(partition, 100);
            table.markSeek("t", partition, 50);
        }
        commit(1, 101);
        commit(2, 1);

        assertThat(table.seek("t", 0).supersedes(50)).isTrue();
        assertThat(table.seek("t", 1)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"50, true", "150, false"})
    void onceAMemberReadsAtTheTargetOnlyAnOldPositionBeyondItCanBeProgress(long oldPosition, boolean isIgnored) {
        commit(0, 100);
        table.markSeek("t", 0, oldPosition);
        table.seek("t", 0).markFetched(0);

        assertThat(table.seek("t", 0).supersedes(oldPosition)).isEqualTo(isIgnored);
    }

    /** Without it, a failover would skip input whose output is missing. */
    @Test
    void aSafeOffsetOutlastsCopiesAndCommitsInOtherPartitions() {
        for (int partition = 0; partition < 2; partition++) {
            commit(partition, 100);
            table.putSafeOffset("t", partition, new SafeOffset(50, ""));
        }
        commit(1, 101);
        commit(2, 1);

        assertThat(table.safeOffset("t", 0).offset()).isEqualTo(50);
        assertThat(table.safeOffset("t", 1).offset()).isEqualTo(101);
    }

    private void commit(int partition, long offset) {
        table.put("t", partition, new CommittedOffset(offset, -1, "", 0, -1, TopicPartition.NO_TOPIC_ID));
    }
}
