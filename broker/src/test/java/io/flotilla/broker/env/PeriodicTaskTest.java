package io.flotilla.broker.env;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.coordinator.TestLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeriodicTaskTest {
    private final TestLoop loop = new TestLoop();
    private final long startMs = loop.millis();
    private final List<Long> runs = new ArrayList<>();

    private void noteRun() {
        runs.add(loop.millis() - startMs);
    }

    @Test
    void runsAtItsDelayUntilStopped() {
        PeriodicTask task = PeriodicTask.every(loop, 100, this::noteRun);
        task.start(10);

        loop.advance(250);
        task.stop();
        loop.advance(1_000);

        assertThat(runs).containsExactly(10L, 110L, 210L);
    }

    @Test
    void theDelayCountsFromTheEndOfAnAsynchronousRun() {
        CompletableFuture<Void> firstRun = new CompletableFuture<>();
        PeriodicTask.everyAsync(loop, 100, () -> {
                    noteRun();
                    return firstRun;
                })
                .start();

        loop.advance(1_000);
        firstRun.complete(null);
        loop.advance(100);

        assertThat(runs).containsExactly(100L, 1_100L);
    }

    @Test
    void anAdaptiveTaskChoosesItsNextDelay() {
        PeriodicTask.adaptive(loop, 100, () -> {
                    noteRun();
                    return CompletableFuture.completedFuture(runs.size() < 3 ? 1L : 500L);
                })
                .start();

        loop.advance(700);

        assertThat(runs).containsExactly(100L, 101L, 102L, 602L);
    }

    @Test
    void aFailedRunReachesTheLoopAndTheSeriesContinues() {
        RuntimeException failure = new IllegalArgumentException("broken");
        PeriodicTask.everyAsync(loop, 100, () -> {
                    noteRun();
                    if (runs.size() == 1) {
                        throw failure;
                    }
                    return runs.size() == 2 ? CompletableFuture.failedFuture(failure) : new CompletableFuture<>();
                })
                .start();

        assertThatThrownBy(() -> loop.advance(100)).isSameAs(failure);
        assertThatThrownBy(() -> loop.advance(100)).hasRootCause(failure);
        loop.advance(100);

        assertThat(runs).containsExactly(100L, 200L, 300L);
    }
}
