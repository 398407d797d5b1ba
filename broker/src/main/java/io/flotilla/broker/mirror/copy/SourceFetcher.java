package io.flotilla.broker.mirror.copy;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.mirror.source.SourceConnection;
import io.flotilla.broker.mirror.source.SourceException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Fetches for the partitions of one loop that one source broker leads: one request at a time, for all that are ready. */
final class SourceFetcher {
    private static final long MAX_PAUSE_MS = 500;
    private static final long POLL_MS = 50;

    private final LinkCopier link;
    private final SourceConnection source;
    private final FetchSizer sizer;
    private final FetchOrder partitions = new FetchOrder();
    private final SourceFetchSession session = new SourceFetchSession();

    private boolean busy;
    private boolean probedLast;
    private EventLoop.@Nullable Timer timer;

    SourceFetcher(LinkCopier link, SourceConnection source, FetchSizer sizer) {
        this.link = link;
        this.source = source;
        this.sizer = sizer;
    }

    void add(MirrorPartition partition) {
        partitions.add(partition);
        wakeIn(0);
    }

    void remove(MirrorPartition partition) {
        partitions.remove(partition);
    }

    boolean isEmpty() {
        return partitions.isEmpty();
    }

    /** Whether an answer from this broker still counts for a partition. */
    boolean wants(MirrorPartition partition) {
        return partitions.contains(partition) && partition.isCopying();
    }

    /** A response with so many bytes of records has arrived. */
    void received(long bytes, long elapsedMs) {
        link.traffic().fetched(bytes);
        sizer.received(bytes, elapsedMs);
    }

    void advance(List<FetchOrder.Turn> turns) {
        partitions.advance(turns);
    }

    /** A partition has appended a response's batches. */
    void appended(MirrorPartition partition, long bytes) {
        link.traffic().copied(bytes);
        link.memory().add(bytes);
        partition.appended(() -> {
            link.memory().add(-bytes);
            next();
        });
    }

    private void wakeIn(long delayMs) {
        if (timer == null && !busy) {
            timer = link.loop().schedule(this::next, delayMs);
        }
    }

    private void next() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        if (busy || partitions.isEmpty()) {
            return;
        }
        long nowNanos = link.clock().nanoTime();
        boolean shortOfMemory = link.memory().isFull();
        List<MirrorPartition> toProbe = new ArrayList<>();
        List<MirrorPartition> toFetch = new ArrayList<>();
        long othersReadyMs = Long.MAX_VALUE;
        for (MirrorPartition partition : partitions.inOrder()) {
            boolean ready = partition.isReady(nowNanos, shortOfMemory);
            if (ready) {
                (partition.needsProbe() ? toProbe : toFetch).add(partition);
            }
            if (!ready || partition.needsProbe()) {
                // One that was just active is soon ready again, and must not wait behind a long poll of idle ones.
                othersReadyMs = Math.min(othersReadyMs, partition.idleMs(nowNanos));
            }
        }
        long pauseMs = link.traffic().pauseMs();
        if (!toProbe.isEmpty() && (toFetch.isEmpty() || !probedLast)) {
            probedLast = true;
            run(toProbe, probe(toProbe));
        } else if (toFetch.isEmpty() || pauseMs > 0) {
            wakeIn(pauseMs > 0 ? Math.min(pauseMs, MAX_PAUSE_MS) : POLL_MS);
        } else {
            probedLast = false;
            // In a session the source keeps the order. Beside a full response, naming every partition costs little.
            SourceFetch fetch = new SourceFetch(this, link, toFetch, partitions.isContended() ? null : session);
            FetchSizer.Limits limits = sizer.limits(toFetch, othersReadyMs, shortOfMemory);
            // Idle long polls reserve nothing, or many connections would fill the pool without a record.
            long expectedBytes = toFetch.stream().allMatch(MirrorPartition::isCaughtUp) ? 0 : limits.maxBytes();
            run(toFetch, link.memory().hold(expectedBytes, fetch.run(source, limits)));
        }
    }

    private CompletableFuture<Void> probe(List<MirrorPartition> asked) {
        return new SourceProbe(asked, link.clock()).run(source, this::wants).thenAccept(answered -> {
            if (!answered) {
                link.refreshSoon();
            }
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The action handles both outcomes.
    private void run(List<MirrorPartition> asked, CompletableFuture<Void> request) {
        busy = true;
        request.whenCompleteAsync(
                (nothing, failure) -> {
                    busy = false;
                    if (failure != null) {
                        sizer.failed();
                        Trouble trouble = Trouble.of(SourceException.of(failure));
                        asked.stream().filter(this::wants).forEach(partition -> partition.fail(trouble));
                        link.refreshSoon();
                    }
                    next();
                },
                link.loop());
    }
}
