package io.flotilla.broker.config.listeners;

import io.flotilla.wire.frame.HostPort;
import org.jspecify.annotations.NullMarked;

/**
 * A listener with one of its addresses: where it binds, or what it advertises.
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
