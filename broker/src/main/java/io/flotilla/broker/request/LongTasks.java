package io.flotilla.broker.request;

import io.flotilla.broker.env.EventLoop;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Has event loops run tasks of milliseconds one at a time, each behind everything else that is there to do by then. When hundreds of clients
 * ask for the whole cluster at once, a loop that answered them in a row would leave heartbeats for seconds, and the broker be taken for
 * dead. Thread-safe.
 */
public final class LongTasks {
    private final Map<EventLoop, Executor> executors = new ConcurrentHashMap<>();

    /** Runs tasks on a loop, in order. */
    public Executor on(EventLoop loop) {
        return executors.computeIfAbsent(loop, OneByOne::new);
    }

    private static final class OneByOne implements Executor {
        private final EventLoop loop;
        /** Touched on the loop only; the first is to be run next. */
        private final Queue<Runnable> waiting = new ArrayDeque<>();

        OneByOne(EventLoop loop) {
            this.loop = loop;
        }

        @Override
        public void execute(Runnable task) {
            loop.execute(() -> {
                waiting.add(task);
                if (waiting.size() == 1) {
                    loop.execute(this::runNext);
                }
            });
        }

        private void runNext() {
            try {
                waiting.element().run();
            } finally {
                waiting.remove();
                if (!waiting.isEmpty()) {
                    loop.execute(this::runNext);
                }
            }
        }
    }
}
