package io.flotilla.broker.internaltopic;

import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.ApiMessage;
import java.util.concurrent.CompletableFuture;

/** Sends this broker's own requests to any broker, itself included. Thread-safe. */
public interface BrokerChannel {
    /** Reaches no broker. */
    BrokerChannel NONE = new BrokerChannel() {
        @Override
        public <R extends ApiMessage> CompletableFuture<R> call(int brokerId, ApiKey api, ApiMessage request) {
            return CompletableFuture.failedFuture(new IllegalStateException("there is no broker " + brokerId));
        }
    };

    /** Completes with the response, on any thread. Fails if none arrives in time; the request may then have taken effect. */
    <R extends ApiMessage> CompletableFuture<R> call(int brokerId, ApiKey api, ApiMessage request);
}
