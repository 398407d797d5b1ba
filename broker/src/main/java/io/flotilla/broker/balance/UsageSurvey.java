package io.flotilla.broker.balance;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.wire.message.DescribeLogDirsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/** Asks all living brokers for the sizes of their disks and replicas, one survey at a time. On one loop. */
@NullMarked
public final class UsageSurvey {
    /** The survey goes on without a broker that takes longer, such as one whose disk hangs. */
    private static final long TIMEOUT_MS = 3_000;

    private final EventLoop loop;
    private final Clock clock;
    private final Executor blocking;
    private final ClusterView view;
    private final IntFunction<CompletableFuture<DescribeLogDirsResponse>> ask;
    private CompletableFuture<Usage> latest = CompletableFuture.completedFuture(Usage.NONE);
    private List<Integer> asked = List.of();
    private long askedNanos;

    /** @param ask describes all log directories of a broker, this one included */
    public UsageSurvey(
            EventLoop loop,
            Clock clock,
            Executor blocking,
            ClusterView view,
            IntFunction<CompletableFuture<DescribeLogDirsResponse>> ask) {
        this.loop = loop;
        this.clock = clock;
        this.blocking = blocking;
        this.view = view;
        this.ask = ask;
    }

    /** Completes on any thread. Starts a survey if the last one is older than this, or other brokers were alive then. */
    CompletableFuture<Usage> get(long maxAgeMs) {
        List<Integer> alive =
                view.aliveBrokers(view.image()).stream().map(BrokerInfo::id).toList();
        long now = clock.nanoTime();
        if (latest.isDone() && (!alive.equals(asked) || now - askedNanos >= TimeUnit.MILLISECONDS.toNanos(maxAgeMs))) {
            Usage before = latest.exceptionally(failure -> Usage.NONE).join();
            asked = alive;
            askedNanos = now;
            latest = askAll(alive).thenApplyAsync(answers -> before.next(now, answers), blocking);
        }
        return latest;
    }

    private CompletableFuture<Map<Integer, DescribeLogDirsResponse>> askAll(List<Integer> brokers) {
        Map<Integer, DescribeLogDirsResponse> answers = new TreeMap<>();
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        for (int broker : brokers) {
            calls.add(ask.apply(broker).thenAcceptAsync(answer -> answers.put(broker, answer), loop));
        }
        CompletableFuture<Boolean> ended =
                CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new)).handle((all, failure) -> true);
        loop.schedule(() -> ended.complete(false), TIMEOUT_MS);
        return ended.thenApplyAsync(inTime -> new TreeMap<>(answers), loop);
    }
}
