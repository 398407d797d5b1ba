package io.flotilla.broker.config.listeners;

import io.flotilla.wire.frame.HostPort;
import org.jspecify.annotations.NullMarked;

/**
 * One listener of this broker, with everything that the listener properties say about it.
 *
 * @param name in capitals
 * @param bind where it accepts connections; an empty host means all interfaces
 * @param advertised where clients connect to it; never a wildcard if it serves clients
 * @param servesClients false for a controller listener
 * @param servesBrokers whether other brokers may connect and use the private APIs
 * @param settings its TLS and SASL properties
 */
@NullMarked
public record ListenerConfig(
        String name,
        SecurityProtocol protocol,
        HostPort bind,
        HostPort advertised,
        boolean servesClients,
        boolean servesBrokers,
        ListenerSettings settings) {}
