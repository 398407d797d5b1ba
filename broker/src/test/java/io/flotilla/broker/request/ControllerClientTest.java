package io.flotilla.broker.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.peer.TestPeers;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ListReadersRequest;
import io.flotilla.wire.message.ListReadersResponse;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Broker 1 asks brokers 2 and 3 at once. */
class ControllerClientTest {
    private static final long TIMEOUT_MS = 3_000;

    private final TestLoop loop = new TestLoop();
    private final ListReadersResponse response = ListReadersResponse.builder().build();
    private final Map<Integer, CompletableFuture<ApiMessage>> calls = new HashMap<>();
    private final TestPeers peers = new TestPeers() {
        @Override
        @SuppressWarnings("unchecked") // The test answers with the API's response.
        public <R extends ApiMessage> CompletableFuture<R> call(
                int nodeId, ApiKey api, short version, ApiMessage request, long timeoutMs) {
            return (CompletableFuture<R>) calls.computeIfAbsent(nodeId, id -> new CompletableFuture<>());
        }
    };
    private final ControllerClient client = new ControllerClient(1, List::of, new Leaders(), peers, loop, () -> null);
    private final CompletableFuture<SortedMap<Integer, ListReadersResponse>> all = client.askAll(
            List.of(2, 3),
            ApiKey.LIST_READERS,
            new ListReadersRequest(List.of(), List.of(), false, List.of(), false),
            TIMEOUT_MS);

    @Test
    void theLastResponseEndsTheWait() {
        calls.get(3).complete(response);
        assertThat(all).isNotDone();

        calls.get(2).complete(response);
        assertThat(all.getNow(null)).containsExactly(Map.entry(2, response), Map.entry(3, response));
    }

    @Test
    void aBrokerThatFailsIsLeftOut() {
        calls.get(2).completeExceptionally(new IOException("no link"));
        calls.get(3).complete(response);

        assertThat(all.getNow(null)).containsOnlyKeys(3);
    }

    @Test
    void aSilentBrokerIsLeftOutAtTheTimeoutAndItsLateResponseChangesNothing() {
        calls.get(2).complete(response);
        loop.advance(TIMEOUT_MS - 1);
        assertThat(all).isNotDone();

        loop.advance(1);
        calls.get(3).complete(response);
        assertThat(all.getNow(null)).containsOnlyKeys(2);
    }
}
