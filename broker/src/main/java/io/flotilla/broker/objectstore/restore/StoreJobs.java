package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.env.Scheduler;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Answers requests whose work in the object store grows with a topic's history, and so can outlast any time-out. After a few seconds the
 * sender gets a retriable error with the progress, and the work continues. The same request from the same user then waits for that work
 * instead of starting it again. The jobs have their own threads, so they delay no upload. Thread-safe.
 */
public final class StoreJobs {
    private static final long WAIT_MS = 3_000;

    /** Long enough for a sender that is between two requests. A later command must not get an outdated result. */
    private static final long KEEP_RESULT_MS = 5_000;

    private static final int MAX_JOBS = 1_000;

    /** Each may hold one partition's list of objects. */
    private static final int THREADS = 8;

    /** Builds the response for a job that still runs. */
    public interface Unfinished<R> {
        R respond(short errorCode, String errorMessage, String progress);
    }

    private record Key(Principal sender, ApiRequest<?> request) {}

    private record Running<R>(StoreJob job, CompletableFuture<R> result) {}

    private final EventLoop loop;
    private final RemoteCalls store;

    /** Only the loop touches it. A job leaves once a request has taken its result, or nobody has come for it. */
    private final Map<Key, Running<?>> jobs = new HashMap<>();

    public StoreJobs(RemoteCalls store, Scheduler scheduler) {
        this.loop = store.loop();
        this.store = store.store() == null ? store : store.on(scheduler.pool("flotilla-store-job", THREADS));
    }

    /** Check the sender's rights first, for each request. Fails as the work does. */
    public <R extends ApiMessage> CompletableFuture<R> answer(
            Principal sender,
            ApiRequest<R> request,
            Function<StoreJob, CompletableFuture<R>> work,
            Unfinished<R> unfinished) {
        Key key = new Key(sender, request);
        return Futures.done().thenComposeAsync(onLoop -> await(key, join(key, work), unfinished), loop);
    }

    @SuppressWarnings("unchecked") // The request's type decides the response's.
    private <R> Running<R> join(Key key, Function<StoreJob, CompletableFuture<R>> work) {
        if (jobs.containsKey(key)) {
            return (Running<R>) jobs.get(key);
        } else if (jobs.size() >= MAX_JOBS) {
            throw new ApiException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "This broker already runs " + MAX_JOBS + " restores and checks of backups; try again later");
        }
        StoreJob job = new StoreJob(store);
        Running<R> running = new Running<>(job, work.apply(job));
        jobs.put(key, running);
        whenDone(running, () -> loop.schedule(() -> jobs.remove(key, running), KEEP_RESULT_MS));
        return running;
    }

    private <R> CompletableFuture<R> await(Key key, Running<R> running, Unfinished<R> unfinished) {
        CompletableFuture<Void> waited = new CompletableFuture<>();
        EventLoop.Timer timer = loop.schedule(() -> waited.complete(null), WAIT_MS);
        whenDone(running, () -> {
            timer.cancel();
            waited.complete(null);
        });
        return waited.thenCompose(nothing -> {
            if (running.result().isDone()) {
                jobs.remove(key, running);
                return running.result();
            }
            String progress = running.job().progress();
            return CompletableFuture.completedFuture(unfinished.respond(
                    ErrorCode.REQUEST_TIMED_OUT.code(),
                    "The broker is still at work (" + progress + "). Repeat this command, with a longer --timeout",
                    progress));
        });
    }

    private void whenDone(Running<?> running, Runnable task) {
        Futures.then(running.result(), loop, result -> task.run(), failure -> task.run());
    }
}
