package io.flotilla.client.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.groups.Group.Progress;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientGroupTest {
    private static final Progress DRAINED = progress(5L, 5L, 0L);
    private static final Progress ONLY_OLD_RECORDS = progress(null, 5L, null);

    private static Progress progress(Long offset, Long end, Long lag) {
        return new Progress(new TopicPartition("t", 0), offset, null, 0L, end, end, lag, null, List.of());
    }

    private static Group group(Progress... partitions) {
        return new Group("g", GroupType.CLASSIC, "Stable", "consumer", List.of(), List.of(partitions));
    }

    @Test
    void aDrainedGroupHasNoLagAlthoughAQuietPartitionLacksACommit() {
        assertThat(group(DRAINED, ONLY_OLD_RECORDS).lag()).isZero();
        assertThat(group(DRAINED, ONLY_OLD_RECORDS).lacksLags()).isTrue();
    }

    @Test
    void theLagIsUnknownWithoutALeaderOrWithoutAnyCommit() {
        assertThat(group(DRAINED, progress(5L, null, null)).lag()).isNull();
        assertThat(group(progress(null, 0L, 0L), ONLY_OLD_RECORDS).lag()).isNull();
    }
}
