package io.flotilla.client;

import org.jspecify.annotations.NullMarked;

/**
 * What all connections of a client have in common. Immutable.
 *
 * @param clientId the name under which brokers log it and apply quotas
 * @param maxResponseBytes a larger response fails its request unread
 */
@NullMarked
public record ClientProfile(String clientId, int maxResponseBytes, ClientSecurity security) {
    static ClientProfile ofCommands(ClientSecurity security) {
        return new ClientProfile("flotilla-cli", 256 << 20, security);
    }
}
