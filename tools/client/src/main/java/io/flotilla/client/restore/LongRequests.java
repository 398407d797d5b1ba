package io.flotilla.client.restore;

import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiRequest;
import java.util.function.Consumer;
import java.util.function.Function;

/** Sends requests whose work grows with a topic's history. */
public final class LongRequests {
    private LongRequests() {}

    /**
     * Repeats a request for as long as the broker reports that it works on it. The client's time-out applies to each response.
     *
     * @param progress reads the broker's report from a response; empty in the last one
     * @param check throws {@link io.flotilla.client.ClientException} for an error in the last response
     */
    public static <R extends ApiMessage> R call(
            KafkaClient client,
            ApiRequest<R> request,
            Function<R, String> progress,
            Consumer<String> show,
            Consumer<R> check) {
        while (true) {
            R response = client.retrying(() -> {
                R attempt = client.call(request);
                if (progress.apply(attempt).isEmpty()) {
                    check.accept(attempt);
                }
                return attempt;
            });
            if (progress.apply(response).isEmpty()) {
                return response;
            }
            show.accept(progress.apply(response));
        }
    }
}
