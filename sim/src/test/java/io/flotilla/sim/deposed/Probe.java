package io.flotilla.sim.deposed;

import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiRequest;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A request whose right answer, or effect, changes while the old leader is cut off. It changes nothing in the old state: a pending write would hold
 * back the old leader's other answers, and hide that they are stale.
 *
 * @param request is called for each attempt
 * @param view picks the answer from a response without errors; otherwise the error is the answer
 * @param before the right answer before the change
 * @param after the right answer after it
 */
record Probe<R extends ApiMessage>(
        Supplier<ApiRequest<R>> request, Function<R, Object> view, Object before, Object after) {

    /** Returns a probe whose answer is only an error code. */
    static <R extends ApiMessage> Probe<R> ofErrors(
            Supplier<ApiRequest<R>> request, ErrorCode before, ErrorCode after) {
        return new Probe<>(request, response -> ErrorCode.NONE, before, after);
    }

    ApiKey api() {
        return ApiKey.of(request.get().apiKey()).orElseThrow();
    }
}
