package io.flotilla.broker.telemetry;

import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.PushTelemetryRequest;
import io.flotilla.wire.message.PushTelemetryResponse;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** PushTelemetry (KIP-714). As in Kafka, it needs no right, and accepts an instance id that another broker issued. */
public final class PushTelemetryHandler implements Handler<PushTelemetryRequest, PushTelemetryResponse> {
    private static final List<UUID> RESERVED_IDS = List.of(new UUID(0, 0), new UUID(0, 1));

    private final Telemetry telemetry;

    public PushTelemetryHandler(Telemetry telemetry) {
        this.telemetry = telemetry;
    }

    @Override
    public Access<PushTelemetryRequest, PushTelemetryResponse> access() {
        return Access.open();
    }

    @Override
    public CompletableFuture<PushTelemetryResponse> handle(RequestContext context, PushTelemetryRequest request) {
        if (RESERVED_IDS.contains(request.clientInstanceId())) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "The client instance id is a reserved one");
        }
        PushTelemetryRequest push = request.metrics() == null
                ? new PushTelemetryRequest(
                        request.clientInstanceId(),
                        request.subscriptionId(),
                        request.terminating(),
                        request.compressionType(),
                        new byte[0])
                : request;
        return telemetry
                .push(context, push)
                .thenApply(stored -> PushTelemetryResponse.builder().build());
    }
}
