package io.flotilla.broker.component;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.env.PeriodicTask;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ComponentsTest {
    private final TestLoop loop = new TestLoop();
    private final List<String> events = new ArrayList<>();

    private final class Feature implements Component {
        private final String name;
        private CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);
        private String problem;
        private List<PeriodicTask> tasks = List.of();

        Feature(String name) {
            this.name = name;
        }

        @Override
        public void start() {
            events.add("start " + name);
        }

        @Override
        public String readinessProblem() {
            return problem;
        }

        @Override
        public List<PeriodicTask> tasks() {
            return tasks;
        }

        @Override
        public CompletableFuture<Void> stop() {
            events.add("stop " + name);
            return stopped;
        }
    }

    private final Feature storage = new Feature("storage");
    private final Feature listener = new Feature("listener");
    private final Components components = new Components(List.of(storage, listener), loop);

    @Test
    void aComponentRunsUntilThoseAfterItHaveStopped() throws IOException {
        listener.stopped = new CompletableFuture<>();
        components.start();

        CompletableFuture<Void> stopped = components.stop();
        loop.run();
        assertThat(events).containsExactly("start storage", "start listener", "stop listener");
        assertThat(stopped).isNotDone();

        listener.stopped.complete(null);
        loop.run();
        assertThat(events).endsWith("stop storage");
        assertThat(stopped).isCompleted();
    }

    @Test
    void aTaskRunsUntilItsComponentBeginsToStop() {
        for (Feature feature : List.of(storage, listener)) {
            feature.tasks = List.of(PeriodicTask.every(loop, 100, () -> events.add("poll " + feature.name)));
            feature.tasks.forEach(PeriodicTask::start);
        }
        listener.stopped = new CompletableFuture<>();

        CompletableFuture<Void> stopped = components.stop();
        loop.run();
        loop.advance(100);
        listener.stopped.complete(null);
        loop.run();
        loop.advance(1_000);

        assertThat(events).containsExactly("stop listener", "poll storage", "stop storage");
        assertThat(stopped).isCompleted();
    }

    @Test
    void aFailureToStopDoesNotKeepOthersRunning() {
        listener.stopped = CompletableFuture.failedFuture(new IOException("stuck"));

        CompletableFuture<Void> stopped = components.stop();
        loop.run();

        assertThat(events).containsExactly("stop listener", "stop storage");
        assertThat(stopped).isCompleted();
    }

    @Test
    void theBrokerIsReadyOnlyWhenEveryComponentIs() {
        listener.problem = "not bound";
        assertThat(components.readinessProblem()).isEqualTo("not bound");

        listener.problem = null;
        assertThat(components.readinessProblem()).isNull();
    }
}
