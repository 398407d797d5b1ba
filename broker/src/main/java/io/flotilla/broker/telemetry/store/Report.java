package io.flotilla.broker.telemetry.store;

import io.flotilla.broker.telemetry.subscription.ClientIdentity;
import java.util.Map;

/**
 * The series of one client instance after its last push. Nothing changes it once the store has published it. Times are the monotonic
 * clock's.
 *
 * @param firstNanos when the store took the instance in
 */
public record Report(
        ClientIdentity client, Map<SeriesName, Value> series, long firstNanos, long pushedNanos, long expiresNanos) {

    /**
     * The value of one series.
     *
     * @param metric the client's name for the series
     * @param isSumOfDeltas whether the broker adds it up, so that it outlasts a push that omits it
     * @param pushedNanos when a push last had it
     */
    public record Value(double number, String metric, boolean isSumOfDeltas, long pushedNanos) {}

    Report with(Map<SeriesName, Value> others) {
        return new Report(client, others, firstNanos, pushedNanos, expiresNanos);
    }

    boolean isExpired(long nowNanos) {
        return nowNanos - expiresNanos >= 0;
    }
}
