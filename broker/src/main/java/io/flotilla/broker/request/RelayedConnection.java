package io.flotilla.broker.request;

import io.flotilla.broker.env.Closed;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.ConnectionHandler;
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
 * {@link AddressTickets}. The address is final from the first other request, so it also holds for the login. Lives on the connection's loop.
 */
@NullMarked
final class RelayedConnection implements ConnectionHandler {
    private final ConnectionHandler next;
    private final Consumer<String> setClientAddress;
    private final AddressTickets tickets;

    @SuppressWarnings("NullAway.Init") // set by opened
    private Connection connection;

    private @Nullable UUID ticket;
    private boolean addressIsFinal;

    RelayedConnection(ConnectionHandler next, Consumer<String> setClientAddress, AddressTickets tickets) {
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

    /** Replaces the client's IP address; the result is false if it is too late. Any thread. */
    CompletableFuture<Boolean> actFrom(String address) {
        return CompletableFuture.supplyAsync(
                () -> {
                    if (!addressIsFinal) {
                        setClientAddress.accept(address.contains(":") ? "[" + address + "]" : address);
                    }
                    return !addressIsFinal;
                },
                connection.loop());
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
