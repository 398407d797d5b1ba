package io.flotilla.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.env.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class NettySchedulerTest {
    @Test
    void aTimerWaitsForOneLongSliceAndNotForAll() {
        try (NettyScheduler scheduler = new NettyScheduler(1, 2)) {
            EventLoop loop = scheduler.loop(0);
            AtomicInteger slices = new AtomicInteger();
            CompletableFuture<Integer> slicesBeforeTimer = new CompletableFuture<>();
            loop.execute(() -> {
                loop.schedule(() -> slicesBeforeTimer.complete(slices.get()), 1);
                runLongSlices(loop, slices, slicesBeforeTimer);
            });

            // The second slice was queued before the timer was due.
            assertThat(slicesBeforeTimer).succeedsWithin(30, TimeUnit.SECONDS).isIn(1, 2);
        }
    }

    private static void runLongSlices(EventLoop loop, AtomicInteger slices, CompletableFuture<?> until) {
        if (!until.isDone()) {
            long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(NettyFairLoop.TASKS_MS + 1);
            while (System.nanoTime() < end) {
                Thread.onSpinWait();
            }
            slices.incrementAndGet();
            loop.execute(() -> runLongSlices(loop, slices, until));
        }
    }

    @Test
    void aFlushRoundThatAsksForHelpWhileTheBrokerStopsRunsToItsEnd() {
        NettyScheduler scheduler = new NettyScheduler(1, 2);
        Executor syncing = scheduler.newSyncPool();
        ExecutorService stopsLast = (ExecutorService) scheduler.newDiskPool();
        CompletableFuture<Void> round = CompletableFuture.runAsync(
                () -> {
                    while (!stopsLast.isShutdown()) {
                        Thread.onSpinWait();
                    }
                    syncing.execute(() -> {});
                },
                syncing);

        scheduler.close();

        assertThat(round).succeedsWithin(10, TimeUnit.SECONDS);
    }
}
