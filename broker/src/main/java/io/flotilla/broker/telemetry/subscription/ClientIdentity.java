package io.flotilla.broker.telemetry.subscription;

import io.flotilla.broker.clients.ClientNames;
import io.flotilla.broker.security.Principal;
import java.util.UUID;

/**
 * A client instance, as its first telemetry request to this broker showed it.
 *
 * @param port at the client's end; 0 if unknown
 */
public record ClientIdentity(UUID instanceId, ClientNames names, int port) {
    /** Whose share of the limits the instance uses: its user's, or its address's if it did not log in. */
    public String owner() {
        return names.user().equals(Principal.ANONYMOUS.name()) ? "address " + names.address() : "user " + names.user();
    }
}
