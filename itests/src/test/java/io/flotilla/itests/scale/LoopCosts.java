package io.flotilla.itests.scale;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Counts what one event loop of this process does while some work runs. */
record LoopCosts(Executor loop) {
    @FunctionalInterface
    interface Work {
        void run() throws IOException;
    }

    long allocatedBytes(Work work) throws Exception {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = onLoop(threads::getCurrentThreadAllocatedBytes);
        work.run();
        return onLoop(threads::getCurrentThreadAllocatedBytes) - before;
    }

    /** Counts the calls on sockets and other descriptors, epoll included. Needs strace, and the right to attach it. */
    int systemCalls(Path trace, Work work) throws Exception {
        Path thread = onLoop(() -> Files.readSymbolicLink(Path.of("/proc/thread-self")));
        Process strace = new ProcessBuilder(
                        "strace", "--trace=%net,%desc", "--output=" + trace, "--attach=" + thread.getFileName())
                .start();
        try (BufferedReader messages = strace.errorReader()) {
            try {
                assertThat(messages.readLine()).endsWith("attached");
                work.run();
            } finally {
                // Unlike Process.destroy, this leaves the pipe open for strace's last message.
                strace.toHandle().destroy();
            }
            assertThat(strace.waitFor(30, TimeUnit.SECONDS)).isTrue();
        }
        return Files.readAllLines(trace).size();
    }

    private <T> T onLoop(Callable<T> question) throws Exception {
        FutureTask<T> answer = new FutureTask<>(question);
        loop.execute(answer);
        return answer.get(30, TimeUnit.SECONDS);
    }
}
