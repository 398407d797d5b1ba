package io.flotilla.broker.config.listeners;

import org.jspecify.annotations.NullMarked;

/** How a listener protects its connections, under Kafka's names. */
@NullMarked
public enum SecurityProtocol {
    PLAINTEXT,
    SSL,
    SASL_PLAINTEXT,
    SASL_SSL;

    /** Whether connections are encrypted. */
    public boolean usesTls() {
        return this == SSL || this == SASL_SSL;
    }

    /** Whether clients must log in. */
    public boolean usesSasl() {
        return this == SASL_PLAINTEXT || this == SASL_SSL;
    }
}
