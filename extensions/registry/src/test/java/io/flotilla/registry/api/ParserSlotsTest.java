package io.flotilla.registry.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ParserSlotsTest {
    @Test
    void aClientWithManyRequestsHoldsOneThreadAndIsTheOnlyOneRefused() {
        Queue<Runnable> pool = new ArrayDeque<>();
        List<String> ran = new ArrayList<>();
        List<String> refused = new ArrayList<>();
        ParserSlots turns = new ParserSlots(2, threads -> pool::add);
        for (int i = 0; i < 600; i++) {
            turns.execute("heavy", () -> ran.add("heavy"), () -> refused.add("heavy"));
        }
        turns.execute("light", () -> ran.add("light"), () -> refused.add("light"));

        assertThat(pool).hasSize(2);
        while (!pool.isEmpty()) {
            pool.remove().run();
        }
        assertThat(ran).startsWith("heavy", "light", "heavy").hasSize(601 - refused.size());
        assertThat(refused).containsOnly("heavy");
    }

    @Test
    void longRequestsThatUseEveryTurnDelayNoOtherClient() throws InterruptedException {
        List<ExecutorService> pools = new ArrayList<>();
        ParserSlots turns = new ParserSlots(2, threads -> {
            pools.add(Executors.newFixedThreadPool(threads));
            return pools.get(0);
        });
        CountDownLatch started = new CountDownLatch(2);
        CountDownLatch served = new CountDownLatch(1);
        try {
            for (String client : List.of("heavy", "heavier")) {
                turns.execute(
                        client,
                        () -> {
                            started.countDown();
                            while (!Thread.currentThread().isInterrupted()) {
                                turns.pause();
                            }
                        },
                        () -> {});
            }
            assertThat(started.await(20, TimeUnit.SECONDS)).isTrue();
            turns.execute("light", served::countDown, () -> {});
            assertThat(served.await(20, TimeUnit.SECONDS)).isTrue();
        } finally {
            pools.get(0).shutdownNow();
        }
    }
}
