package io.flotilla.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.lifecycle.OpeningQueue.Priority;
import io.flotilla.broker.metadata.Assignment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OpeningQueueTest {
    @Test
    void majoritiesOpenFirstAndOtherDiskWorkDoesNotWaitForAll() {
        Queue<Runnable> pool = new ArrayDeque<>();
        OpeningQueue queue = new OpeningQueue(pool::add, 2);
        List<String> done = new ArrayList<>();
        for (List<Integer> replicas : List.of(List.of(2, 3, 1), List.of(3, 1, 2), List.of(1, 2, 3))) {
            queue.at(Priority.of(1, Assignment.original(replicas, 0), false), Runnable::run)
                    .execute(() -> done.add(replicas.toString()));
        }
        queue.at(Priority.INTERNAL, Runnable::run).execute(() -> done.add("internal"));
        pool.add(() -> done.add("read"));

        while (!pool.isEmpty()) {
            pool.remove().run();
        }
        assertThat(done).containsExactly("internal", "[3, 1, 2]", "read", "[1, 2, 3]", "[2, 3, 1]");
    }

    @Test
    void openingPausesWhileTheLoopIsBehind() {
        Queue<Runnable> loop = new ArrayDeque<>();
        Executor opening = new OpeningQueue(Runnable::run, 2).at(Priority.SPARE, loop::add);
        List<Integer> opened = new ArrayList<>();
        IntStream.range(0, 1_000).forEach(number -> opening.execute(() -> opened.add(number)));
        assertThat(opened).containsExactly(0, 1);

        loop.remove().run();
        assertThat(opened).hasSize(2 + OpeningQueue.TASKS_PER_TURN);

        while (!loop.isEmpty()) {
            assertThat(loop).hasSizeLessThan(3);
            loop.remove().run();
        }
        assertThat(opened).hasSize(1_000);
    }
}
