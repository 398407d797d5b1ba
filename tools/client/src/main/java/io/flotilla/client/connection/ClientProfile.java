package io.flotilla.client.connection;

import io.flotilla.wire.frame.ToolClientIds;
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
        return new ClientProfile(ToolClientIds.COMMANDS, 256 << 20, security, null);
    }
}
