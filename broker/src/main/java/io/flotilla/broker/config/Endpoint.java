package io.flotilla.broker.config;

import io.flotilla.wire.frame.HostPort;
import org.jspecify.annotations.NullMarked;

/**
 * One item of {@code listeners} or {@code advertised.listeners}.
 *
 * @param listener the listener's name, in capitals
 */
@NullMarked
public record Endpoint(String listener, HostPort address) {
    /** Formats as the properties do: {@code NAME://host:port}. */
    @Override
    public String toString() {
        return listener + "://" + address;
    }
}
