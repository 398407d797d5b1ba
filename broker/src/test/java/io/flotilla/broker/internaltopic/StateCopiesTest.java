package io.flotilla.broker.internaltopic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StateCopiesTest {
    private final StateCopies copies = new StateCopies(800, () -> 0);
    private final CompletableFuture<String> slow = new CompletableFuture<>();

    @Test
    void copiesOfLittleStateRunTogether() {
        assertThat(copies.run(99, Runnable::run, () -> slow)).isNotDone();
        assertThat(copy(500)).isCompletedWithValue("copy");
    }

    @Test
    void aCopyWaitsUntilALargeOneEndsEvenIfThatFails() {
        CompletableFuture<String> first = copies.run(500, Runnable::run, () -> slow);
        CompletableFuture<String> second = copy(500);
        assertThat(second).isNotDone();

        slow.completeExceptionally(new IllegalStateException("lost"));
        assertThat(first).isCompletedExceptionally();
        assertThat(second).isCompletedWithValue("copy");
    }

    private CompletableFuture<String> copy(long stateBytes) {
        return copies.run(stateBytes, Runnable::run, () -> CompletableFuture.completedFuture("copy"));
    }
}
