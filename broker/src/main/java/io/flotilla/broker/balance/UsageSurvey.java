package io.flotilla.broker.balance;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeLogDirsResponse;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Asks all living brokers for the sizes of their disks and replicas, one survey at a time. On one loop. */
@NullMarked
public final class UsageSurvey {
    /** The survey goes on without a broker that takes longer, such as one whose disk hangs. */
    private static final long TIMEOUT_MS = 3_000;

    /** With so many partitions, an idle balancer first checks whether the disks have changed at all. */
    private static final int MANY_PARTITIONS = 5_000;

    /** It still measures the replicas this often, because traffic that retention offsets changes no disk. */
    private static final long MAX_REUSE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final DescribeLogDirsRequest EVERYTHING =
            DescribeLogDirsRequest.builder().topics(null).includeLoad(true).build();
    private static final DescribeLogDirsRequest DISKS_ONLY =
            DescribeLogDirsRequest.builder().topics(List.of()).includeLoad(true).build();

    /** Asks brokers as {@code ControllerClient.askAll} does. */
    public interface Ask {
        CompletableFuture<SortedMap<Integer, DescribeLogDirsResponse>> all(
                Collection<Integer> brokers, ApiKey api, DescribeLogDirsRequest request, long timeoutMs);
    }

    private final EventLoop loop;
    private final Clock clock;
    private final Executor blocking;
    private final ClusterView view;
    private final Ask ask;
    private CompletableFuture<Usage> latest = CompletableFuture.completedFuture(Usage.NONE);
    private List<Integer> asked = List.of();
    private long askedNanos;
    private boolean expired;

    /** When the disks were last asked for, with or without their replicas. */
    private long checkedNanos;

    public UsageSurvey(EventLoop loop, Clock clock, Executor blocking, ClusterView view, Ask ask) {
        this.loop = loop;
        this.clock = clock;
        this.blocking = blocking;
        this.view = view;
        this.ask = ask;
    }

    /** Completes on any thread. Starts a survey if the last one is older than this, or other brokers were alive then. */
    CompletableFuture<Usage> get(long maxAgeMs) {
        if (expired && !latest.isDone()) {
            return latest.handle((outdated, failure) -> maxAgeMs).thenComposeAsync(this::get, loop);
        }
        List<Integer> alive = alive();
        long now = clock.nanoTime();
        if (latest.isDone()
                && (expired || !alive.equals(asked) || now - askedNanos >= TimeUnit.MILLISECONDS.toNanos(maxAgeMs))) {
            Usage before = latest.exceptionally(failure -> Usage.NONE).join();
            expired = false;
            asked = alive;
            askedNanos = now;
            checkedNanos = now;
            latest = ask.all(alive, ApiKey.DESCRIBE_LOG_DIRS, EVERYTHING, TIMEOUT_MS)
                    .thenApplyAsync(answers -> before.next(now, answers), blocking);
        }
        return latest;
    }

    /** Discards the surveys so far. Only a later one shows the moves between log directories that have just begun. */
    void expire() {
        expired = true;
    }

    /** Like {@link #get}, but in a large cluster the last usage stands while no disk has changed, and with it the last plan. */
    CompletableFuture<Usage> getIfChanged(long maxAgeMs) {
        Usage last = latest.isCompletedExceptionally() ? Usage.NONE : latest.getNow(Usage.NONE);
        long now = clock.nanoTime();
        if (expired
                || last.partitions() < MANY_PARTITIONS
                || !alive().equals(asked)
                || now - askedNanos >= MAX_REUSE_NANOS) {
            return get(maxAgeMs);
        }
        if (now - checkedNanos < TimeUnit.MILLISECONDS.toNanos(maxAgeMs)) {
            return latest;
        }
        checkedNanos = now;
        return ask.all(asked, ApiKey.DESCRIBE_LOG_DIRS, DISKS_ONLY, TIMEOUT_MS)
                .thenComposeAsync(disks -> last.hasDisksLike(disks) ? latest : get(maxAgeMs), loop);
    }

    private List<Integer> alive() {
        return view.aliveBrokers(view.image()).stream().map(BrokerInfo::id).toList();
    }
}
