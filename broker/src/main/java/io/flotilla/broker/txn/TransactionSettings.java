package io.flotilla.broker.txn;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.TransactionProperties;
import java.util.function.LongSupplier;

/**
 * The coordinator's limits and intervals, in milliseconds.
 *
 * @param maxTimeoutMs the longest transaction timeout that a producer may request
 * @param idExpirationMs how long an idle transactional id is kept
 */
public record TransactionSettings(
        int maxTimeoutMs, int timeoutCheckIntervalMs, LongSupplier idExpirationMs, int expirationCheckIntervalMs) {
    /** Reads the broker's properties. */
    public static TransactionSettings of(BrokerConfig config, LongSupplier idExpirationMs) {
        return new TransactionSettings(
                config.get(TransactionProperties.MAX_TIMEOUT_MS),
                config.get(TransactionProperties.TIMEOUT_CHECK_INTERVAL_MS),
                idExpirationMs,
                config.get(TransactionProperties.EXPIRATION_CHECK_INTERVAL_MS));
    }
}
