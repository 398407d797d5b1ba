package io.flotilla.broker.net;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Netty's event loop, which returns to its sockets and timers after {@link #TASKS_MS} of tasks. Netty itself allows a second, and looks
 * at the clock only every 64 tasks: a broker that opens thousands of replicas would miss its heartbeats, and be taken for dead.
 */
@NullMarked
final class NettyFairLoop extends SingleThreadIoEventLoop {
    static final long TASKS_MS = 20;

    private final PassMeter passes =
            new PassMeter(ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime, System.nanoTime());

    /** False outside of a turn, as during shutdown, when all tasks must run. */
    private boolean limited;

    private long deadlineNanos;

    NettyFairLoop(IoEventLoopGroup group, Executor executor, IoHandlerFactory ioHandler) {
        super(group, executor, ioHandler, Integer.MAX_VALUE, RejectedExecutionHandlers.reject(), TASKS_MS);
    }

    PassMeter passes() {
        return passes;
    }

    @Override
    protected boolean runAllTasks(long timeoutNanos) {
        deadlineNanos = System.nanoTime() + timeoutNanos;
        limited = true;
        try {
            return super.runAllTasks(timeoutNanos);
        } finally {
            limited = false;
            passes.passEnded(System.nanoTime());
        }
    }

    @Override
    protected @Nullable Runnable pollTask() {
        return limited && System.nanoTime() - deadlineNanos > 0 ? null : super.pollTask();
    }
}
