package io.flotilla.broker.replica.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.net.NettyScheduler;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BatchWorkersTest {
    @Test
    void oneTopicLeavesAThreadToTheOthers() throws InterruptedException {
        CompletableFuture<Void> released = new CompletableFuture<>();
        try (NettyScheduler scheduler = new NettyScheduler(1, 1)) {
            BatchWorkers workers = new BatchWorkers(scheduler);
            int tasks = 2 * scheduler.processorCount() + 2;
            Semaphore finished = new Semaphore(0);
            for (int i = 0; i < tasks; i++) {
                workers.execute(new UUID(0, 1), () -> {
                    released.join();
                    finished.release();
                });
            }

            assertThat(CompletableFuture.runAsync(() -> {}, task -> workers.execute(new UUID(0, 2), task)))
                    .succeedsWithin(Duration.ofSeconds(30));

            released.complete(null);
            assertThat(finished.tryAcquire(tasks, 30, TimeUnit.SECONDS)).isTrue();
        } finally {
            released.complete(null);
        }
    }
}
