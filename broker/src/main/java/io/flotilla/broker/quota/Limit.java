package io.flotilla.broker.quota;

/**
 * The quota that applies to a client. Clients with equal limits share one token bucket.
 *
 * @param entity where the quota is set
 * @param value in the key's unit
 * @param owner the entity with the client's own names in place of defaults
 */
record Limit(QuotaKey key, QuotaEntity entity, double value, QuotaEntity owner) {
    static final int MAX_CLIENT_ID_LENGTH = 255;

    private static final double NANOS_PER_PERCENT = 1e7;

    /** Returns the rate in the unit that is recorded: request time is recorded in nanoseconds. */
    double perSecond() {
        return key == QuotaKey.REQUEST ? value * NANOS_PER_PERCENT : value;
    }

    /** Returns the limit that all clients of the entity would share. */
    Limit shared() {
        return new Limit(key, entity, value, entity);
    }
}
