package io.flotilla.cli.server;

import io.flotilla.broker.Broker;
import io.flotilla.client.connection.Relay;
import io.flotilla.wire.message.AddressTicketResponse;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Has the console's broker vouch for the IP address of a browser. Thread-safe. */
@NullMarked
public record BrowserRelay(Broker broker, String address) implements Relay {
    @Override
    public CompletableFuture<?> vouch(AddressTicketResponse ticket, int timeoutMs) {
        return broker.vouchForAddress(ticket, address, timeoutMs);
    }

    /** During an upgrade the console keeps working, unless that would bypass an ACL. */
    @Override
    public boolean allowsOlderBrokers() {
        return broker.image().acls().all().stream().allMatch(acl -> acl.hosts().isAny());
    }
}
