package io.flotilla.wire.frame;

/** Tells a reset that a user asked for from one that a reconciler sends for every setting that it does not know. */
public final class ExplicitReset {
    /** The value of such a DELETE in IncrementalAlterConfigs. Kafka and older brokers ignore a DELETE's value. */
    public static final String VALUE = "!reset";

    private ExplicitReset() {}
}
