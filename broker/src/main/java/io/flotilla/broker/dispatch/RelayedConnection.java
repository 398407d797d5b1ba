package io.flotilla.broker.dispatch;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.frame.Frames;
import io.flotilla.wire.message.AddressTicketResponse;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Stands in front of a client's connection, which the console may have opened for a browser, and answers its request for one of the
 * {@link AddressTickets}. The address and the user are final from the first other request, so they also hold for the login. Lives on the connection's loop.
 */
@NullMarked
final class RelayedConnection implements ConnectionHandler {
    /** The broker closes a connection this long after it began to act for a user, so the console must vouch again. */
    static final long VOUCHED_USER_MS = 120_000;

    private final ConnectionHandler next;
    private final @Nullable Consumer<Principal> setPrincipal;
    private final Consumer<String> setClientAddress;
    private final AddressTickets tickets;

    @SuppressWarnings("NullAway.Init") // set by opened
    private Connection connection;

    private @Nullable UUID ticket;
    private boolean addressIsFinal;

    RelayedConnection(ConnectionHandler next, Consumer<String> setClientAddress, AddressTickets tickets) {
        this(next, setClientAddress, null, tickets);
    }

    /** With {@code setPrincipal}, a broker may also vouch for the user. */
    RelayedConnection(
            ConnectionHandler next,
            Consumer<String> setClientAddress,
            @Nullable Consumer<Principal> setPrincipal,
            AddressTickets tickets) {
        this.setPrincipal = setPrincipal;
        this.next = next;
        this.setClientAddress = setClientAddress;
        this.tickets = tickets;
    }

    @Override
    public void opened(Connection connection) {
        this.connection = connection;
        next.opened(connection);
    }

    @Override
    public void frame(Connection connection, ByteBuf frame) {
        if (!addressIsFinal) {
            RequestHeader header = ticket == null ? peekHeader(frame) : null;
            if (header != null
                    && header.requestApiKey() == ApiKey.ADDRESS_TICKET.number()
                    && header.requestApiVersion() == 0) {
                frame.release();
                AddressTicketResponse response = tickets.issue(this);
                ticket = response.ticket();
                connection.send(
                        FrameEncoder.response(connection.allocator(), response, (short) 0, header.correlationId()));
                return;
            }
            if (header == null || header.requestApiKey() != ApiKey.API_VERSIONS.number()) {
                keepAddress();
            }
        }
        next.frame(connection, frame);
    }

    @Override
    public void writable(Connection connection) {
        next.writable(connection);
    }

    @Override
    public void closed(Connection connection, Closed why) {
        keepAddress();
        next.closed(connection, why);
    }

    /** Replaces the client's IP address and, unless that is null, its user. The result is false if nothing changed. Any thread. */
    CompletableFuture<Boolean> actFrom(String address, @Nullable String user) {
        return CompletableFuture.supplyAsync(() -> !addressIsFinal && replace(address, user), connection.loop());
    }

    private boolean replace(String address, @Nullable String user) {
        if (user != null) {
            if (setPrincipal == null) {
                return false;
            }
            setPrincipal.accept(Principal.user(user));
            connection.loop().schedule(connection::close, VOUCHED_USER_MS);
        }
        setClientAddress.accept(address.contains(":") ? "[" + address + "]" : address);
        return true;
    }

    private void keepAddress() {
        addressIsFinal = true;
        if (ticket != null) {
            tickets.revoke(ticket);
        }
    }

    /** Returns null for a malformed header, which the next handler reports. */
    private static @Nullable RequestHeader peekHeader(ByteBuf frame) {
        try {
            return Frames.readRequestHeader(frame.duplicate());
        } catch (MalformedMessageException e) {
            return null;
        }
    }
}
