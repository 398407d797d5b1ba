package io.flotilla.sim.workloads;

import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.NullMarked;

/** Sends requests to the coordinator of one group or transactional id, and retries them as Kafka's clients do. On the client's loop. */
@NullMarked
public final class CoordinatorCalls {
    public static final byte GROUP = 0;
    public static final byte TRANSACTION = 1;

    private static final long TIMEOUT_MS = 2_500;
    private static final long BACKOFF_MS = 100;
    private static final int UNKNOWN = -1;

    /**
     * A response that is not retriable.
     *
     * @param retried an earlier attempt may have taken effect
     * @param inFlight an earlier attempt got no response, so it may still arrive
     */
    public record Answer<R>(R response, ErrorCode error, boolean retried, boolean inFlight) {}

    private record Call<R>(
            ApiMessage request, int version, Class<R> type, ToIntFunction<R> errorOf, Consumer<Answer<R>> done) {}

    private final SimClient client;
    private final Directory directory;
    private final byte keyType;
    private final String key;
    private int coordinator = UNKNOWN;
    private String trouble = "no error";

    public CoordinatorCalls(SimClient client, Directory directory, byte keyType, String key) {
        this.client = client;
        this.directory = directory;
        this.keyType = keyType;
        this.key = key;
    }

    /** Describes why the current call was last retried. */
    public String trouble() {
        return trouble;
    }

    public <R extends ApiMessage> void call(
            ApiMessage request, int version, Class<R> type, ToIntFunction<R> errorOf, Consumer<Answer<R>> done) {
        trouble = "no error";
        attempt(new Call<>(request, version, type, errorOf, done), false, false);
    }

    private <R extends ApiMessage> void attempt(Call<R> call, boolean retried, boolean inFlight) {
        if (coordinator == UNKNOWN) {
            find(() -> attempt(call, retried, inFlight));
            return;
        }
        client.call(coordinator, call.request(), (short) call.version(), call.type(), TIMEOUT_MS, response -> {
            ErrorCode error = response == null
                    ? ErrorCode.REQUEST_TIMED_OUT
                    : ErrorCode.of((short) call.errorOf().applyAsInt(response));
            if (response != null && !error.isRetriable()) {
                call.done().accept(new Answer<>(response, error, retried, inFlight));
                return;
            }
            trouble = call.type().getSimpleName() + " from broker " + coordinator + ": " + error;
            if (error == ErrorCode.REQUEST_TIMED_OUT
                    || error == ErrorCode.NOT_COORDINATOR
                    || error == ErrorCode.COORDINATOR_NOT_AVAILABLE) {
                coordinator = UNKNOWN;
            }
            client.after(BACKOFF_MS, () -> attempt(call, true, inFlight || response == null));
        });
    }

    /** Retries every error. */
    private void find(Runnable found) {
        FindCoordinatorRequest request = FindCoordinatorRequest.builder()
                .keyType(keyType)
                .coordinatorKeys(List.of(key))
                .build();
        client.call(directory.anyBroker(), request, FindCoordinatorResponse.class, TIMEOUT_MS, response -> {
            ErrorCode error = response == null
                    ? ErrorCode.REQUEST_TIMED_OUT
                    : ErrorCode.of(response.coordinators().get(0).errorCode());
            if (response != null && error == ErrorCode.NONE) {
                coordinator = response.coordinators().get(0).nodeId();
                found.run();
            } else {
                trouble = "FindCoordinator: " + error;
                client.after(BACKOFF_MS, () -> find(found));
            }
        });
    }
}
