package io.flotilla.broker.telemetry;

import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.model.Identifiers;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.message.GetTelemetrySubscriptionsRequest;
import io.flotilla.wire.message.GetTelemetrySubscriptionsResponse;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** GetTelemetrySubscriptions (KIP-714). As in Kafka, it needs no right, and the response always has the instance id. */
public final class GetTelemetrySubscriptionsHandler
        implements Handler<GetTelemetrySubscriptionsRequest, GetTelemetrySubscriptionsResponse> {
    private static final UUID NO_ID = new UUID(0, 0);

    private final Telemetry telemetry;
    private final RandomSource random;

    public GetTelemetrySubscriptionsHandler(Telemetry telemetry, RandomSource random) {
        this.telemetry = telemetry;
        this.random = random;
    }

    @Override
    public Access<GetTelemetrySubscriptionsRequest, GetTelemetrySubscriptionsResponse> access() {
        return Access.open();
    }

    @Override
    public CompletableFuture<GetTelemetrySubscriptionsResponse> handle(
            RequestContext context, GetTelemetrySubscriptionsRequest request) {
        UUID id = request.clientInstanceId().equals(NO_ID)
                ? Identifiers.random(random.newGenerator())
                : request.clientInstanceId();
        return telemetry.subscriptionOf(context, id);
    }

    @Override
    public void disconnected(long connectionId) {
        telemetry.disconnected(connectionId);
    }
}
