package io.flotilla.client.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.BlockedQueue;
import io.flotilla.client.admin.KeptJobs;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class QueueChecksTest {
    @Test
    void manyQueuesWithLettersGiveOneFindingThatNamesTheLargest() {
        List<KeptJobs> kept = IntStream.rangeClosed(1, 40)
                .mapToObj(i -> new KeptJobs("g" + i, "jobs", false, i))
                .toList();

        assertThat(QueueChecks.failedJobs(kept)).singleElement().satisfies(finding -> {
            assertThat(finding.message())
                    .isEqualTo("40 share groups keep 820 failed jobs: g40 (40), g39 (39), g38 (38) and 37 more");
            assertThat(finding.advice()).contains("group list --dead-letters").doesNotContain("filter");
        });
        assertThat(QueueChecks.failedJobs(List.of())).isEmpty();
    }

    @Test
    void rejectedJobsCountAndATopicThatTwoLeadersReportCountsOnce() {
        List<KeptJobs> kept = List.of(
                new KeptJobs("workers", "jobs", false, 2),
                new KeptJobs("workers", "jobs", true, 4),
                new KeptJobs("workers", "jobs", true, 5));

        assertThat(QueueChecks.failedJobs(kept)).singleElement().satisfies(finding -> {
            assertThat(finding.message()).isEqualTo("Share group workers keeps 7 failed jobs");
            assertThat(finding.advice()).contains("share.dead.letters.keep=exhausted");
        });
    }

    @Test
    void manyBlockedQueuesGiveOneFinding() {
        List<BlockedQueue> blocked = IntStream.range(0, 9)
                .mapToObj(i -> new BlockedQueue("g" + i, new TopicPartition("jobs", i % 2), "lacks space"))
                .toList();

        assertThat(QueueChecks.blocked(blocked).map(Finding::message))
                .containsExactly("9 share groups are blocked. For example, g0 lacks space: 2 partitions");
    }
}
