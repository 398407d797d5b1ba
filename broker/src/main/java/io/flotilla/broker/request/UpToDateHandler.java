package io.flotilla.broker.request;

import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * Another handler's answers, none of them older than the question: this broker's metadata is first brought up to what the
 * metadata leader, confirmed by a quorum, had committed when the request came (ReadIndex). So who has created a topic through
 * one broker finds it on every other. Where no metadata leader can be reached, what this broker knows has to do: clients must
 * find their partitions also then.
 *
 * @param <Q> the request
 * @param <R> the response
 */
public final class UpToDateHandler<Q extends ApiMessage, R extends ApiMessage> implements Handler<Q, R> {
    private final Handler<Q, R> handler;
    private final Supplier<CompletableFuture<Void>> refreshed;
    private final BiPredicate<RequestContext, Q> which;
    private final BiPredicate<RequestContext, Q> strict;
    private final ErrorCode whenStale;
    private final LongTasks answers = new LongTasks();

    /**
     * @param refreshed completes, on any thread, once this broker knows all metadata that was committed when it was asked; fails
     *     when that cannot be found out now
     */
    public UpToDateHandler(Handler<Q, R> handler, Supplier<CompletableFuture<Void>> refreshed) {
        this(handler, refreshed, (context, request) -> true);
    }

    /** @param which requests that cannot be answered from what is known here */
    public UpToDateHandler(
            Handler<Q, R> handler, Supplier<CompletableFuture<Void>> refreshed, BiPredicate<RequestContext, Q> which) {
        this(handler, refreshed, which, (context, request) -> false);
    }

    /**
     * For a coordinator's API.
     *
     * @param strict those among {@code which} that get COORDINATOR_NOT_AVAILABLE if the metadata may still be stale. The client then
     *     looks for its coordinator again, whereas a wrong answer would make it give up or retry here for ever
     */
    public UpToDateHandler(
            Handler<Q, R> handler,
            Supplier<CompletableFuture<Void>> refreshed,
            BiPredicate<RequestContext, Q> which,
            BiPredicate<RequestContext, Q> strict) {
        this(handler, refreshed, which, strict, ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }

    /** For a partition leader's API that must never act on stale metadata. The client retries after LEADER_NOT_AVAILABLE. */
    public static <Q extends ApiMessage, R extends ApiMessage> Handler<Q, R> orLeaderNotAvailable(
            Handler<Q, R> handler, Supplier<CompletableFuture<Void>> refreshed) {
        BiPredicate<RequestContext, Q> all = (context, request) -> true;
        return new UpToDateHandler<>(handler, refreshed, all, all, ErrorCode.LEADER_NOT_AVAILABLE);
    }

    private UpToDateHandler(
            Handler<Q, R> handler,
            Supplier<CompletableFuture<Void>> refreshed,
            BiPredicate<RequestContext, Q> which,
            BiPredicate<RequestContext, Q> strict,
            ErrorCode whenStale) {
        this.whenStale = whenStale;
        this.strict = strict;
        this.handler = handler;
        this.refreshed = refreshed;
        this.which = which;
    }

    @Override
    public ApiKey api() {
        return handler.api();
    }

    @Override
    public Access<Q, R> access() {
        return handler.access();
    }

    @Override
    public List<Change> changes(RequestContext context, Q request, R response) {
        return handler.changes(context, request, response);
    }

    @Override
    public CompletableFuture<R> handle(RequestContext context, Q request) {
        if (!which.test(context, request)) {
            return handler.handle(context, request);
        }
        return refreshed
                .get()
                .handle((nothing, failure) -> failure != null)
                .thenComposeAsync(
                        stale -> stale && strict.test(context, request)
                                ? CompletableFuture.failedFuture(
                                        new ApiException(whenStale, "This broker cannot get current metadata"))
                                : handler.handle(context, request),
                        answers.on(context.loop()));
    }

    @Override
    public R error(RequestContext context, Q request, ErrorCode error, String message) {
        return handler.error(context, request, error, message);
    }
}
