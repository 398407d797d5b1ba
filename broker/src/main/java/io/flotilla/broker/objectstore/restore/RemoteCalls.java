package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.env.ClientLoop;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.objectstore.write.StoreCalls;
import io.flotilla.broker.request.ApiException;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.wire.frame.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Calls the object store on behalf of requests, and turns failures into errors for the client. Thread-safe.
 *
 * @param store null on a broker without tiered storage
 */
public record RemoteCalls(EventLoop loop, @Nullable StoreCalls store) {
    /** Runs a call; the result completes on the loop, or fails with {@link ApiException}. */
    public <T> CompletableFuture<T> run(StoreCalls.Call<T> call) {
        if (store == null) {
            return CompletableFuture.failedFuture(
                    new ApiException(
                            ErrorCode.INVALID_CONFIG,
                            "Tiered storage is off. Set remote.log.storage.system.enable=true and remote.storage.url on every broker"));
        }
        return store.run(loop, call).exceptionally(failure -> {
            if (failure instanceof ObjectStoreException) {
                throw new ApiException(
                        ErrorCode.KAFKA_STORAGE_ERROR, "The object store failed: " + failure.getMessage());
            } else if (failure instanceof CorruptObjectException) {
                throw new ApiException(ErrorCode.INVALID_RECORD, String.valueOf(failure.getMessage()));
            }
            throw new CompletionException(failure);
        });
    }

    /** The way onto the loop for a request's own steps. */
    public ClientLoop clientLoop() {
        return loop.forClients(RemoteCalls.class);
    }

    RemoteCalls on(Executor threads) {
        return new RemoteCalls(loop, store == null ? null : store.on(threads));
    }

    /** Why this broker's last call to the store failed, or null. */
    public @Nullable String problem() {
        return store == null ? null : store.problem();
    }
}
