package io.flotilla.broker.coordinator;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Processors;
import io.flotilla.broker.env.Scheduler;
import java.util.concurrent.Executor;

/** A process with a single event loop, which a test moves. */
public record OneLoop(EventLoop loop, Executor blocking, Processors processors) implements Scheduler {
    public OneLoop(EventLoop loop, Executor blocking) {
        this(loop, blocking, Processors.FREE);
    }

    @Override
    public int loops() {
        return 1;
    }

    @Override
    public EventLoop loop(int number) {
        return loop;
    }
}
