package io.flotilla.broker.request;

import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Keeps what it is asked, for the test to answer when it likes. */
public final class TestHandler<Q extends ApiMessage, R extends ApiMessage> implements Handler<Q, R> {
    /** One request and its answer to be. */
    public record Asked<Q, R>(RequestContext context, Q request, CompletableFuture<R> answer) {}

    private final ApiKey api;
    private final Function<ErrorCode, R> error;
    public final List<Asked<Q, R>> asked = new ArrayList<>();
    public final List<Long> disconnected = new ArrayList<>();
    /** Thrown at whoever asks, unless it is null. */
    public Error thrown;

    /** What the partitions of every produce hold. */
    public long heldBytes;

    public TestHandler(ApiKey api, Function<ErrorCode, R> error) {
        this.api = api;
        this.error = error;
    }

    public Asked<Q, R> asked(int number) {
        return asked.get(number);
    }

    public void answer(int number, R response) {
        asked.get(number).answer().complete(response);
    }

    public void fail(int number, Throwable failure) {
        asked.get(number).answer().completeExceptionally(failure);
    }

    @Override
    public ApiKey api() {
        return api;
    }

    @Override
    public CompletableFuture<R> handle(RequestContext context, Q request) {
        if (thrown != null) {
            throw thrown;
        }
        CompletableFuture<R> answer = new CompletableFuture<>();
        asked.add(new Asked<>(context, request, answer));
        return answer;
    }

    @Override
    public void disconnected(long connectionId) {
        disconnected.add(connectionId);
    }

    @Override
    public long heldBytes(Q request) {
        return heldBytes;
    }

    @Override
    public R error(RequestContext context, Q request, ErrorCode code, String message) {
        return error.apply(code);
    }
}
