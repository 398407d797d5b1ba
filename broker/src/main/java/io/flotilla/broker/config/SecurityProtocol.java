package io.flotilla.broker.config;

import org.jspecify.annotations.NullMarked;

/** How a listener protects its connections, under Kafka's names. Only {@link #PLAINTEXT} is implemented. */
@NullMarked
public enum SecurityProtocol {
    PLAINTEXT,
    SSL,
    SASL_PLAINTEXT,
    SASL_SSL
}
