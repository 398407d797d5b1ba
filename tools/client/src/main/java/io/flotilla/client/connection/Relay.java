package io.flotilla.client.connection;

import io.flotilla.wire.message.AddressTicketResponse;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Makes a client's connections act from someone else's IP address, and perhaps as that user. Only a broker can vouch for that, so only its console has one. */
@NullMarked
public interface Relay {
    /** Tells the broker that issued the ticket which address its connection acts from. The future fails unless the broker agrees. */
    CompletableFuture<?> vouch(AddressTicketResponse ticket, int timeoutMs);
}
