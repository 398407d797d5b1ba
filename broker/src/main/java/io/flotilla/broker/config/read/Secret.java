package io.flotilla.broker.config.read;

import org.jspecify.annotations.NullMarked;

/** A password or key from the configuration. It does not print its value, so it cannot reach a log by accident. Immutable. */
@NullMarked
public final class Secret {
    private final String value;

    public Secret(String value) {
        this.value = value;
    }

    /** Returns the value, which must not go into any message. */
    public String reveal() {
        return value;
    }

    @Override
    public String toString() {
        return "[hidden]";
    }
}
