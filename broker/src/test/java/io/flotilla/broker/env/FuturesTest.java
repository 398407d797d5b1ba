package io.flotilla.broker.env;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FuturesTest {
    private final TestLoop asking = new TestLoop();
    private final TestLoop answering = new TestLoop();
    private final List<Integer> items = IntStream.range(0, 2_500).boxed().toList();
    private int asked;

    @Test
    void aLongListReachesTheAnsweringLoopASliceAtATime() {
        CompletableFuture<List<Integer>> all = Futures.gatherInSlices(asking, items, item -> {
            asked++;
            return CompletableFuture.supplyAsync(() -> item, answering);
        });

        for (int expected : List.of(1_000, 2_000, 2_500)) {
            asking.run();
            answering.run();
            assertThat(asked).isEqualTo(expected);
        }
        asking.run();
        assertThat(all).isCompletedWithValue(items);
    }

    @Test
    void aFailureEndsTheWholeList() {
        CompletableFuture<List<Integer>> all = Futures.gatherInSlices(asking, items, item -> {
            asked++;
            return item == 1_500
                    ? CompletableFuture.failedFuture(new IllegalStateException())
                    : CompletableFuture.completedFuture(item);
        });
        asking.run();

        assertThat(all).isCompletedExceptionally();
        assertThat(asked).isEqualTo(2_000);
    }
}
