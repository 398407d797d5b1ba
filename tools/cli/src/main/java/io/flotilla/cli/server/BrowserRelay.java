package io.flotilla.cli.server;

import io.flotilla.broker.Broker;
import io.flotilla.client.connection.Relay;
import io.flotilla.wire.message.AddressTicketResponse;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Has the console's broker vouch for the IP address of a browser, and for its user unless that is null. Thread-safe. */
@NullMarked
public record BrowserRelay(
        Broker broker, String address, @Nullable String user) implements Relay {
    @Override
    public CompletableFuture<?> vouch(AddressTicketResponse ticket, int timeoutMs) {
        return user == null
                ? broker.vouchForAddress(ticket, address, timeoutMs)
                : broker.vouchForUser(ticket, address, user, timeoutMs);
    }
}
