package io.flotilla.broker.net;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PreferredThreadTest {
    private final Queue<Runnable> preferred = new ArrayDeque<>();
    private final ThreadPoolExecutor others = new ThreadPoolExecutor(1, 1, 0, SECONDS, new LinkedBlockingQueue<>());
    private final PreferredThread threads = new PreferredThread(preferred::add, others);
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    @AfterEach
    void stop() {
        ended.complete(true);
        others.shutdown();
    }

    @Test
    void successiveTasksUseOneThreadEvenAfterAFailure() {
        threads.execute(() -> {
            throw new IllegalStateException();
        });
        assertThatThrownBy(preferred.remove()::run).isInstanceOf(IllegalStateException.class);

        threads.execute(() -> {});

        assertThat(preferred).hasSize(1);
        assertThat(others.getPoolSize()).isZero();
    }

    @Test
    void noTaskWaitsForThePreferredThread() {
        threads.execute(() -> {});

        assertThat(CompletableFuture.runAsync(() -> {}, threads)).succeedsWithin(30, SECONDS);
    }

    @Test
    void thePreferredThreadTakesWhatABusyPoolHasQueued() {
        threads.execute(() -> {});
        threads.execute(ended::join);
        CompletableFuture<Void> queued = CompletableFuture.runAsync(() -> {}, threads);

        preferred.remove().run();

        assertThat(queued).isDone();
    }
}
