package io.flotilla.broker.telemetry;

import io.flotilla.broker.telemetry.subscription.ClientIdentity;
import io.flotilla.broker.telemetry.subscription.Selection;
import io.flotilla.broker.telemetry.subscription.Subscriptions;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.PushTelemetryRequest;
import io.flotilla.wire.record.Compression;
import java.util.concurrent.TimeUnit;

/** Decides, by Kafka's rules, which requests of one client instance are in time and valid. A change of subscriptions replaces it. For one thread. */
final class Instance {
    private final ClientIdentity client;
    private final Subscriptions basis;
    private final Selection selection;
    private final int subscriptionId;

    private long seenNanos;
    /** When the last request came that was in time; meaningless while {@link #last} is NOTHING. */
    private long acceptedNanos;

    private Accepted last = Accepted.NOTHING;
    /** After some errors the client must ask for its subscription again, and may do so at once. */
    private boolean mustAskAgain;

    private boolean terminated;

    private enum Accepted {
        NOTHING,
        GET,
        PUSH
    }

    /** @param selection what {@code basis} asks of the client */
    Instance(ClientIdentity client, Subscriptions basis, Selection selection, long nowNanos) {
        this.client = client;
        this.basis = basis;
        this.selection = selection;
        this.subscriptionId = selection.subscriptionId(client.instanceId());
        this.seenNanos = nowNanos;
    }

    ErrorCode admitGet(long nowNanos) {
        seenNanos = nowNanos;
        if (isDue(nowNanos)) {
            last = Accepted.GET;
            acceptedNanos = nowNanos;
        } else if (!mustAskAgain) {
            return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
        }
        mustAskAgain = false;
        return ErrorCode.NONE;
    }

    ErrorCode admitPush(PushTelemetryRequest push, int maxBytes, long nowNanos) {
        seenNanos = nowNanos;
        ErrorCode error = check(push, maxBytes, nowNanos);
        terminated = push.terminating();
        mustAskAgain = error == ErrorCode.UNKNOWN_SUBSCRIPTION_ID || error == ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
        return error;
    }

    private ErrorCode check(PushTelemetryRequest push, int maxBytes, long nowNanos) {
        if (terminated) {
            return ErrorCode.INVALID_REQUEST;
        }
        // Clients spread their first push over half to one and a half intervals.
        if (last == Accepted.GET || isDue(nowNanos)) {
            last = Accepted.PUSH;
            acceptedNanos = nowNanos;
        } else if (!push.terminating()) {
            return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
        }
        if (push.subscriptionId() != subscriptionId) {
            return ErrorCode.UNKNOWN_SUBSCRIPTION_ID;
        }
        if (!Compression.isKnown(push.compressionType())) {
            return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
        }
        return push.metrics().length > maxBytes ? ErrorCode.TELEMETRY_TOO_LARGE : ErrorCode.NONE;
    }

    /** Allows a millisecond less than the interval: a client's clock counts whole ones, and a refused push loses its deltas. */
    private boolean isDue(long nowNanos) {
        return last == Accepted.NOTHING
                || TimeUnit.NANOSECONDS.toMillis(nowNanos - acceptedNanos) >= selection.intervalMs() - 1;
    }

    boolean isExpired(long nowNanos) {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos - seenNanos) >= selection.lifetimeMs();
    }

    Subscriptions basis() {
        return basis;
    }

    ClientIdentity client() {
        return client;
    }

    Selection selection() {
        return selection;
    }
}
