package io.flotilla.broker;

import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.ApiMessage;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A broker's table of handlers, including the APIs that no client can list or call. */
public final class BrokerApis {
    private BrokerApis() {}

    public static List<ApiKey> of(Broker broker) {
        return Arrays.stream(ApiKey.values())
                .filter(api -> broker.handlers().route(api.number()).isPresent())
                .toList();
    }

    /** Sends a request as the broker's own components do. */
    public static CompletableFuture<ApiMessage> askItself(Broker broker, int brokerId, ApiMessage request) {
        return broker.controller()
                .askBroker(brokerId, ApiKey.of(request.apiKey()).orElseThrow(), request);
    }
}
