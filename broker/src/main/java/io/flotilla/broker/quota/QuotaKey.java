package io.flotilla.broker.quota;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** What a quota limits. Each has Kafka's name and unit. */
public enum QuotaKey {
    /** Bytes of produce requests per second. */
    PRODUCE("producer_byte_rate", Long.MAX_VALUE, true),
    /** Bytes of fetched records per second. */
    FETCH("consumer_byte_rate", Long.MAX_VALUE, true),
    /** Time spent on requests, in percent of one thread. */
    REQUEST("request_percentage", Double.MAX_VALUE, false),
    /** Partitions created or deleted per second. */
    MUTATION("controller_mutation_rate", Double.MAX_VALUE, false),
    /** New connections per second; the only quota of an IP address. */
    CONNECTION("connection_creation_rate", Integer.MAX_VALUE, true);

    private final String title;
    private final double max;
    private final boolean integral;

    QuotaKey(String title, double max, boolean integral) {
        this.title = title;
        this.max = max;
        this.integral = integral;
    }

    /** Returns the key with this name in the protocol. */
    public static Optional<QuotaKey> named(String title) {
        return Arrays.stream(values()).filter(key -> key.title.equals(title)).findFirst();
    }

    /** Returns the keys that an entity can have. */
    public static List<QuotaKey> of(QuotaEntity entity) {
        return entity.ip() == null ? List.of(PRODUCE, FETCH, REQUEST, MUTATION) : List.of(CONNECTION);
    }

    /** Returns the name in the protocol. */
    public String title() {
        return title;
    }

    /**
     * Checks a value of this quota.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public void check(double value) {
        if (!(value > 0)) {
            throw new IllegalArgumentException("Quota " + title + " must be greater than 0, not " + value);
        }
        if (value > max) {
            throw new IllegalArgumentException("Quota " + title + " must be at most " + max + ", not " + value);
        }
        if (integral && value != Math.rint(value)) {
            throw new IllegalArgumentException("Quota " + title + " must be a whole number, not " + value);
        }
    }
}
