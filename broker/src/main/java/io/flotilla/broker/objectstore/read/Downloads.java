package io.flotilla.broker.objectstore.read;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.CorruptObjectException;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs calls to the store on the reader threads. Readers that want the same thing share one download, which fails for them at the
 * timeout. It is not repeated while its call still runs, nor for a moment after it has failed. Thread-safe, except where a
 * method says otherwise.
 */
final class Downloads {
    private static final Logger LOG = LoggerFactory.getLogger(Downloads.class);

    private static final int MAX_PENDING = 1_000;
    private static final long RETRY_MS = 1_000;

    /** Work that blocks on the store. */
    interface Call<T> {
        T run() throws IOException;
    }

    /** Runs a download's calls. */
    interface Caller {
        /** Completes on the loop. Fails without making the call if the download has timed out by its turn. */
        <T> CompletableFuture<T> call(Call<T> call);
    }

    private final Map<Object, CompletableFuture<Void>> pending = new ConcurrentHashMap<>();
    private final Executor threads;
    private final Connections connections;
    private final EventLoop loop;
    private final long timeoutMs;
    private final RemoteReadMetrics metrics;
    private final StoreHealth health;
    private final LogThrottle logThrottle;

    Downloads(
            Executor threads,
            Connections connections,
            EventLoop loop,
            long timeoutMs,
            RemoteReadMetrics metrics,
            StoreHealth health,
            LogThrottle logThrottle) {
        this.threads = threads;
        this.connections = connections;
        this.loop = loop;
        this.timeoutMs = timeoutMs;
        this.metrics = metrics;
        this.health = health;
        this.logThrottle = logThrottle;
    }

    int pending() {
        return pending.size();
    }

    /** Whether a download that nobody waits for yet would stay within the shared connections. On the loop. */
    boolean hasSpareConnection() {
        return connections.hasSpare() && pending.size() < MAX_PENDING;
    }

    /** The number of a partition's downloads that have had their turn and not ended. On the loop. */
    int running(Origin partition) {
        return connections.taken(partition);
    }

    boolean isPending(Object key) {
        return pending.containsKey(key);
    }

    /**
     * Starts a download unless one with an equal key is pending.
     *
     * @param object the first that the work reads
     * @param work runs on the loop, and completes there
     * @return completes on the loop; has already failed if the last attempt has just done so
     */
    CompletableFuture<Void> start(RemoteObject object, Object key, Function<Caller, CompletableFuture<?>> work) {
        if (pending.size() >= MAX_PENDING && !pending.containsKey(key)) {
            return CompletableFuture.failedFuture(unavailable(MAX_PENDING + " downloads are pending"));
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture<Void> earlier = pending.putIfAbsent(key, done);
        if (earlier != null) {
            return earlier;
        }
        loop.dispatch(() -> run(object, key, work, done));
        return done;
    }

    private void run(
            RemoteObject object,
            Object key,
            Function<Caller, CompletableFuture<?>> work,
            CompletableFuture<Void> done) {
        Origin partition = object.origin();
        CompletableFuture<Void> turn = connections.take(partition);
        EventLoop.Timer timeout = loop.schedule(
                () -> {
                    fail(done, unavailable("No answer within " + timeoutMs + " ms"));
                    connections.cancel(partition, turn);
                },
                timeoutMs);
        var _ = turn.thenCompose(taken -> work.apply(new Calls(partition, done)))
                .whenComplete((result, failure) -> {
                    timeout.cancel();
                    if (!turn.isCancelled()) {
                        connections.release(partition);
                    }
                    if (failure == null) {
                        pending.remove(key);
                        done.complete(null);
                    } else {
                        loop.schedule(() -> pending.remove(key), RETRY_MS);
                        Throwable cause = Futures.cause(failure);
                        if (cause instanceof ObjectStoreException known && known.kind() == Kind.NOT_FOUND) {
                            health.missed().add(object);
                        }
                        fail(done, cause);
                    }
                });
    }

    private void fail(CompletableFuture<Void> done, Throwable cause) {
        if (done.isDone()) {
            return;
        }
        metrics.errors().increment();
        if (cause instanceof CorruptObjectException) {
            metrics.corrupt().increment();
            logThrottle.log(LOG.atError(), "{}. Its records are not served", cause.getMessage());
        } else {
            logThrottle.log(
                    cause instanceof IOException ? LOG.atWarn() : LOG.atWarn().setCause(cause),
                    "Failed to read from the object store; consumers of tiered records will retry. {}",
                    cause.getMessage());
        }
        done.completeExceptionally(cause);
    }

    /** A call may end without asking the store, so its success proves nothing. The broker's probe ends an outage. */
    private <T> T noteFailure(Call<T> call) throws IOException {
        try {
            return call.run();
        } catch (ObjectStoreException e) {
            if (e.kind() != Kind.NOT_FOUND) {
                health.failed(String.valueOf(e.getMessage()));
            }
            throw e;
        }
    }

    private static ObjectStoreException unavailable(String message) {
        return new ObjectStoreException(Kind.UNAVAILABLE, message);
    }

    private final class Calls implements Caller {
        private final Origin partition;
        private final CompletableFuture<Void> download;

        Calls(Origin partition, CompletableFuture<Void> download) {
            this.partition = partition;
            this.download = download;
        }

        @Override
        public <T> CompletableFuture<T> call(Call<T> call) {
            CompletableFuture<T> result = new CompletableFuture<>();
            // Not the download's timeout, which also covers its waits for a turn and for memory.
            EventLoop.Timer timer = loop.schedule(
                    () -> {
                        health.failed("No answer within " + timeoutMs + " ms");
                        connections.hangs(partition);
                    },
                    timeoutMs);
            threads.execute(() -> {
                try {
                    if (download.isDone()) {
                        throw unavailable("Timed out in the queue");
                    }
                    T value = noteFailure(call);
                    loop.execute(() -> result.complete(value));
                } catch (IOException | RuntimeException e) {
                    loop.execute(() -> result.completeExceptionally(e));
                }
            });
            return result.whenComplete((value, failure) -> {
                timer.cancel();
                if (!download.isDone()) {
                    connections.answers(partition);
                }
            });
        }
    }
}
