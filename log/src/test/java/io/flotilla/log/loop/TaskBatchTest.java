package io.flotilla.log.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TaskBatchTest {
    private final TaskBatch batch = new TaskBatch();
    private final Loop one = new Loop();
    private final Loop two = new Loop();
    private final List<Integer> ran = new ArrayList<>();

    private static final class Loop implements LazyExecutor {
        final List<Runnable> tasks = new ArrayList<>();
        Runnable beforeLazyTask = () -> {};
        boolean woken;

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
            woken = true;
        }

        @Override
        public void executeLazily(Runnable task) {
            beforeLazyTask.run();
            tasks.add(task);
        }
    }

    @Test
    void eachLoopGetsItsTasksInOrderAndInSlices() {
        int count = TaskBatch.MAX_TASKS + 1;
        IntStream.range(0, count).forEach(i -> batch.add(one, () -> ran.add(i)));
        batch.add(two, () -> ran.add(count));
        batch.post();
        batch.post();

        assertThat(one.tasks).hasSize(2);
        assertThat(two.tasks).hasSize(1);
        one.tasks.forEach(Runnable::run);
        two.tasks.forEach(Runnable::run);
        assertThat(ran).isEqualTo(IntStream.rangeClosed(0, count).boxed().toList());
    }

    @Test
    void aTaskThatThrowsStopsNoOther() {
        batch.add(one, () -> {
            throw new IllegalStateException("first");
        });
        batch.add(one, () -> ran.add(2));
        batch.post();

        assertThatThrownBy(one.tasks.get(0)::run).hasMessage("first");
        assertThat(ran).containsExactly(2);
    }

    @Test
    void onlyALoopThatWaitsForATaskWakesUp() {
        batch.add(one, () -> {}, () -> false);
        batch.add(two, () -> {}, () -> false);
        batch.add(two, () -> {}, () -> true);
        batch.post();

        assertThat(one.tasks).hasSize(1);
        assertThat(one.woken).isFalse();
        assertThat(two.woken).isTrue();
    }

    @Test
    void aLoopThatBeginsToWaitDuringTheHandOverWakesUp() {
        AtomicBoolean awaited = new AtomicBoolean();
        one.beforeLazyTask = () -> awaited.set(true);
        batch.add(one, () -> {}, awaited::get);
        batch.post();

        assertThat(one.woken).isTrue();
    }
}
