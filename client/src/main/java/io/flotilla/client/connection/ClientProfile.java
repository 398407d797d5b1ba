package io.flotilla.client.connection;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What all connections of a client have in common. Immutable.
 *
 * @param clientId the name under which brokers log it and apply quotas
 * @param maxResponseBytes a larger response fails its request unread
 * @param relay null for a client that acts from its own address
 */
@NullMarked
public record ClientProfile(
        String clientId,
        int maxResponseBytes,
        ClientSecurity security,
        @Nullable Relay relay) {
    static ClientProfile ofCommands(ClientSecurity security) {
        return new ClientProfile("flotilla-cli", 256 << 20, security, null);
    }
}
