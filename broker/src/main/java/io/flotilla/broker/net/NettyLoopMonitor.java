package io.flotilla.broker.net;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.flotilla.broker.env.ClientTurns;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.env.SystemClock;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.metrics.Timing;
import io.flotilla.broker.net.ProcessPauses.Pause;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ThreadProperties;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how long work waits for each event loop, in its task queue or for a client's turn. Logs only delays of the task queue, because
 * those also hold up Raft. Has its own thread, so it also reports a loop that never returns, and a pause of the whole process.
 */
@NullMarked
final class NettyLoopMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NettyLoopMonitor.class);
    private static final long PERIOD_MS = 100;
    private static final long INFO_MS = 250;

    /** Heartbeats that are this late can cause elections, with default settings. */
    private static final long WARN_MS = 1_000;

    private static final int MAX_FRAMES = 8;

    /** Looking it up costs more than the rest of a poll. */
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("flotilla-monitor", true));
    private final List<Watch> watches = new ArrayList<>();
    private final LogThrottle logThrottle = new LogThrottle(new SystemClock());
    private final ProcessPauses pauses =
            new ProcessPauses(PERIOD_MS, INFO_MS, System::nanoTime, ProcessPauses.collectorsOfThisJvm());
    private final Timing delays;
    private final Counter longPasses;

    @SuppressWarnings("FutureReturnValueIgnored") // a poll fails only when the loops have stopped
    NettyLoopMonitor(List<NettyFairLoop> loops, Metrics metrics) {
        loops.forEach(loop -> watches.add(new Watch(watches.size(), loop)));
        delays = metrics.loopDelays;
        longPasses = metrics.counter(
                "flotilla_event_loop_long_passes", "Passes of an event loop that took over 250 ms of CPU time");
        metrics.labelledGauge(
                "flotilla_event_loop_longest_pass_cpu_seconds",
                "The most CPU time that one pass of an event loop has taken",
                "loop",
                this::longestPassSeconds);
        thread.scheduleWithFixedDelay(this::poll, 0, PERIOD_MS, MILLISECONDS);
    }

    private void poll() {
        Optional<Pause> pause = pauses.poll();
        pause.ifPresent(NettyLoopMonitor::report);
        long pausedNanos = pause.map(Pause::nanos).orElse(0L);
        watches.forEach(watch -> watch.poll(pausedNanos));
    }

    /** Needs no throttle, because each line stands for a pause. */
    private static void report(Pause pause) {
        (pause.ms() >= WARN_MS ? LOG.atWarn() : LOG.atInfo())
                .log(
                        "Event loops stood still, because the whole process paused for {} ms. {}",
                        pause.ms(),
                        pause.cause());
    }

    private Map<String, Double> longestPassSeconds() {
        return watches.stream()
                .collect(Collectors.toMap(
                        watch -> Integer.toString(watch.number),
                        watch -> watch.loop.passes().longestNanos() / 1e9));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    /** Lists the innermost frame and its callers in the broker, innermost first. */
    private static String describe(StackTraceElement[] stack) {
        Stream<StackTraceElement> callers = Arrays.stream(stack)
                .skip(1)
                .filter(frame -> frame.getClassName().startsWith("io.flotilla.") && frame.getLineNumber() > 0);
        return Stream.concat(Arrays.stream(stack).limit(1), callers)
                .limit(MAX_FRAMES)
                .map(frame -> frame.getClassName()
                                .substring(frame.getClassName().lastIndexOf('.') + 1) + "." + frame.getMethodName()
                        + (frame.getLineNumber() > 0 ? ":" + frame.getLineNumber() : ""))
                .collect(Collectors.joining(" < "));
    }

    /** A task that notes how long it waited, and how long the oldest of the clients' turns has. */
    private static final class Probe implements Runnable {
        final long postedNanos = System.nanoTime();
        final long postedCpuNanos;
        final ClientTurns turns;

        /** Published by {@link #delayNanos}. */
        long turnWaitNanos;

        /** -1 until the probe has run. */
        volatile long delayNanos = -1;

        /** The pauses of the process since it was posted. */
        long pausedNanos;

        int polls;
        String stack = "unknown, because the whole process paused";

        Probe(long postedCpuNanos, ClientTurns turns) {
            this.postedCpuNanos = postedCpuNanos;
            this.turns = turns;
        }

        @Override
        public void run() {
            turnWaitNanos = turns.longestWaitNanos();
            delayNanos = System.nanoTime() - postedNanos;
        }
    }

    /** Keeps one probe in a loop's queue. Belongs to the monitor's thread. */
    private final class Watch {
        private final int number;
        private final NettyFairLoop loop;
        private final ThreadProperties loopThread;
        private @Nullable Probe probe;

        Watch(int number, NettyFairLoop loop) {
            this.number = number;
            this.loop = loop;
            this.loopThread = loop.threadProperties();
        }

        void poll(long pausedNanos) {
            longPasses.add(loop.passes().takeLongPasses());
            if (probe != null) {
                probe.pausedNanos += pausedNanos;
                if (probe.delayNanos < 0) {
                    stillWaits(probe);
                    return;
                }
                delays.observe(Math.max(probe.pausedNanos, Math.max(probe.delayNanos, probe.turnWaitNanos)));
                report(probe);
            }
            probe = new Probe(cpuNanos(), loop.turns());
            loop.execute(probe);
        }

        /** A stack trace pauses all threads, so the intervals double. The last one comes from the second half of the delay. */
        private void stillWaits(Probe waiting) {
            if (Integer.bitCount(++waiting.polls) > 1) {
                return;
            }
            waiting.stack = describe(loopThread.stackTrace());
            long waitedMs = NANOSECONDS.toMillis(System.nanoTime() - waiting.postedNanos);
            if (waiting.polls * PERIOD_MS >= WARN_MS) {
                logThrottle.log(
                        LOG.atWarn(),
                        "Event loop {} has been stuck for {} ms. It is in: {}",
                        number,
                        waitedMs,
                        waiting.stack);
            }
        }

        private void report(Probe done) {
            long delayMs = NANOSECONDS.toMillis(done.delayNanos);
            if (NANOSECONDS.toMillis(done.delayNanos - done.pausedNanos) < INFO_MS) {
                return;
            }
            boolean warn = delayMs >= WARN_MS;
            logThrottle.log(
                    warn ? LOG.atWarn() : LOG.atInfo(),
                    "Event loop {} was delayed by {} ms, and used {} ms of CPU"
                            + (warn ? "; its partitions may have changed leaders" : "") + ". It was in: {}",
                    number,
                    delayMs,
                    NANOSECONDS.toMillis(cpuNanos() - done.postedCpuNanos),
                    done.stack);
        }

        private long cpuNanos() {
            return THREADS.getThreadCpuTime(loopThread.id());
        }
    }
}
