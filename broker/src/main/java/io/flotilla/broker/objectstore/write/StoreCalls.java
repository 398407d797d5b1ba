package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.objectstore.read.MissedObjects;
import io.flotilla.broker.objectstore.read.StoreHealth;
import io.flotilla.log.remote.CredentialExpiry;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Runs blocking work with the object store off the event loops, and remembers whether the store answers. Thread-safe. */
public final class StoreCalls {
    private final ObjectStore store;
    private final Executor threads;
    private final TierMetrics metrics;
    private final StoreHealth health;

    /** Blocking work with the store. */
    public interface Call<T> {
        T run(ObjectStore store) throws IOException;
    }

    public StoreCalls(ObjectStore store, Executor threads, TierMetrics metrics, StoreHealth health) {
        this.store = store;
        this.threads = threads;
        this.metrics = metrics;
        this.health = health;
        metrics.reachable.follow(() -> health.problem() == null ? 1 : 0);
    }

    /** The same store, called on other threads. */
    public StoreCalls on(Executor otherThreads) {
        return new StoreCalls(store, otherThreads, metrics, health);
    }

    /** Why the last call to the store failed, or null if it succeeded. */
    public @Nullable String problem() {
        return health.problem();
    }

    public MissedObjects missed() {
        return health.missed();
    }

    /** Does not block. */
    public Optional<CredentialExpiry> credentialExpiry() {
        return store.credentialExpiry();
    }

    /** Runs a call; the result completes on the loop. */
    public <T> CompletableFuture<T> run(EventLoop loop, Call<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        threads.execute(() -> {
            try {
                T value = call.run(store);
                health.succeeded();
                loop.execute(() -> result.complete(value));
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                if (e instanceof ObjectStoreException failure && failure.kind() != ObjectStoreException.Kind.ARCHIVED) {
                    health.failed(String.valueOf(e.getMessage()));
                    metrics.errors.increment();
                }
                loop.execute(() -> result.completeExceptionally(e));
            }
        });
        return result;
    }

    /** Lists one page of objects. */
    public CompletableFuture<ObjectStore.Page> list(EventLoop loop, String prefix, String after) {
        return run(loop, objects -> objects.list(prefix, after));
    }
}
