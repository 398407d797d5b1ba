package io.flotilla.broker.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** An answer here is its number of partitions. */
final class AnswerLimitTest {
    private static final long REFUSED = -1;

    private final AnswerLimit limit = new AnswerLimit(100L * AnswerLimit.PARTITION_BYTES);

    private CompletableFuture<Long> ask(CompletableFuture<Long> answer) {
        return limit.ask(() -> answer, partitions -> partitions, () -> REFUSED);
    }

    @Test
    void answersPassUntilTheyReachTheLimit() {
        assertThat(ask(CompletableFuture.completedFuture(99L))).isCompletedWithValue(99L);
        assertThat(ask(CompletableFuture.completedFuture(1L))).isCompletedWithValue(1L);
        assertThat(ask(new CompletableFuture<>())).isCompletedWithValue(REFUSED);
    }

    @Test
    void onlyTheFirstOfConcurrentAnswersMayExceedTheLimit() {
        CompletableFuture<Long> slow = new CompletableFuture<>();
        CompletableFuture<Long> late = ask(slow);

        assertThat(ask(CompletableFuture.completedFuture(5_000L))).isCompletedWithValue(5_000L);
        slow.complete(1L);
        assertThat(late).isCompletedWithValue(REFUSED);
    }
}
