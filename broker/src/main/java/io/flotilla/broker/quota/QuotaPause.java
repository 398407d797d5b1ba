package io.flotilla.broker.quota;

/**
 * A pause that a quota imposed on a client.
 *
 * @param atNanos when it began, by the broker's monotonic clock
 * @param entity where the quota is set
 * @param value the quota, in the key's unit
 */
public record QuotaPause(long atNanos, long pauseMs, QuotaKey key, QuotaEntity entity, double value) {}
