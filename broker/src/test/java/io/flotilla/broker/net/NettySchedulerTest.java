package io.flotilla.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class NettySchedulerTest {
    @Test
    void aFlushRoundThatAsksForHelpWhileTheBrokerStopsRunsToItsEnd() {
        NettyScheduler scheduler = new NettyScheduler(1, 2);
        ExecutorService syncing = (ExecutorService) scheduler.newSyncPool();
        CompletableFuture<Void> round = CompletableFuture.runAsync(
                () -> {
                    while (!syncing.isShutdown()) {
                        Thread.onSpinWait();
                    }
                    syncing.execute(() -> {});
                },
                syncing);

        scheduler.close();

        assertThat(round).succeedsWithin(10, TimeUnit.SECONDS);
    }
}
